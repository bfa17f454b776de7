import type { FastifyInstance, RouteHandlerMethod } from 'fastify';

import type { CallEnd, CallTracer } from '#lib/tracing/call-tracer.js';

/**
 * Routes outside the API have no caller. Those that move events are hot or wait long, and the
 * events have spans of their own.
 */
const UNTRACED = /^(?!\/v1\/)|^\/v1\/(?:queues|streams)\/|\/events$/;

const textOf = (header: unknown): string | undefined =>
  typeof header === 'string' ? header : undefined;

/** By the conventions, only a 5xx is a server's error. */
const endOf = (status: number): CallEnd => ({
  errorCode: status >= 500 ? String(status) : undefined,
  attributes: { 'http.response.status_code': status },
});

/** Spans name the route's pattern, because a URL may hold a token. */
function traced(route: string, handler: RouteHandlerMethod, calls: CallTracer): RouteHandlerMethod {
  return function (request, reply) {
    const { method, headers } = request;
    const { traceparent, tracestate } = headers;
    const parent = { traceparent: textOf(traceparent), tracestate: textOf(tracestate) };
    if (!calls.samples(parent)) return handler.call(this, request, reply);
    const attributes = { 'http.request.method': method, 'http.route': route };
    return calls.serve(
      { name: `${method} ${route}`, parent, attributes, isOwn: false },
      async () => handler.call(this, request, reply),
      () => endOf(reply.statusCode),
    );
  };
}

/** Gives the routes of management a span. Call it before the server has routes. */
export function traceRoutes(server: FastifyInstance, calls: CallTracer): void {
  server.addHook('onRoute', (route) => {
    if (!UNTRACED.test(route.url)) route.handler = traced(route.url, route.handler, calls);
  });
}
