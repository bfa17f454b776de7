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

const millrace = new Millrace({
  url: location.origin,
  fetch: async (url, init) => {
    const response = await fetch(url, init);
    if (response.status === 401) unauthorized?.();
    return Object.assign(response, { json: async () => parseJson(await response.text()) });
  },
});

/**
 * Makes one request with the session's cookie. Long numbers in payloads keep their digits.
 * @throws MillraceError, or the signal's reason
 */
export function api<M extends Method, P extends PathOf<M>>(
  method: M,
  path: P,
  options: RequestOptions<M, P> = {},
): Promise<ResponseOf<M, P>> {
  return millrace.request(method, path, { ...options, retry: false });
}

/** Whether Millrace answered with this HTTP status. */
export const hasStatus = (error: unknown, status: number): boolean =>
  error instanceof MillraceError && error.status === status;
