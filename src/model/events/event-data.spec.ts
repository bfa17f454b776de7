import { EventData } from './event-data.js';

const MIB = 1024 * 1024;

describe('data with a JSON content type', () => {
  it.each([
    ['the largest request body', 16 * MIB, 'json'],
    ['a byte more', 16 * MIB + 1, 'bytes'],
  ])('is parsed up to a limit: %s', (_, size, kind) => {
    const json = Buffer.alloc(size, ' ');
    json.write('{}');
    expect(EventData.received(json, 'application/json').kind).toBe(kind);
  });
});
