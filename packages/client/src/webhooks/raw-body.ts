import { subscribe } from 'node:diagnostics_channel';
import type { IncomingMessage } from 'node:http';
import { finished } from 'node:stream/promises';

import { requireThat } from '../errors.js';
import { invalidWebhook } from './verify.js';

interface Copy {
  chunks: Uint8Array[];
  bytes: number;
}

const copies = new WeakMap<IncomingMessage, Copy>();
let keptBytes = 0;

function append(copy: Copy, chunk: Uint8Array): void {
  copy.bytes += chunk.length;
  if (copy.bytes > keptBytes) copy.chunks = [];
  else copy.chunks.push(chunk);
}

/** A listener for `data` would start the stream before its parser is ready, so this wraps `push`. */
function keep(started: unknown): void {
  const { request } = started as { request: IncomingMessage };
  if (!request.headers['webhook-signature']) return;
  const copy: Copy = { chunks: [], bytes: 0 };
  copies.set(request, copy);
  const push = request.push.bind(request);
  request.push = (chunk, encoding) => {
    if (chunk) append(copy, chunk);
    return push(chunk, encoding);
  };
}

/** From now on, all HTTP servers of the process keep the bodies of signed requests up to this size. */
export function keepBodies(maxBytes: number): void {
  requireThat(maxBytes > 0, 'Set maxBytes above 0.');
  if (keptBytes === 0) subscribe('http.server.request.start', keep);
  keptBytes = Math.max(keptBytes, maxBytes);
}

/**
 * Returns the bytes of a signed request, whether a parser has read them or not.
 * @throws MillraceError CLIENT.WEBHOOK_INVALID, CLIENT.ARGUMENT_INVALID
 */
export async function rawBody(request: IncomingMessage, maxBytes: number): Promise<Uint8Array> {
  if (!request.headers['webhook-signature']) return Buffer.alloc(0);
  const copy = copies.get(request) ?? { chunks: [], bytes: 0 };
  if (!copies.has(request)) {
    requireThat(
      !request.readableDidRead,
      'On this server, mount the webhook before body parsers. With Nest, set rawBody: true.',
    );
    request.on('data', (chunk) => append(copy, chunk));
  }
  if (!request.readableEnded) await finished(request.resume());
  if (copy.bytes > maxBytes) throw invalidWebhook(413, 'The body exceeds maxBytes.');
  return Buffer.concat(copy.chunks);
}
