import type { Method, PathOf, RequestOptions, ResponseOf } from '@millrace/client';
import { parseJson } from '../lib/json';
import { stringifySearch } from '../lib/search-params';

/** The routes that a customer may call. */
export type PortalPath<M extends Method> = PathOf<M> & `/v1/portal/${string}`;

const TIMEOUT_MS = 90_000;
const NO_ANSWER = 'The server is not responding. Check your connection, and try again.';

/** A request has failed. The message is for the customer. */
export class RequestFailed extends Error {
  /** @param status 0 if there was no response */
  constructor(
    message: string,
    readonly status: number,
  ) {
    super(message);
  }

  /** Whether the same request may succeed later. */
  get transient(): boolean {
    return this.status === 0 || this.status === 429 || this.status >= 500;
  }
}

/** Whether the server answered with this HTTP status. */
export const hasStatus = (error: unknown, status: number): boolean =>
  error instanceof RequestFailed && error.status === status;

async function exchange(url: string, init: RequestInit): Promise<[status: number, body: unknown]> {
  try {
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const response = await fetch(url, { ...init, signal, credentials: 'omit' });
    const text = await response.text();
    return [response.status, text === '' ? undefined : parseJson(text)];
  } catch {
    // Also the page of a proxy, which is no JSON.
    throw new RequestFailed(NO_ANSWER, 0);
  }
}

/**
 * Makes one request. The client library would add its size, and words that are not for customers.
 * @throws RequestFailed
 */
export async function request<M extends Method, P extends PortalPath<M>>(
  method: M,
  path: P,
  options: RequestOptions<M, P>,
): Promise<ResponseOf<M, P>> {
  const params: Record<string, unknown> = options.params ?? {};
  const filled = path.replaceAll(/\{(\w+)\}/g, (_, name: string) =>
    encodeURIComponent(String(params[name])),
  );
  const body: string | undefined = JSON.stringify(options.body);
  const [status, answer] = await exchange(filled + stringifySearch(options.query ?? {}), {
    method,
    headers: { ...options.headers, ...(body && { 'content-type': 'application/json' }) },
    body,
  });
  if (status < 300) return answer as ResponseOf<M, P>;
  throw new RequestFailed((answer as { detail?: string } | null)?.detail ?? NO_ANSWER, status);
}
