import { headOf, RequestHeaderInvalid } from './pooled-connection.js';

const headWith = (...headers: string[]): string =>
  headOf({ path: '/a?b', headers, body: Buffer.from('ä') }, 'hooks.test:8', false);

describe('the head of a request', () => {
  it('has the host, the headers and the length of the body', () => {
    expect(headWith('X-A', 'b c', 'hostess', '')).toBe(
      'POST /a?b HTTP/1.1\r\nhost: hooks.test:8\r\nconnection: keep-alive\r\n' +
        'X-A: b c\r\nhostess: \r\ncontent-length: 2\r\n\r\n',
    );
  });

  it.each([
    ['x-a', 'b\r\nx-c: d'],
    ['x-a', 'b\n'],
    ['x-a', '\0'],
    // Its latin1 byte is a line feed.
    ['x-a', '\u010a'],
    ['x-a: b\r\nx-c', 'd'],
    ['', 'a'],
    ['Host', 'internal'],
    ['content-length', '0'],
    ['Transfer-Encoding', 'chunked'],
  ])('cannot be forged by the header %j: %j', (name, value) => {
    expect(() => headWith(name, value)).toThrow(RequestHeaderInvalid);
  });
});
