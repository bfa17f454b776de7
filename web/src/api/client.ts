import { Millrace, MillraceError } from '@millrace/client';
import type { components, Method, PathOf, RequestOptions, ResponseOf } from '@millrace/client';
import { parseJson } from '../lib/json';

export { MillraceError, type RequestOptions, type ResponseOf };

/** The named types of the OpenAPI document. */
export type Schemas = components['schemas'];

let unauthorized: (() => void) | undefined;

/** Sets the reaction to a 401, which means that the session has ended. */
export function onUnauthorized(react: () => void): void {
  unauthorized = react;
}

async function send(url: string, init: RequestInit): Promise<Response> {
  const response = await fetch(url, init);
  if (response.status === 401) unauthorized?.();
  return Object.assign(response, { json: async () => parseJson(await response.text()) });
}

const millrace = new Millrace({ url: location.origin, fetch: send });

/**
 * Makes one request with the session's cookie. Long numbers in payloads keep their digits.
 * @throws MillraceError, or the signal's reason
 */
export function api<M extends Method, P extends PathOf<M>>(
  method: M,
  path: P,
  options: RequestOptions<M, P> = {},
): Promise<ResponseOf<M, P>> {
  return millrace.request<M, P>(method, path, { ...options, retry: false });
}

/**
 * The `queryFn` of a GET, which ends when its query is cancelled. If another option of the query
 * is a function of its data, call `api` instead: TypeScript would infer `unknown`.
 */
export const reading =
  <P extends PathOf<'GET'>>(path: P, options?: RequestOptions<'GET', P>) =>
  ({ signal }: { signal: AbortSignal }) =>
    api<'GET', P>('GET', path, { ...options, signal });

/** The body of a response, with the tag for `If-Match`. */
export type Tagged<Body> = { body: Body; etag: string };

/** Like a GET with `api`, but also returns the tag for `If-Match`. */
export async function getWithETag<P extends PathOf<'GET'>>(
  path: P,
  options: RequestOptions<'GET', P>,
): Promise<Tagged<ResponseOf<'GET', P>>> {
  let response: Response | undefined;
  const client = new Millrace({
    url: location.origin,
    fetch: async (url, init) => (response = await send(url, init)),
  });
  const body = await client.request<'GET', P>('GET', path, { ...options, retry: false });
  // A proxy that compresses responses marks their tags as weak.
  return { body, etag: response?.headers.get('etag')?.replace(/^W\//, '') ?? '' };
}

/** Whether Millrace answered with this HTTP status. */
export const hasStatus = (error: unknown, status: number): boolean =>
  error instanceof MillraceError && error.status === status;

/**
 * A PUT would change what exists, so a form for something new reads its address first.
 * @param what "The topic orders"
 * @throws Error if `read` finds it
 */
export async function requireNew(what: string, read: Promise<unknown>): Promise<void> {
  try {
    await read;
  } catch (error) {
    if (hasStatus(error, 404)) return;
    throw error;
  }
  throw new Error(`${what} already exists.`);
}

/** Whether Millrace has refused a change, and `force` would confirm it. */
export const needsForce = (error: unknown): boolean =>
  error instanceof MillraceError &&
  ['TOPICS.HAS_DEPENDENTS', 'SUBSCRIPTIONS.EVENTS_UNWRITTEN'].includes(error.code);
