import type { Message } from '../events/events.js';
import type { Call, Connection } from '../http/connection.js';
import { LINE_FEED, linesOf, readLines, textOf } from '../http/lines.js';
import { TOPIC } from '../http/paths.js';
import { parse } from '../json.js';
import { obey, type Control, type ReadOptions } from './control.js';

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
  /** Replaces `key` for a key that is not text. */
  readonly keyBase64?: string;
  readonly partition?: number;
  /** Yields the bytes of records, even if the topic decodes them. */
  readonly raw?: boolean;
  /** Called at the start of each connection, and when partitions are added. */
  readonly onRange?: (partitions: readonly PartitionRange[]) => void;
}

/** An event of a topic. */
export interface StoredMessage<Data = unknown> extends Message<Data> {
  /** The schema that the record names, if its payload is still bytes. */
  readonly encodedWith?: string;
  /** The time of the Kafka record, to which `from` and `to` refer. */
  readonly storedAt: string | null;
  /** The exact text of a JSON payload that has line breaks. */
  readonly dataText?: string;
}

/** Every line begins with its cursor. In a control message, `control` follows. */
const CURSOR_AT = '{"cursor":"'.length;
const CONTROL = new TextEncoder().encode('","control"');
const QUOTE = 0x22;
const OPEN_BRACE = 0x7b;

/** The index of the quote that ends the cursor of the line at `start`. */
const cursorEnd = (lines: Uint8Array, start: number): number =>
  lines.indexOf(QUOTE, start + CURSOR_AT);

function lastCursorOf(lines: Uint8Array): string {
  const start = lines.lastIndexOf(LINE_FEED, -2) + 1;
  return textOf(lines.subarray(start + CURSOR_AT, cursorEnd(lines, start)));
}

type TailControl = Control & { partitions: PartitionRange[] };

/** Separates runs of events from control messages. It removes the events' cursors in place. */
function* partsOf(lines: Uint8Array): Generator<Uint8Array | TailControl, void> {
  let runStart = 0;
  let runEnd = 0;
  for (let start = 0, end; start < lines.length; start = end) {
    const quote = cursorEnd(lines, start);
    end = lines.indexOf(LINE_FEED, start) + 1;
    if (quote < 0 || quote >= end) throw new SyntaxError('A line of the stream has no cursor.');
    if (CONTROL.every((byte, index) => lines[quote + index] === byte)) {
      if (runEnd > runStart) yield lines.subarray(runStart, runEnd);
      yield JSON.parse(textOf(lines.subarray(start, end))) as TailControl;
      runStart = runEnd = end;
    } else {
      // The comma after the cursor becomes the start of the line.
      lines[quote + 1] = OPEN_BRACE;
      lines.copyWithin(runEnd, quote + 1, end);
      runEnd += end - quote - 1;
    }
  }
  if (runEnd > runStart) yield lines.subarray(runStart, runEnd);
}

/** See `Millrace.tailBytes`. */
export async function* tailBytes(
  connection: Connection,
  topic: string,
  options: TailOptions,
): AsyncGenerator<Uint8Array, void> {
  const { signal, onGap: _, onRange, ...query } = options;
  query.from ??= query.to === undefined ? 'latest' : 'earliest';
  let cursor: string | undefined;
  const call = (): Call => ({
    path: `${TOPIC}/events`,
    params: { topic },
    query,
    headers: cursor ? { 'last-event-id': cursor } : {},
  });
  for await (const lines of readLines(connection, call, signal)) {
    cursor = lastCursorOf(lines);
    for (const part of partsOf(lines)) {
      // Not `instanceof`: in a sandbox such as jsdom, a Buffer is no instance of Uint8Array.
      if (ArrayBuffer.isView(part)) {
        yield part;
        continue;
      }
      if (part.control === 'range') onRange?.(part.partitions);
      if (part.reason === 'complete' || signal?.aborted) return;
      await obey(part, topic, options, connection.logger);
    }
  }
}

/** See `Millrace.tail`. */
export async function* tail<Data>(
  connection: Connection,
  topic: string,
  options: TailOptions,
): AsyncGenerator<StoredMessage<Data>, void> {
  for await (const bytes of tailBytes(connection, topic, options))
    for (const line of linesOf(bytes)) {
      if (options.signal?.aborted) return;
      yield parse<StoredMessage<Data>>(line);
    }
}
