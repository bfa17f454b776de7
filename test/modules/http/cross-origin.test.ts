import { startEdgeApp, type EdgeApp } from './support/edge-app.js';

const SHOP = 'https://shop.example';

describe('a page of another origin', () => {
  let edge: EdgeApp;
  beforeAll(async () => {
    edge = await startEdgeApp({ bodyLimitBytes: 100 }, [SHOP, 'http://localhost:5173']);
  });
  afterAll(() => edge.app.close());

  const ask = (path: string, request: RequestInit) => fetch(edge.url + path, request);

  it.each<[what: string, path: string, status: number, request: RequestInit]>([
    ['a response', '/v1/things', 200, {}],
    ['a response outside Nest', '/v1/raw', 200, { method: 'POST', body: 'any' }],
    ['the error for invalid input', '/v1/things?limt=3', 400, {}],
    ['an unknown path', '/v1/nothing', 404, {}],
    ['a wrong method', '/v1/things', 405, { method: 'DELETE' }],
    ['a URL that the router rejects', '/v1/%zz', 400, {}],
    ['a URL that Millrace rejects', '/v1/things?a=%ff', 400, {}],
    ['a body that is too large', '/v1/things', 413, { method: 'POST', body: 'x'.repeat(200) }],
    ['a failure', '/v1/things/broken', 500, {}],
  ])('may read %s', async (_, path, status, request) => {
    const headers = { 'content-type': 'application/json', origin: SHOP };
    const answer = await ask(path, { ...request, headers });
    expect(answer.status).toBe(status);
    expect(answer.headers.get('access-control-allow-origin')).toBe(SHOP);
    expect(answer.headers.get('access-control-expose-headers')).toContain('Retry-After');
    expect(answer.headers.get('access-control-allow-credentials')).toBeNull();
    expect(answer.headers.get('vary')).toBe('Origin');
  });

  it.each([undefined, 'https://evil.example', 'https://shop.example.evil.example', 'null'])(
    'may not read responses if it is %s',
    async (origin) => {
      const answer = await ask('/v1/things', { headers: origin === undefined ? {} : { origin } });
      expect(answer.headers.get('access-control-allow-origin')).toBeNull();
      expect(answer.headers.get('vary')).toBe('Origin');
    },
  );

  const preflight = (path: string, origin: string) =>
    ask(path, {
      method: 'OPTIONS',
      headers: {
        origin,
        'access-control-request-method': 'PUT',
        'access-control-request-headers': 'authorization,ce-type',
      },
    });

  it.each(['/v1/things', '/v1/raw'])('may send a preflight without a key to %s', async (path) => {
    const answer = await preflight(path, SHOP);
    expect(answer.status).toBe(204);
    expect(answer.headers.get('access-control-allow-origin')).toBe(SHOP);
    expect(answer.headers.get('access-control-allow-methods')).toContain('PUT');
    expect(answer.headers.get('access-control-allow-headers')).toBe('authorization,ce-type');
    const refused = await preflight(path, 'https://evil.example');
    expect(refused.status).toBe(403);
    expect(await refused.text()).toContain('MILLRACE_HTTP_ALLOW_ORIGINS');
  });
});
