import { PassThrough } from 'node:stream';

import { Quota } from '#common/quota/quota.js';
import { UnverifiedBodies } from './unverified-bodies.js';

describe('an unverified body', () => {
  it('loses its memory to a new one only when it has become slow', async () => {
    let now = 0;
    const memory = new Quota(100_000);
    const bodies = new UnverifiedBodies(memory, { monotonicMs: () => now });
    const send = (bytes: number) => bodies.read(new PassThrough().end(Buffer.alloc(bytes)));
    const unfinished = new PassThrough();
    unfinished.write(Buffer.alloc(70_000));
    const slow = bodies.read(unfinished);
    expect(await send(30_000)).toBe('not-admitted');
    expect(await send(16_000)).toHaveLength(16_000);
    now = 1_000;
    expect(await send(30_000)).toHaveLength(30_000);
    expect([await slow, memory.used]).toEqual(['aborted', 0]);
  });
});
