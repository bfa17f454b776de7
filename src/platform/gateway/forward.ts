import {
  request as send,
  type Agent,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type ServerResponse,
} from 'node:http';

import { errorClass } from '#lib/errors/millrace-error.js';
import { problemOf } from '#lib/http/problem.js';
import type { Upstream } from './upstreams.js';

/**
 * Each module has its own process, and the gateway got no response from the one in `module`. If the
 * process ended during the request, the request may have taken effect.
 * @remedy Check that process, and try again after `Retry-After`.
 */
export class ModuleAway extends errorClass('GATEWAY.MODULE_UNAVAILABLE', 'unavailable') {
  constructor(module: string) {
    super(`The module "${module}" does not respond. Check its process, and try again.`, { module });
  }
}

/** These headers describe one connection. Node throws if it must send `Trailer` without chunks. */
const OF_CONNECTION: ReadonlySet<string> = new Set([
  'connection',
  'keep-alive',
  'upgrade',
  'expect',
  'trailer',
]);

const passedOn = (headers: IncomingHttpHeaders): IncomingHttpHeaders =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => !OF_CONNECTION.has(name)));

function relay(answer: IncomingMessage, response: ServerResponse): void {
  const headers = passedOn(answer.headers);
  // Node selects the framing that the client understands.
  delete headers['transfer-encoding'];
  // A stream may have nothing to send for a while.
  response.writeHead(answer.statusCode!, headers).flushHeaders();
  // An incomplete response must not look complete.
  answer.on('error', () => response.destroy()).pipe(response);
}

function reportAway({ module }: Upstream, response: ServerResponse): void {
  const { status, headers, body } = problemOf(new ModuleAway(module));
  response.writeHead(status, headers).end(JSON.stringify(body));
}

/**
 * Passes a request, with its Host header, to the first of the processes that accepts a connection.
 * Buffers nothing, and never sends a request twice.
 */
export function forward(
  request: IncomingMessage,
  response: ServerResponse,
  [upstream, ...others]: readonly Upstream[],
  agent: Agent,
): void {
  const { method, url: path, headers } = request;
  const outgoing = send(upstream!.url, { agent, method, path, headers: passedOn(headers) });
  const abandon = (): void => void outgoing.destroy();
  let isSent = false;
  const begin = (): void => {
    isSent = true;
    request.pipe(outgoing);
    // After an early response, the rest of the body would block the client's connection.
    outgoing.once('close', () => request.unpipe().resume());
  };
  response.once('close', abandon);
  outgoing
    .on('socket', (socket) => (socket.connecting ? socket.once('connect', begin) : begin()))
    .on('timeout', abandon)
    .on('response', (answer) => relay(answer, response))
    .on('error', () => {
      response.off('close', abandon);
      if (response.headersSent || response.destroyed) return;
      if (isSent || others.length === 0) reportAway(upstream!, response);
      else forward(request, response, others, agent);
    });
}
