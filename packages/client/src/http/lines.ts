import { abortable, onAbort, within } from '../signals.js';
import type { Call, Connection } from './connection.js';
import { connectionFailed, unexpectedResponse } from './request-errors.js';

const NDJSON = 'application/x-ndjson';
/** Millrace sends a heartbeat every 15 s. A connection that misses two is dead. */
const SILENCE_MS = 40_000;

export const LINE_FEED = 10;

/** Decodes UTF-8. Whole lines need no `stream` option, which is several times slower in Node. */
export function textOf(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}

/** Splits bytes that end with a line feed into lines. */
export const linesOf = (bytes: Uint8Array): string[] => textOf(bytes.subarray(0, -1)).split('\n');

/**
 * Reads NDJSON and yields the complete lines of each chunk, as bytes that the caller owns. It
 * connects again whenever the connection ends, breaks or stays silent, so it ends only with the
 * signal or when the caller leaves. The caller's own time does not count as silence.
 * @param nextCall gives the request for each connection, with the cursor to resume from
 * @throws MillraceError that is not transient
 */
export async function* readLines(
  connection: Connection,
  nextCall: () => Call | Promise<Call>,
  signal?: AbortSignal,
): AsyncGenerator<Uint8Array, void> {
  for (let attempt = 1; !signal?.aborted; attempt += 1) {
    const limit = new AbortController();
    const cancel = onAbort(signal, () => limit.abort());
    let chunks = 0;
    try {
      for await (const lines of chunksOf(connection, await nextCall(), limit)) {
        // A connection that breaks after its greeting does not count as a success.
        if (++chunks > 1) attempt = 1;
        yield lines;
      }
    } catch (error) {
      if (!signal?.aborted) await connection.backOff(error, attempt, signal);
    } finally {
      cancel();
      limit.abort();
    }
  }
}

async function* chunksOf(connection: Connection, call: Call, limit: AbortController) {
  const inTime = <T>(work: Promise<T>): Promise<T> =>
    within(SILENCE_MS, limit, abortable(work, limit.signal)).catch((error) => {
      throw connectionFailed(connection.url, error);
    });
  const request = { ...call, headers: { accept: NDJSON, ...call.headers }, signal: limit.signal };
  const { body, headers, status } = await inTime(connection.open(request));
  if (!body || !headers.get('content-type')?.startsWith(NDJSON))
    throw unexpectedResponse(connection.url, { status });
  const reader = body.getReader();
  let parts: Uint8Array[] = [];
  for (;;) {
    const { done, value } = await inTime(reader.read());
    if (done) throw connectionFailed(connection.url, 'the server closed it');
    const end = value.lastIndexOf(LINE_FEED) + 1;
    if (end > 0) {
      yield concat([...parts, value.subarray(0, end)]);
      parts = [];
    }
    parts.push(value.subarray(end));
  }
}

/** Node's Buffer finds a byte several times as fast as a Uint8Array. Browsers have none. */
const allocate =
  (globalThis as { Buffer?: { allocUnsafeSlow(length: number): Uint8Array } }).Buffer
    ?.allocUnsafeSlow ?? ((length: number) => new Uint8Array(length));

function concat(parts: readonly Uint8Array[]): Uint8Array {
  const all = allocate(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}
