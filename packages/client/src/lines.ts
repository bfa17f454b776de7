import type { Call, Connection } from './connection.js';
import { connectionFailed, unexpectedResponse } from './errors.js';
import { abortable, onAbort, within } from './signals.js';

const NDJSON = 'application/x-ndjson';
/** Millrace sends a heartbeat every 15 s. A connection that misses two is dead. */
const SILENCE_MS = 40_000;

/**
 * Reads NDJSON and yields the complete lines of each chunk, unparsed. It connects again whenever
 * the connection ends, breaks or stays silent, so it ends only with the signal or when the caller
 * leaves. The time that the caller takes does not count as silence.
 * @param nextCall gives the request for each connection, with the cursor to resume from
 * @throws MillraceError that is not transient
 */
export async function* readLines(
  connection: Connection,
  nextCall: () => Call | Promise<Call>,
  signal?: AbortSignal,
): AsyncGenerator<string[], void> {
  for (let attempt = 1; !signal?.aborted; attempt += 1) {
    const limit = new AbortController();
    const cancel = onAbort(signal, () => limit.abort());
    let chunks = 0;
    try {
      for await (const lines of linesOf(connection, await nextCall(), limit)) {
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

async function* linesOf(connection: Connection, call: Call, limit: AbortController) {
  const inTime = <T>(work: Promise<T>): Promise<T> =>
    within(SILENCE_MS, limit, abortable(work, limit.signal)).catch((error) => {
      throw connectionFailed(connection.url, error);
    });
  const request = { ...call, headers: { accept: NDJSON, ...call.headers }, signal: limit.signal };
  const { body, headers, status } = await inTime(connection.open(request));
  if (!body || !headers.get('content-type')?.startsWith(NDJSON))
    throw unexpectedResponse(connection.url, { status });
  const reader = body.getReader();
  const decoder = new TextDecoder();
  let rest = '';
  for (;;) {
    const { done, value } = await inTime(reader.read());
    if (done) throw connectionFailed(connection.url, 'the server closed it');
    const lines = decoder.decode(value, { stream: true }).split('\n');
    lines[0] = rest + lines[0];
    rest = lines.pop()!;
    if (lines.length > 0) yield lines;
  }
}
