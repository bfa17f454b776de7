/** Runs loops such as workers and relays until the end of each test, which fails with their errors. */
export function backgroundLoops(): (
  loop: (signal: AbortSignal) => Promise<void>,
) => () => Promise<void> {
  const stops: (() => Promise<void>)[] = [];
  afterEach(() => Promise.all(stops.splice(0).map((stop) => stop())));
  return (loop) => {
    const controller = new AbortController();
    const running = loop(controller.signal);
    void Promise.allSettled([running]);
    const stop = () => {
      controller.abort();
      return running;
    };
    stops.push(stop);
    return stop;
  };
}
