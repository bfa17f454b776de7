import type { Target } from './load.js';

/**
 * Sends a REST request with the admin key, and returns the response's body.
 * @throws Error if the status is not 2xx, or there is no response
 */
export async function call<Body = unknown>(
  target: Target,
  method: string,
  path: string,
  json?: unknown,
): Promise<Body> {
  const answer = await fetch(target.url + path, {
    method,
    headers: {
      authorization: `Bearer ${target.adminKey}`,
      ...(json === undefined ? {} : { 'content-type': 'application/json' }),
    },
    body: json === undefined ? undefined : JSON.stringify(json),
    signal: AbortSignal.timeout(60_000),
  });
  const text = await answer.text();
  if (!answer.ok) throw new Error(`${path} answered ${answer.status}: ${text}`);
  return (text === '' ? undefined : JSON.parse(text)) as Body;
}
