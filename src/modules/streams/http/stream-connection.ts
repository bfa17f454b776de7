import type { ServerResponse } from 'node:http';

import { JsonWriter } from '#lib/json/json-writer.js';
import type { ItemReader, ItemSink, Pulled } from '../reading/reader-items.js';
import type { StreamLimits } from '../reading/stream-limits.js';
import type { StreamFormat } from './stream-format.js';

/**
 * Writes a reader's items to a connection until either ends. It pulls the next slice only when the
 * socket has accepted the last one, so a slow client uses memory for one chunk. It
 * disconnects a client that accepts nothing for a long time.
 */
export async function serveStream(
  response: ServerResponse,
  reader: ItemReader,
  format: StreamFormat,
  limits: StreamLimits,
): Promise<void> {
  const gone = new AbortController();
  response.once('close', () => gone.abort());
  response.on('error', () => gone.abort());
  // The client may have disconnected while its reader was opened.
  if (response.destroyed) gone.abort();
  response.writeHead(200, {
    'content-type': format.contentType,
    'cache-control': 'no-cache, no-store, no-transform',
    'x-accel-buffering': 'no',
  });
  response.flushHeaders();
  if (format.opening !== '') response.write(format.opening);
  await pump(response, reader, format, limits, gone.signal);
}

async function pump(
  response: ServerResponse,
  reader: ItemReader,
  format: StreamFormat,
  limits: StreamLimits,
  gone: AbortSignal,
): Promise<void> {
  const options = {
    maxEvents: limits.chunkEvents,
    maxBytes: limits.chunkBytes,
    waitMs: limits.heartbeatMs,
    signal: gone,
  };
  const out = new JsonWriter();
  const sink: ItemSink = {
    event: (event, position, cursor) => format.event(out, event, position, cursor),
    control: ({ name, cursor, body }) => out.text(format.control(name, cursor, body)),
  };
  for (;;) {
    const pulled = await reader.pull(sink, options);
    if (gone.aborted) return;
    out.text(closingOf(pulled, format));
    // A slow client keeps the buffer. A chunk may pass its limit by one event.
    if (pulled.hasBacklog === true) out.shrink(2 * limits.chunkBytes);
    // The chunks of a backlog share one buffer. `take` frees it, so an idle connection holds none.
    const bytes = pulled.hasBacklog === true ? out.view() : out.take();
    if (bytes.length > 0 && !(await write(response, bytes, limits.stallMs, gone))) {
      response.destroy();
      return;
    }
    out.truncate(0);
    if (pulled.ended !== undefined) {
      response.end();
      return;
    }
  }
}

/**
 * The text after a pull's items. A heartbeat shows that the connection works, and updates the
 * client's cursor. An end tells the client not to reconnect, so a shutdown sends none.
 */
function closingOf({ count, cursor, ended }: Pulled, format: StreamFormat): string {
  if (ended === undefined) return count === 0 ? format.control('heartbeat', cursor, {}) : '';
  return ended === 'shutdown' ? '' : format.control('end', cursor, { reason: ended });
}

/**
 * Writes bytes, and waits until the socket no longer needs them.
 * @returns false if the client did not accept them in time, or has disconnected
 */
function write(
  response: ServerResponse,
  bytes: Buffer,
  ms: number,
  gone: AbortSignal,
): Promise<boolean> {
  return new Promise((resolve) => {
    const finish = (isWritten: boolean): void => {
      clearTimeout(timer);
      gone.removeEventListener('abort', giveUp);
      resolve(isWritten);
    };
    const giveUp = (): void => finish(false);
    const timer = setTimeout(giveUp, ms);
    gone.addEventListener('abort', giveUp);
    response.write(bytes, (error) => finish(!error));
  });
}
