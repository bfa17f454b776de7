import type { Message } from '../events/events.js';
import { inContextOf } from '../events/trace.js';
import type { Call, Connection } from '../http/connection.js';
import { linesOf, readLines } from '../http/lines.js';
import { STREAM } from '../http/paths.js';
import { parse } from '../json.js';
import { onAbort } from '../signals.js';
import { Committer } from './committer.js';
import { obey, type Line, type ReadOptions } from './control.js';

/** Handles one event of a stream. The next one waits for its result. */
export type StreamHandler<Data = unknown> = (message: Message<Data>) => unknown;

/** Calls the handler for each message, in its context. */
export async function handleEach<Data>(
  connection: Connection,
  id: string,
  handler: StreamHandler<Data>,
  options: ReadOptions,
): Promise<void> {
  for await (const message of subscribe<Data>(connection, id, options))
    await inContextOf(message, id, connection, () => handler(message));
}

/** See `Millrace.subscribe`. */
export async function* subscribe<Data>(
  connection: Connection,
  id: string,
  options: ReadOptions,
): AsyncGenerator<Message<Data>, void> {
  const { signal } = options;
  const commits = new Committer(connection, id);
  const closing = new AbortController();
  let cursor: string | undefined;
  let inHand = false;
  const call = (): Call => ({
    path: `${STREAM}/events`,
    params: { id },
    headers: cursor ? { 'last-event-id': cursor } : {},
  });
  // The commit comes first: a closed connection loses its partitions and the right to commit them.
  const leave = () => commits.finish().then(() => closing.abort());
  const cancel = onAbort(signal, () => void (inHand || leave()));
  let chunks = readLines(connection, call, closing.signal);

  /**
   * A slow loop may have minutes of events in its buffers that are no longer its own. A new
   * connection drops them. It opens before the old one closes, so the reader keeps its partitions.
   */
  const nextLines = async (reconnect: boolean): Promise<string[]> => {
    const old = chunks;
    if (reconnect) chunks = readLines(connection, call, closing.signal);
    const { value } = await chunks.next();
    if (reconnect) await old.return();
    return value ? linesOf(value) : [];
  };

  try {
    while (!signal?.aborted) {
      for (const text of await nextLines(commits.outdated)) {
        if (signal?.aborted) return;
        const line = parse<Line<Data>>(text);
        if (line.control === undefined) {
          inHand = true;
          yield line;
          inHand = false;
        } else await obey(line, id, options, connection.logger);
        if (line.control === 'assigned') commits.assigned();
        commits.advance((cursor = line.cursor));
        if (commits.failure) throw commits.failure;
        if (commits.outdated && line.control === undefined) break;
      }
    }
  } finally {
    cancel();
    await leave();
  }
}
