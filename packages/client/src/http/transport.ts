/**
 * The two ways to send a request and read its whole response. `node:http` takes a third of the
 * processor time of `fetch` (docs/design/node-client.md).
 */
import type { Agent, AgentOptions, IncomingMessage } from 'node:http';
import { parse } from '../json.js';

import { byteLength, hostProcess } from '../runtime.js';

/** The part of `fetch` that the client uses. */
export type Fetch = (url: string, init: RequestInit) => Promise<Response>;

/** A request that is ready to be sent. */
export interface Outgoing {
  /** The address of Millrace. */
  readonly url: string;
  /** The encoded path and query below `url`. */
  readonly path: string;
  readonly method: string;
  readonly headers: Record<string, string>;
  readonly body: string | undefined;
}

/** The part of a response that the client uses. An own `json`, like the console's, replaces `parse`. */
export interface Reply extends Pick<Response, 'ok' | 'status' | 'json' | 'text'> {
  readonly headers: { get(name: 'content-type' | 'retry-after'): string | null | undefined };
  readonly body?: AsyncIterable<Uint8Array> | Iterable<Uint8Array> | null;
}

/**
 * Sends a request once. It may throw, but never calls back before it returns. Only its first
 * callback counts.
 * @returns a function that cancels the request
 */
export type Transport = (
  request: Outgoing,
  onReply: (reply: Reply) => void,
  onError: (error: unknown) => void,
  /** Whether tracers should not see the request. */
  isHidden?: boolean,
) => () => void;

/** Follows no redirect, which would turn a POST into a GET that succeeds. */
export const fetchOnce = (send: Fetch, { url, path, ...init }: Outgoing, signal?: AbortSignal) =>
  send(url + path, { ...init, signal, redirect: 'manual' });

const overFetch =
  (send: Fetch): Transport =>
  (request, onReply, onError) => {
    const limit = new AbortController();
    fetchOnce(send, request, limit.signal).then(onReply, onError);
    return () => limit.abort();
  };

/** Below the 5 s after which the servers of Node and Apache close an idle connection. */
const IDLE_MS = 4_000;

/** All clients share one for each of Node's global agents. An idle connection keeps no process alive. */
const pools = new WeakMap<Agent, { readonly agent: Agent; usedAt: number }>();

/** Follows the proxy of the global agent, which `setGlobalProxyFromEnv` can replace at any time. */
function poolOf({ Agent, globalAgent }: ReturnType<typeof targetOf>['http']) {
  return pools.getOrInsertComputed(globalAgent, () => {
    const { proxyEnv } = (globalAgent as { options?: AgentOptions }).options ?? {};
    return { agent: new Agent({ keepAlive: true, timeout: IDLE_MS, proxyEnv }), usedAt: 0 };
  });
}

function targetOf(url: string) {
  const { protocol, hostname, port, pathname } = new URL(url);
  const http = hostProcess()!.getBuiltinModule(protocol === 'https:' ? 'https' : 'http');
  const host = hostname.replaceAll(/[[\]]/g, '');
  return { url, http, protocol, host, port, prefix: pathname.replace(/\/$/, '') };
}

function replyOf({ statusCode: status = 0, headers }: IncomingMessage, body: Buffer[]): Reply {
  const text = () => (body.length === 1 ? body[0]! : Buffer.concat(body)).toString();
  return {
    ok: status >= 200 && status < 300,
    status,
    headers: { get: (name) => headers[name] },
    body,
    json: async () => parse(text()),
    text: async () => text(),
  };
}

let lastTarget: ReturnType<typeof targetOf> | undefined;

const overNodeHttp: Transport = (
  { url, path, method, headers, body },
  onReply,
  onError,
  isHidden,
) => {
  if (lastTarget?.url !== url) lastTarget = targetOf(url);
  const { http, protocol, host, port, prefix } = lastTarget;
  const pool = poolOf(http);
  const { agent } = pool;
  // A frozen process, as in AWS Lambda, has seen neither its timers nor the end of its connections.
  if (Date.now() - pool.usedAt > IDLE_MS)
    for (const socket of Object.values(agent.freeSockets).flat()) socket?.destroy();
  // Some firewalls refuse a request without it.
  headers['user-agent'] ??= 'node';
  if (body !== undefined) headers['content-length'] = `${byteLength(body)}`;
  const options = { agent, protocol, hostname: host, port, method, path: prefix + path, headers };
  // dd-trace has no way to leave out a request, but it wraps only `request` and `get`.
  const request = isHidden
    ? new (hostProcess()!.getBuiltinModule('http').ClientRequest)(options)
    : http.request(options);
  request.on('error', onError).on('response', (response) => {
    const parts: Buffer[] = [];
    response.on('error', onError).on('data', (part: Buffer) => parts.push(part));
    response.on('end', () => {
      pool.usedAt = Date.now();
      onReply(replyOf(response, parts));
      // A server that refuses a large body may never read the rest of it.
      if (!request.writableFinished) request.destroy();
    });
  });
  request.end(body);
  return () => request.destroy();
};

/** Bun and Deno imitate Node's `process`, and bundlers for browsers a part of it. */
const isNode =
  hostProcess()?.getBuiltinModule !== undefined && !('Bun' in globalThis || 'Deno' in globalThis);

/**
 * The application's option `fetch` if it has one; otherwise `node:http` in Node, and the global
 * `fetch` elsewhere.
 */
export const transportFor = (own: Fetch | undefined): Transport =>
  !own && isNode ? overNodeHttp : overFetch(own ?? fetch);
