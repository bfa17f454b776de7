/**
 * Reads the binary type of a response to `receive`: the length of a JSON text, that text, and the
 * payloads whose lengths it states (docs/reference/worker-protocol.md#binary-responses). A payload so never
 * becomes part of one long string.
 */
import type { Call, Connection } from '../http/connection.js';
import { parse } from '../json.js';
import { hostProcess } from '../runtime.js';
import type { QueueMessage } from './handler.js';

/** The media type. */
export const BINARY_JOBS = 'application/vnd.millrace.jobs';

/** A record's field. Base64 is what a response in JSON has. */
export type RecordField = Buffer | string | null;

type Field = RecordField | number;

/** The parts of a job that state the length of a payload. */
interface Framed {
  event: { data?: unknown };
  dataLength?: number;
  record?: { key: Field; value: Field; headers: [name: string, value: Field][] };
}

/**
 * Returns a function that takes the next bytes of a body. They are a slice of the chunk in which they
 * arrived, unless they span several. So a slow handler keeps one chunk alive, and not the response.
 */
function readerOf(chunks: readonly Uint8Array[]): (length: number) => Buffer {
  let [index, at] = [0, 0];
  const upTo = (most: number): Buffer => {
    while (at === chunks[index]?.length) [index, at] = [index + 1, 0];
    const chunk = chunks[index];
    if (!chunk) throw new Error('The response ends before its last payload.');
    const length = Math.min(most, chunk.length - at);
    at += length;
    return Buffer.from(chunk.buffer, chunk.byteOffset + at - length, length);
  };
  return (length) => {
    if (length === 0) return Buffer.alloc(0);
    const first = upTo(length);
    if (first.length === length) return first;
    const parts = [first];
    for (let left = length - first.length; left > 0; left -= parts.at(-1)!.length)
      parts.push(upTo(left));
    return Buffer.concat(parts);
  };
}

/**
 * Turns a body into what the same response in JSON would be.
 * @param keepsBytes whether the fields of `record` stay bytes, instead of becoming base64
 * @throws Error or SyntaxError if the body is cut or damaged
 */
export function decodeJobs(
  chunks: readonly Uint8Array[],
  keepsBytes: boolean,
): { messages: QueueMessage[] } {
  const read = readerOf(chunks);
  let left = chunks.reduce((sum, { length }) => sum + length, 0);
  const take = (length: number): Buffer => {
    left -= length;
    return read(length);
  };
  const fill = (field: Field): RecordField => {
    if (typeof field !== 'number') return field;
    return keepsBytes ? take(field) : take(field).toString('base64');
  };
  const received = parse<{ messages: QueueMessage[] }>(take(take(4).readUInt32BE()).toString());
  for (const job of received.messages as Framed[]) {
    const { record, dataLength } = job;
    if (dataLength !== undefined) {
      job.event.data = parse(take(dataLength).toString());
      delete job.dataLength;
    }
    if (!record) continue;
    record.key = fill(record.key);
    record.value = fill(record.value);
    for (const header of record.headers) header[1] = fill(header[1]);
  }
  // Something has changed bytes on their way, so the payloads are not where their lengths say.
  if (left !== 0) throw new Error('The response is longer than its payloads.');
  return received;
}

/** The connections over which a binary response has arrived damaged. */
const damaging = new WeakSet<Connection>();

/**
 * What a `receive` needs to accept binary responses. Undefined without Node's `Buffer`, and after one
 * has arrived damaged: some gateways and recorders take every body for text.
 * @param keepsBytes see `decodeJobs`
 */
export function binaryJobsOver(connection: Connection, keepsBytes: boolean): Call['binary'] {
  if (!hostProcess() || !globalThis.Buffer || damaging.has(connection)) return undefined;
  const decode = (chunks: Uint8Array[]) => {
    try {
      return decodeJobs(chunks, keepsBytes);
    } catch (error) {
      damaging.add(connection);
      connection.logger.warn(
        `A response from ${connection.url} has arrived damaged, so its jobs return when their leases end. Workers now ask for JSON. Check that proxies pass ${BINARY_JOBS} on as bytes.`,
      );
      throw error;
    }
  };
  return { type: BINARY_JOBS, decode };
}
