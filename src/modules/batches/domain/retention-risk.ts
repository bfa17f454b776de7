/** The limits of a topic; -1: none; undefined: unknown. */
export interface Retention {
  readonly retentionSeconds?: number | undefined;
  /** Per partition. */
  readonly retentionBytes?: number | undefined;
}

const SHARE_OF_BYTES = 1 / 3;
const SHARE_OF_TIME = 2 / 3;

/**
 * The time until the retention comes close to an event, in milliseconds; 0 or less: it is close.
 * @param ageMs time since the event's Kafka timestamp
 * @param laterBytes size of its partition from the event on
 */
export function atRiskInMs(
  { retentionSeconds = -1, retentionBytes = -1 }: Retention,
  ageMs: number,
  laterBytes: number,
): number {
  if (retentionBytes >= 0 && laterBytes >= retentionBytes * SHARE_OF_BYTES) return 0;
  return retentionSeconds < 0 ? Infinity : retentionSeconds * 1_000 * SHARE_OF_TIME - ageMs;
}
