import type { IncomingMessage, ServerResponse } from 'node:http';

const ALLOWED_METHODS = 'GET, POST, PUT, PATCH, DELETE';
const EXPOSED_HEADERS = 'ETag, Location, Retry-After';
/** How long a browser may cache the response to a preflight. */
const MAX_AGE_SECONDS = '600';

/** Whether a browser asks for permission to send a request. */
export const isPreflight = ({ method, headers }: IncomingMessage): boolean =>
  method === 'OPTIONS' && headers['access-control-request-method'] !== undefined;

/**
 * Allows pages of other origins to use the API (CORS,
 * https://fetch.spec.whatwg.org/#http-cors-protocol). Sets the headers on Node's response, so that
 * streams and Fastify's early errors have them too. Cookies are not allowed, so these pages cannot use a
 * session: they authenticate with a key or token.
 */
export class CrossOrigin {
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
