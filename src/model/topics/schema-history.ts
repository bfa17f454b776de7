/** Which schema applies to a record that is in the log already (docs/design/topics.md#schemas-on-reading). Pure. */
import type { LogRecord } from '../log/log-record.js';
import type { RuleStart, SchemaInForce, SchemaState, TopicState } from './topic-state.js';

/** The uses of a topic's schemas, from the mildest to the strictest. */
export const schemaSteps = ['check', 'enforce', 'require'] as const;

/** Where a record is. */
export type RecordPlace = Pick<
  LogRecord,
  'topicId' | 'partition' | 'offset' | 'leaderEpoch' | 'timestamp'
>;

/** With the newest schema, which may have 512 KiB, these fit into a state record. */
const EARLIER_BYTES = 256 * 1024;

/** A later leader may reuse the offsets before a start. A mirror or a recreated topic has others. */
const isAfter = (start: RuleStart, record: RecordPlace): boolean =>
  record.topicId === start.kafkaTopicId
    ? record.offset >= (start.offsets[record.partition] ?? 0) ||
      record.leaderEpoch > (start.leaderEpochs[record.partition] ?? Infinity)
    : record.timestamp >= (start.time ?? -Infinity);

/** Whether a type's schema was deleted after a record was written. */
export const isDeletedSince = ({ schemasSince }: TopicState, type: string, record: RecordPlace) =>
  schemasSince?.deleted?.some((each) => each.type === type && !isAfter(each.end, record)) === true;

/** The strictest use of schemas that has been on since a record was written; undefined: none. */
export const checkingAt = ({ schemasSince }: TopicState, record: RecordPlace) =>
  schemaSteps.findLast((step) => schemasSince?.[step] && isAfter(schemasSince[step], record));

/** The version that was the newest when a record was written; undefined: there was none yet. */
export const versionAt = (state: SchemaState, record: RecordPlace): SchemaInForce | undefined =>
  [state, ...(state.earlier ?? [])].find(({ since }) => !since || isAfter(since, record));

/** The newest versions that fit. A schema that accepts everything stands for all older ones. */
export function keptVersions(versions: readonly SchemaInForce[]): readonly SchemaInForce[] {
  let bytes = 0;
  const cut = versions.findIndex(
    (each) => (bytes += Buffer.byteLength(JSON.stringify(each))) > EARLIER_BYTES,
  );
  if (cut < 0) return versions;
  return [...versions.slice(0, cut), { version: versions[cut]!.version, schema: true }];
}
