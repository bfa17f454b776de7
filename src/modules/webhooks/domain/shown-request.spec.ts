import { showRequest } from './shown-request.js';

const show = (body: Buffer, headers: string[] = [], hidden: string[] = []) =>
  showRequest('https://example.com/', { headers, body }, hidden);

describe('a request as users see it', () => {
  it('has only the values of headers that are known to be open', () => {
    const names = ['webhook-id', 'ce-type', 'Authorization', 'webhook-signature', 'user-agent'];
    const headers = names.flatMap((name) => [name, 'v']);
    const values = show(Buffer.alloc(0), headers, ['user-agent']).headers.map(({ value }) => value);
    expect(values).toEqual(['v', 'v', '[hidden]', '[hidden]', '[hidden]']);
  });

  it('cuts a long body between two characters', () => {
    expect(show(Buffer.from('€'.repeat(30_000)))).toMatchObject({
      body: '€'.repeat(21_845),
      bodyEncoding: 'utf8',
      bodyBytes: 90_000,
      bodyTruncated: true,
    });
  });

  it('has other bytes than text in base64', () => {
    const shown = { body: '/wA=', bodyEncoding: 'base64', bodyTruncated: false };
    expect(show(Buffer.from([255, 0]))).toMatchObject(shown);
  });
});
