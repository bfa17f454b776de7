import * as fc from 'fast-check';
import { ResponseHeadersTooLarge, ResponseMalformed, ResponseParser } from './response-parser.js';

const head = (...lines: readonly string[]): string => [...lines, '', ''].join('\r\n');
const ok = (...headers: readonly string[]): string => head('HTTP/1.1 200 OK', ...headers);
const chunked = ok('Transfer-Encoding: chunked');

/** Parses a text that arrives in parts. */
function parse(text: string, cuts: readonly number[] = []) {
  const statuses: number[] = [];
  let body = '';
  const parser = new ResponseParser({
    onResponseStart: (status) => statuses.push(status),
    onResponseData: (chunk) => (body += chunk.toString('latin1')),
  });
  const ends = [...cuts.map((cut) => cut % text.length).sort((a, b) => a - b), text.length];
  for (const [index, end] of ends.entries())
    parser.read(Buffer.from(text.slice(ends[index - 1] ?? 0, end), 'latin1'));
  const { headers, isComplete, isPersistent, endsWithConnection } = parser;
  return { statuses, headers: { ...headers }, body, isComplete, isPersistent, endsWithConnection };
}

const anyCuts = fc.array(fc.nat(), { maxLength: 20 });
/** With what would mislead a parser that loses its place. */
const anyPart = fc.string({
  unit: fc.constantFrom('a', '0', '\r', '\n', '\r\n', '\xff', '\0', ok()),
  minLength: 1,
});

describe('a response', () => {
  it('is the same wherever the network cuts it, and complete only with its last byte', () => {
    const sent = fc.record({ parts: fc.array(anyPart), hasLength: fc.boolean(), hints: fc.nat(2) });
    fc.assert(
      fc.property(sent, anyCuts, ({ parts, hasLength, hints }, cuts) => {
        const body = parts.join('');
        const chunks = parts.map((part) => `${part.length.toString(16)};a=b\r\n${part}\r\n`);
        const final = hasLength
          ? ok(`Content-Length: ${body.length}`) + body
          : `${chunked}${chunks.join('')}0\r\nX-Sum: 1\r\n\r\n`;
        const text = `\r\n${head('HTTP/1.1 103', 'Link: </a>').repeat(hints)}${final}`;
        expect(parse(text, cuts)).toEqual({
          statuses: [...Array.from({ length: hints }, () => 103), 200],
          headers: hasLength
            ? { 'content-length': String(body.length) }
            : { 'transfer-encoding': 'chunked' },
          body,
          isComplete: true,
          isPersistent: true,
          endsWithConnection: false,
        });
        expect(parse(text.slice(0, -1), cuts).isComplete).toBe(false);
      }),
    );
  });

  it('has its headers by lower-case name, and repeated ones as a list', () => {
    const { headers } = parse(ok('X-A:1', 'x-a: \t2 ', 'X-a: ä', 'Constructor:', '__proto__: p'));
    expect(Object.entries(headers)).toEqual([
      ['x-a', ['1', '2', 'ä']],
      ['constructor', ''],
      ['__proto__', 'p'],
    ]);
  });

  it.each([
    ['no length', ok()],
    ['chunks that are not the last coding', ok('Transfer-Encoding: chunked, gzip')],
  ])('with %s ends with its connection', (_, start) => {
    const expected = { body: '0\r\n\r\n', isComplete: false, endsWithConnection: true };
    expect(parse(`${start}0\r\n\r\n`)).toMatchObject(expected);
  });

  it.each([
    ['HTTP/1.0', false, head('HTTP/1.0 200 OK', 'Content-Length: 0')],
    ['HTTP/1.0 and keep-alive', true, head('HTTP/1.0 204 No', 'Connection: Keep-Alive')],
    ['close among other options', false, ok('Connection: te, Close', 'Content-Length: 0')],
    ['more than its length', false, `${ok('Content-Length: 1')}a${ok('Content-Length: 0')}`],
    ['a 204', true, head('HTTP/1.1 204 No Content')],
    ['a 204 that announces a body', false, head('HTTP/1.1 204 No Content', 'Content-Length: 5')],
    ['a 304 that announces chunks', false, head('HTTP/1.1 304', 'Transfer-Encoding: chunked')],
  ])('with %s is complete, and keeps its connection: %s', (_, isPersistent, text) => {
    expect(parse(text)).toMatchObject({ isComplete: true, isPersistent });
  });

  it.each([
    ['another protocol, before its line ends', 'SSH'],
    ['a status below 100', head('HTTP/1.1 099 Low')],
    ['a status of four digits', head('HTTP/1.1 2000')],
    ['a line without CR', 'HTTP/1.1 200 OK\r\nContent-Length: 0\n'],
    ['a CR inside a line', ok('X-A: b\rContent-Length: 0')],
    ['a folded header', ok('X-A: b', ' c')],
    ['a blank before the colon', ok('Content-Length : 0')],
    ['a length and chunks', ok('Content-Length: 0', 'Transfer-Encoding: chunked')],
    ['two lengths', ok('Content-Length: 1', 'Content-Length: 1')],
    ...['', '-1', '+1', '0x1', '1e1', '1, 1', '9'.repeat(16)].map((length) => [
      `the length "${length}"`,
      ok(`Content-Length: ${length}`),
    ]),
    ...['', '-1', '0x1', 'g', 'f'.repeat(13)].map((size) => [
      `the chunk size "${size}"`,
      `${chunked}${size}\r\n`,
    ]),
    ['a chunk that is longer than its size', `${chunked}1\r\nab\r\n`],
    ['a trailer that is no header', `${chunked}0\r\n${ok()}`],
  ])('with %s is malformed', (_, text) => {
    expect(() => parse(text)).toThrow(ResponseMalformed);
  });

  it.each([
    ['header', `HTTP/1.1 200 OK\r\nX-A: ${'a'.repeat(70_000)}`],
    ['headers', `HTTP/1.1 200 OK\r\n${'a:\r\n'.repeat(20_000)}`],
    ['line breaks', '\r\n'.repeat(40_000)],
    ['chunk size', chunked + '0'.repeat(70_000)],
    ['trailers', `${chunked}0\r\n${'a:\r\n'.repeat(20_000)}`],
  ])('with endless %s is too large', (_, text) => {
    expect(() => parse(text, [30_000, 60_000])).toThrow(ResponseHeadersTooLarge);
  });
});
