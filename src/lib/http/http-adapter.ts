import { randomBytes } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

import { FastifyAdapter } from '@nestjs/platform-fastify';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';

import type { MillraceError } from '#lib/errors/millrace-error.js';
import { readsOwnBody, useJsonBodies } from './body-parsers.js';
import { answerClientError } from './client-errors.js';
import { DEFAULT_HTTP_LIMITS, type HttpLimits } from './http-limits.js';
import { sendProblem } from './problem.js';
import {
  MalformedHttp,
  MalformedUrl,
  OriginForbidden,
  RouteNotFound,
  ShuttingDown,
  UnsupportedContentEncoding,
} from './request-errors.js';
import { RouteTable, SQS_ROUTES } from './route-table.js';

const waiting = new WeakMap<Socket, Set<ServerResponse>>();

function waitingOn(socket: Socket): Set<ServerResponse> {
  return waiting.getOrInsertComputed(socket, () => {
    const responses = new Set<ServerResponse>();
    socket.once('close', () => responses.forEach((response) => response.destroy().emit('close')));
    return responses;
  });
}

/**
 * Makes a response close with its connection, also while it waits behind an earlier one (RFC 9112,
 * section 9.3.2). Node emits no `close` then, so the request would keep its shares for ever.
 */
function closeWithConnection(response: ServerResponse): void {
  if (response.socket !== null) return;
  const responses = waitingOn(response.req.socket).add(response);
  response.once('socket', () => responses.delete(response));
}

const processPart = randomBytes(5).toString('hex');
let count = 0;

/** Creates a request id for responses and the log. It is unique across processes and restarts. */
function newRequestId(): string {
  count += 1;
  return `req_${processPart}${count.toString(36)}`;
}

/**
 * Checks a request's URL after the router: a query with an invalid escape would reach routes half
 * decoded, and neither Postgres nor event attributes allow NUL.
 */
function urlFault(url: string): MalformedUrl | undefined {
  if (!url.includes('%')) return undefined;
  if (url.includes('%00')) return new MalformedUrl('The URL contains a NUL character.');
  try {
    decodeURIComponent(url.slice(url.indexOf('?') + 1));
    return undefined;
  } catch {
    return new MalformedUrl('The URL contains a % escape that is not valid UTF-8.');
  }
}

/**
 * Checks a request's headers after the parser. Node would reject a missing Host (RFC 9112, section
 * 3.2) without an error body. A compressed body (RFC 9110, section 8.4) is not supported.
 */
function headerFault(request: FastifyRequest): MillraceError | undefined {
  const { raw, headers } = request;
  if (headers.host === undefined && raw.httpVersion === '1.1') {
    return new MalformedHttp('An HTTP/1.1 request needs a Host header.');
  }
  const encoding = headers['content-encoding'];
  return encoding === undefined || encoding === 'identity' || readsOwnBody(request)
    ? undefined
    : new UnsupportedContentEncoding('Send the body without compression and Content-Encoding.');
}

const ALLOWED_METHODS = 'GET, POST, PUT, PATCH, DELETE';
const EXPOSED_HEADERS = 'ETag, Location, Retry-After';
/** How long a browser may cache the response to a preflight. */
const MAX_AGE_SECONDS = '600';

/** Whether a browser asks for permission to send a request. */
const isPreflight = ({ method, headers }: IncomingMessage): boolean =>
  method === 'OPTIONS' && headers['access-control-request-method'] !== undefined;

/**
 * Allows pages of other origins to use the API (CORS,
 * https://fetch.spec.whatwg.org/#http-cors-protocol). Sets the headers on Node's response, so that
 * streams and Fastify's early errors have them too. Cookies are not allowed, so these pages cannot use a
 * session: they authenticate with a key or token.
 */
class CrossOrigin {
  private readonly origins: ReadonlySet<string>;

  /** @param origins exact origins in the form that browsers send: `https://shop.example` */
  constructor(origins: readonly string[]) {
    this.origins = new Set(origins);
  }

  /**
   * Sets the CORS headers of a response before it is sent.
   * @returns whether the request is a preflight of an allowed origin; then respond with 204
   */
  setHeaders(request: IncomingMessage, response: ServerResponse): boolean {
    if (this.origins.size === 0) return false;
    response.setHeader('vary', 'Origin');
    const { origin } = request.headers;
    if (origin === undefined || !this.origins.has(origin)) return false;
    response.setHeader('access-control-allow-origin', origin);
    response.setHeader('access-control-expose-headers', EXPOSED_HEADERS);
    if (!isPreflight(request)) return false;
    response.setHeader('access-control-allow-methods', ALLOWED_METHODS);
    response.setHeader('access-control-max-age', MAX_AGE_SECONDS);
    const wanted = request.headers['access-control-request-headers'];
    if (wanted !== undefined) response.setHeader('access-control-allow-headers', wanted);
    return true;
  }
}

