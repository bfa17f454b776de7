/** An error response of Millrace. */
export const problem = (status: number, code: string, more = {}, headers = {}): Response =>
  Response.json({ code, detail: code, ...more }, { status, headers });

/** A request that gets no response until it is aborted. */
export const hang = ({ signal }: RequestInit): Promise<never> =>
  new Promise((_, reject) => signal!.addEventListener('abort', () => reject(signal!.reason)));

/** A connection that nobody accepts. */
export const refuse = (): Promise<never> =>
  Promise.reject(new TypeError('fetch failed', { cause: { code: 'ECONNREFUSED' } }));

/** A stream that sends the text byte by byte, and then stays silent. */
export function ndjson(text: string, { signal }: RequestInit): Response {
  const body = new ReadableStream({
    start(stream) {
      for (const byte of Buffer.from(text)) stream.enqueue(Uint8Array.of(byte));
      signal!.addEventListener('abort', () => stream.error(signal!.reason));
    },
  });
  return new Response(body, { headers: { 'content-type': 'application/x-ndjson' } });
}
