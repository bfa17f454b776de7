import { Readable } from 'node:stream';

import { readBody } from './read-body.js';

describe('reading a body', () => {
  it('keeps no chunk, because tiny ones would take memory that no limit counts', async () => {
    const stream = new Readable({ read: () => undefined });
    const body = readBody(stream, { maxBytes: 100, withinMs: 3_600_000, admits: () => true });
    for (const text of ['a', 'b', 'c', 'defghijkl', 'm']) {
      const chunk = Buffer.from(text);
      stream.emit('data', chunk);
      chunk.fill('?');
    }
    stream.emit('end');
    expect(String(await body)).toBe('abcdefghijklm');
  });
});
