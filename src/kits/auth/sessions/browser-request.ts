import type { IncomingHttpHeaders } from 'node:http';

/** The parts of an HTTP request that identify its sender. */
export interface BrowserRequest {
  readonly method: string;
  readonly headers: IncomingHttpHeaders;
}

/** The value of a cookie; undefined if the request does not have it. */
export const cookieOf = ({ headers }: BrowserRequest, name: string): string | undefined =>
  headers.cookie
    ?.split(/;\s*/)
    .find((pair) => pair.startsWith(`${name}=`))
    ?.slice(name.length + 1);

/** Whether the browser uses TLS. Millrace itself sees plain HTTP, because a proxy ends TLS. */
export const isOverTls = ({ headers }: BrowserRequest): boolean =>
  [headers.origin, headers['x-forwarded-proto']].some((text) => String(text).startsWith('https'));

/** The origin at which the sender has reached Millrace. */
export const originOf = (request: BrowserRequest & { readonly host: string }): string =>
  `${isOverTls(request) ? 'https' : 'http'}://${request.host}`;

/**
 * Whether a page of Millrace's own origin has sent the request. SameSite does not ensure this: other
 * ports and sibling domains are the same site. Reads count too, because some of them take leases.
 */
export function isFromOwnPage({ method, headers }: BrowserRequest): boolean {
  const isRead = method === 'GET' || method === 'HEAD';
  if (!isRead && headers.origin === undefined) return false;
  // The browser's own comparison of the origins is right even if a proxy has changed Host.
  const site = headers['sec-fetch-site'];
  if (site !== undefined) return site === 'same-origin';
  // Browsers send that header only over TLS and to localhost.
  const page = headers.origin ?? headers.referer ?? '';
  return URL.canParse(page) && new URL(page).host === headers.host;
}
