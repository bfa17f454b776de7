const TICK_SECONDS = [1, 10, 60, 3600, 86_400, 30 * 86_400];
/** Shorter times take little room. */
const UNIT_SECONDS = 0.05;

/**
 * The time since an event was stored. It is logarithmic, because the backoffs between retries grow.
 */
export interface TimeAxis {
  ticks: { seconds: number; x: string }[];
  /** A time's position, in percent. */
  xOf: (time: string) => string;
}

/** The shortest axis that has room for these times, up to 30 days. */
export function axisOf(storedAt: string | null, times: readonly string[]): TimeAxis {
  const start = storedAt === null ? Math.min(...times.map(Date.parse)) : Date.parse(storedAt);
  const secondsTo = (time: string) => Math.max(0, Date.parse(time) - start) / 1000;
  const longest = Math.max(0, ...times.map(secondsTo));
  const end = TICK_SECONDS.find((seconds) => seconds >= longest) ?? TICK_SECONDS.at(-1)!;
  const x = (seconds: number) =>
    `${100 * Math.min(1, Math.log1p(seconds / UNIT_SECONDS) / Math.log1p(end / UNIT_SECONDS))}%`;
  return {
    ticks: [0, ...TICK_SECONDS]
      .filter((seconds) => seconds <= end)
      .map((seconds) => ({ seconds, x: x(seconds) })),
    xOf: (time) => x(secondsTo(time)),
  };
}
