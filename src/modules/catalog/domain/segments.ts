/** Kafka deletes only whole segments, so they must be small compared with the retention. */

const SEGMENTS_PER_RETENTION = 10;
/** Apache Kafka deletes every five minutes, and holds files and memory maps for each segment. */
const MIN_SEGMENT_MS = 10_000;
/** Apache Kafka rejects less. */
const MIN_SEGMENT_BYTES = 1024 * 1024;
/** Kafka's defaults. */
const MAX_SEGMENT_MS = 7 * 86_400_000;
const MAX_SEGMENT_BYTES = 1024 * 1024 * 1024;

const shareOf = (retention: number, least: number, most: number): number =>
  retention < 0
    ? most
    : Math.min(most, Math.max(least, Math.floor(retention / SEGMENTS_PER_RETENTION)));

/** The `segment.ms` for a retention; -1: forever. */
export const segmentMsFor = (retentionSeconds: number): number =>
  shareOf(retentionSeconds * 1000, MIN_SEGMENT_MS, MAX_SEGMENT_MS);

/**
 * The `segment.bytes` for a retention; -1: unlimited.
 * @param maxMessageBytes Apache Kafka rejects a batch that is larger than a segment
 */
export const segmentBytesFor = (retentionBytes: number, maxMessageBytes: number): number =>
  shareOf(retentionBytes, Math.max(MIN_SEGMENT_BYTES, maxMessageBytes), MAX_SEGMENT_BYTES);

/** The settings from which a topic's segments follow. */
type Limits = Readonly<Record<'retentionSeconds' | 'retentionBytes' | 'maxMessageBytes', number>>;

/**
 * The configs that fit a topic's segments to its wanted settings. A segment that is smaller than
 * necessary stays, unless its retention changes or a batch would not fit.
 */
export function segmentConfigs(
  now: Limits & { readonly segmentMs: number; readonly segmentBytes: number },
  wanted: Limits,
): Record<string, string> {
  const { retentionSeconds, retentionBytes, maxMessageBytes } = wanted;
  const ms = segmentMsFor(retentionSeconds);
  const bytes = segmentBytesFor(retentionBytes, maxMessageBytes);
  const configs: Record<string, string> = {};
  if (retentionSeconds !== now.retentionSeconds || (retentionSeconds >= 0 && now.segmentMs > ms))
    configs['segment.ms'] = String(ms);
  if (
    retentionBytes !== now.retentionBytes ||
    (retentionBytes >= 0 && now.segmentBytes > bytes) ||
    now.segmentBytes < Math.min(maxMessageBytes, bytes)
  )
    configs['segment.bytes'] = String(bytes);
  return configs;
}
