import type { ServerResponse } from 'node:http';

import { JsonWriter } from '#common/json/json-writer.js';
import type { ItemReader, ItemSink, Pulled } from '../reading/reader-items.js';
import type { StreamLimits } from '../reading/stream-limits.js';
import type { StreamFormat } from './stream-format.js';

/**
 * Writes a reader's items to a connection until either ends. It pulls the next slice only when the
 * socket has accepted the last one, so a slow client uses memory for two batches at most. It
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
    maxEvents: limits.batchEvents,
    maxBytes: limits.batchBytes,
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
    const taken = out.length === 0 || response.write(out.take());
    if (!taken && !(await drained(response, limits.stallMs, gone))) {
      response.destroy();
      return;
    }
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

/** @returns false if the client accepted nothing in time, or has disconnected */
function drained(response: ServerResponse, ms: number, gone: AbortSignal): Promise<boolean> {
  return new Promise((resolve) => {
    const finish = (taken: boolean) => (): void => {
      clearTimeout(timer);
      response.off('drain', onDrain);
      gone.removeEventListener('abort', onGone);
      resolve(taken);
    };
    const onDrain = finish(true);
    const onGone = finish(false);
    const timer = setTimeout(onGone, ms);
    response.once('drain', onDrain);
    gone.addEventListener('abort', onGone, { once: true });
  });
}
