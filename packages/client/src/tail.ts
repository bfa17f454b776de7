import type { Call, Connection } from './connection.js';
import { obey, type Control, type ReadOptions } from './control.js';
import type { Message } from './events.js';
import { readLines } from './lines.js';

/** The offsets that are left to read in a partition. */
export interface PartitionRange {
  readonly partition: number;
  readonly fromOffset: number;
  /** Exclusive; null: no end. */
  readonly toOffset: number | null;
}

/** Options of `tail`. */
export interface TailOptions extends ReadOptions {
  /** `earliest`, `latest`, a time, or `offset:0:42,1:17`. Default: `latest`, or `earliest` with `to`. */
  readonly from?: string | Date;
  /** Where the loop ends, exclusive, in the forms of `from`. Default: it follows the topic. */
  readonly to?: string | Date;
  /** A filter expression, or its JSON text. */
  readonly filter?: object | string;
  readonly key?: string;
  readonly partition?: number;
  /** Called at the start of each connection, and when partitions are added. */
  readonly onRange?: (partitions: readonly PartitionRange[]) => void;
}

/** An event of a topic. */
export interface StoredMessage<Data = unknown> extends Message<Data> {
  /** The time of the Kafka record, to which `from` and `to` refer. */
  readonly storedAt: string | null;
  /** The exact text of a JSON payload that has line breaks. */
  readonly dataText?: string;
}

/** Every line begins with its cursor. In a control message, `control` follows. */
const CURSOR_AT = '{"cursor":"'.length;

/** See `Millrace.tailLines`. */
export async function* tailLines(
  connection: Connection,
  topic: string,
  options: TailOptions,
): AsyncGenerator<string[], void> {
  const {
    to,
    from = to === undefined ? 'latest' : 'earliest',
    filter,
    key,
    partition,
    signal,
  } = options;
  let cursor: string | undefined;
  const call = (): Call => ({
    path: '/v1/topics/{topic}/events',
    params: { topic },
    query: { from, to, filter, key, partition },
    headers: cursor ? { 'last-event-id': cursor } : {},
  });
  for await (const lines of readLines(connection, call, signal)) {
    const events: string[] = [];
    for (const line of lines) {
      const end = line.indexOf('"', CURSOR_AT);
      cursor = line.slice(CURSOR_AT, end);
      if (!line.startsWith('","control"', end)) {
        events.push(`{${line.slice(end + 2)}`);
        continue;
      }
      if (events.length > 0) yield events.splice(0);
      const control = JSON.parse(line) as Control & { partitions: PartitionRange[] };
      if (control.control === 'range') options.onRange?.(control.partitions);
      if (control.reason === 'complete' || signal?.aborted) return;
      await obey(control, topic, options);
    }
    if (events.length > 0) yield events;
  }
}

/** See `Millrace.tail`. */
export async function* tail<Data>(
  connection: Connection,
  topic: string,
  options: TailOptions,
): AsyncGenerator<StoredMessage<Data>, void> {
  for await (const lines of tailLines(connection, topic, options))
    for (const line of lines) {
      if (options.signal?.aborted) return;
      yield JSON.parse(line) as StoredMessage<Data>;
    }
}
