/** Returns a function that runs `work` in a microtask. All calls until then share that run. */
export function coalesced(work: () => void): () => void {
  let isQueued = false;
  return () => {
    if (isQueued) return;
    isQueued = true;
    queueMicrotask(() => {
      isQueued = false;
      work();
    });
  };
}
