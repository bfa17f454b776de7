import { messageOf, MillraceError, requireThat } from '../errors.js';
import type { Message } from '../events/events.js';
import type { Call, Connection } from '../http/connection.js';
import { linesOf, readLines } from '../http/lines.js';
import { STREAM } from '../http/paths.js';
import { parse } from '../json.js';
import { abortable } from '../signals.js';
import { obey, type Line, type ReadOptions } from './control.js';

/** Options of `watch`. */
export interface WatchOptions extends ReadOptions {
  /** Gets a new read token from your server. Called for each connection, and again if it throws. */
  readonly token: () => string | Promise<string>;
  /** `earliest`, a time, or offsets. Default: new events only. */
  readonly from?: string | Date;
}

/** @throws MillraceError CLIENT.TOKEN_FAILED, which is transient, or CLIENT.ARGUMENT_INVALID */
export async function tokenOf({ token, signal }: WatchOptions): Promise<string> {
  let text: unknown;
  try {
    text = await abortable(Promise.resolve(token()), signal);
  } catch (cause) {
    const message = `Getting a read token failed: ${messageOf(cause)}.`;
    throw new MillraceError('CLIENT.TOKEN_FAILED', message, { cause, transient: true });
  }
  // Without a token the request would use the key, and take partitions from other readers.
  requireThat(text && typeof text === 'string', '"token" must return the token as text.');
  return text;
}

/** See `Millrace.watch`. */
export async function* watch<Data>(
  connection: Connection,
  id: string,
  options: WatchOptions,
): AsyncGenerator<Message<Data>, void> {
  const { signal, from } = options;
  let cursor: string | undefined;
  const call = async (): Promise<Call> => {
    const token = await tokenOf(options);
    const query = cursor ? { cursor } : { from };
    return { path: `${STREAM}/events`, params: { id }, query, token };
  };
  while (!signal?.aborted) {
    let expired = false;
    for await (const lines of readLines(connection, call, signal)) {
      for (const text of linesOf(lines)) {
        if (signal?.aborted) return;
        const line = parse<Line<Data>>(text);
        cursor = line.cursor;
        if (line.control === undefined) yield line;
        else await obey(line, id, options, connection.logger);
        expired = line.control === 'end' && line.reason === 'expired';
      }
      // The end of a token is no failure, so it needs neither a warning nor a pause.
      if (expired) break;
    }
  }
}
