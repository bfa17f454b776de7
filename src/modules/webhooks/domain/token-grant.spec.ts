import { tokenRequestOf } from '#lib/oauth2/client-credentials.js';
import { readTokenResponse } from './token-grant.js';

const client = {
  tokenUrl: 'https://example.com/token',
  clientId: 'id',
  clientSecret: 'hush+hush',
  authentication: 'basic',
  scope: null,
  parameters: {},
  useClientCertificate: false,
} as const;

function read(body: unknown, status = 200, headers = {}) {
  const begin = Buffer.from(typeof body === 'string' ? body : JSON.stringify(body));
  return readTokenResponse({ status, headers, begin }, client, new Date(0));
}

describe('a token response', () => {
  it.each([
    [{ token_type: 'Bearer', expires_in: 60 }, 60],
    [{ token_type: 'bearer', expires_in: '3599' }, 3_599],
    [{}, 300],
    [{ expires_in: 0 }, 300],
    [{ expires_in: { valueOf: 1, toString: 1 } }, 300],
    [{ expires_in: 1e12 }, 86_400],
  ])('with %j lasts %d s', (fields, seconds) => {
    expect(read({ access_token: 'a', ...fields })).toEqual({
      value: 'a',
      lifetimeMs: seconds * 1_000,
    });
  });

  it.each([
    'access_token=hush',
    '{"access_token":"hush',
    'null',
    { token: 'hush' },
    { access_token: 'hush\r\nx-other: header' },
    { access_token: 'hush', token_type: 'DPoP' },
  ])('is refused, and not shown: %j', (body) => {
    const result = read(body);
    expect(result).toMatchObject({ outcome: 'failed', error: { code: 'WEBHOOKS.TOKEN_FAILED' } });
    expect(JSON.stringify(result)).not.toContain('hush');
  });

  it('gives the reason of a refusal without the secret', () => {
    const { authorization } = tokenRequestOf(client).headers;
    const body = { error: 'no', error_description: `hush+hush hush%2Bhush ${authorization}\0` };
    expect(read(body, 401)).toHaveProperty('error', {
      code: 'WEBHOOKS.TOKEN_FAILED',
      message:
        'Millrace got no access token. The token endpoint answered 401 (no: [hidden] [hidden] Basic [hidden]\ufffd).',
    });
  });

  it('can ask for a pause', () => {
    expect(read('', 429, { 'retry-after': '7' })).toMatchObject({
      slowDown: true,
      retryAfterMs: 7_000,
    });
  });
});
