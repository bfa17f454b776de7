import { returnUrl } from './return-url';

const origin = 'https://millrace.example';

describe('the page after signing in', () => {
  it('is the shared one', () => {
    expect(returnUrl('/topics/a.b?key=a%26b', origin)).toBe(
      `${origin}/console/topics/a.b?key=a%26b`,
    );
  });

  it.each([
    undefined,
    'https://other.example',
    '//other.example',
    '/..//other.example',
    '/%2e%2e/v1/keys',
    '\\..\\v1',
  ])('is in the console for %s', (next) => {
    expect(returnUrl(next, origin)).toMatch(/^https:\/\/millrace\.example\/console\//);
  });
});
