import { PassThrough } from 'node:stream';

import { Quota } from '#lib/quota/quota.js';
import { UnverifiedBodies } from './unverified-bodies.js';

/** An unfinished body has nearly the whole share of the key "a". */
function setUp() {
  const clock = { now: 0, monotonicMs: () => clock.now };
  const memory = new Quota(200_000);
  const bodies = new UnverifiedBodies(memory, clock);
  const send = (key: string, bytes: number) =>
    bodies.read(new PassThrough().end(Buffer.alloc(bytes)), [key]);
  const unfinished = new PassThrough();
  unfinished.write(Buffer.alloc(110_000));
  return { clock, memory, send, unfinished, slow: bodies.read(unfinished, ['a']) };
}

describe('an unverified body', () => {
  it('loses its memory to a new one only when it has become slow', async () => {
    const { clock, memory, send, slow } = setUp();
    expect(await send('a', 30_000)).toBe('not-admitted');
    expect(await send('a', 16_000)).toHaveLength(16_000);
    clock.now = 1_000;
    expect(await send('a', 30_000)).toHaveLength(30_000);
    expect([await slow, memory.used]).toEqual(['aborted', 0]);
  });

  it('leaves memory to other keys, and loses none to them', async () => {
    const { clock, send, unfinished, slow } = setUp();
    expect(await send('b', 30_000)).toHaveLength(30_000);
    clock.now = 1_000;
    expect(await send('b', 100_000)).toBe('not-admitted');
    unfinished.end();
    expect(await slow).toHaveLength(110_000);
  });
});