/** The SQS front has its own answers: an error would end some of its workers. */
const answersWhileDraining = ({ method, url, routeOptions }: FastifyRequest): boolean =>
  url === '/livez' || (method === 'POST' && SQS_ROUTES.includes(routeOptions.url ?? ''));

/** TCP probes start after this time without traffic, and end a dead connection 10 s later. */
const PROBE_AFTER_MS = 10_000;

const serverOptions = (limits: HttpLimits, crossOrigin: CrossOrigin) => ({
  bodyLimit: limits.bodyLimitBytes,
  // Paths contain event types, which may be longer than Fastify's default of 100.
  routerOptions: { maxParamLength: 1024 },
  requestTimeout: limits.requestTimeoutMs,
  keepAliveTimeout: limits.keepAliveTimeoutMs,
  connectionTimeout: limits.stallTimeoutMs,
  maxRequestsPerSocket: 0,
  forceCloseConnections: 'idle' as const,
  return503OnClosing: false,
  logger: false,
  // Millrace has no middleware of Express's kind, so no request needs the hook for it.
  skipMiddie: true,
  genReqId: newRequestId,
  clientErrorHandler: answerClientError,
  frameworkErrors: (error: Error, request: FastifyRequest, reply: FastifyReply) => {
    crossOrigin.setHeaders(request.raw, reply.raw);
    sendProblem(reply, error);
  },
  http: {
    headersTimeout: limits.headersTimeoutMs,
    connectionsCheckingInterval: limits.checkIntervalMs,
    requireHostHeader: false,
    // Detects within 20 s that a waiting client's machine has disappeared.
    keepAlive: true,
    keepAliveInitialDelay: PROBE_AFTER_MS,
  },
});

/**
 * Nest's Fastify adapter with Millrace's limits, body parsers and error responses. ProblemFilter
 * handles the errors of routes.
 */
class MillraceHttpAdapter extends FastifyAdapter {
  private readonly routes = new RouteTable();
  private draining = false;

  constructor(limits: HttpLimits, crossOrigin: CrossOrigin) {
    super(serverOptions(limits, crossOrigin));
    const server = this.getInstance<FastifyInstance>();
    server.addHook('onRoute', ({ method, url }) => this.routes.add(method, url));
    server.addHook('onRequest', (request, reply, done) => {
      closeWithConnection(reply.raw);
      const preflight = crossOrigin.setHeaders(request.raw, reply.raw);
      const fault = this.faultOf(request);
      if (preflight) reply.code(204).send();
      else if (fault === undefined) done();
      else sendProblem(this.draining ? reply.header('connection', 'close') : reply, fault);
    });
    useJsonBodies(server);
  }

  /** Rejects new requests on open connections from now on, so that clients use another process. */
  override beforeClose(): void {
    super.beforeClose();
    this.draining = true;
  }

  /** The constructor has already set Millrace's body parsers. */
  override registerParserMiddleware(): void {}

  override setNotFoundHandler(): ReturnType<FastifyAdapter['setNotFoundHandler']> {
    return this.getInstance<FastifyInstance>().setNotFoundHandler((request, reply) =>
      sendProblem(reply, this.notFound(request)),
    ) as never;
  }

  /** Checks a request before its body is read. Synchronous, because it runs for every request. */
  private faultOf(request: FastifyRequest): Error | undefined {
    if (this.draining && !answersWhileDraining(request)) {
      return new ShuttingDown();
    }
    const fault = headerFault(request) ?? urlFault(request.url);
    return fault ?? (request.is404 ? this.notFound(request) : undefined);
  }

  private notFound(request: FastifyRequest): Error {
    if (isPreflight(request.raw)) return new OriginForbidden();
    const path = request.url.split('?', 1)[0] ?? '/';
    return this.routes.mismatch(path) ?? new RouteNotFound();
  }
}

/**
 * Creates the HTTP server for NestFactory.create.
 * @param allowOrigins origins whose pages may use the API
 */
export function httpAdapter(
  limits: Partial<HttpLimits> = {},
  allowOrigins: readonly string[] = [],
): FastifyAdapter {
  return new MillraceHttpAdapter(
    { ...DEFAULT_HTTP_LIMITS, ...limits },
    new CrossOrigin(allowOrigins),
  );
}
