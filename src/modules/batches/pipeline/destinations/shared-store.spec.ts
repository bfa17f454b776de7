import { Quota } from '#lib/quota/quota.js';
import type { Destination } from '../../domain/ports.js';
import { SharedStore } from './shared-store.js';

describe('the requests to a silent store', () => {
  it('wait within its share, while another store gets its turn', async () => {
    const uploads = new Quota(4);
    const answers: (() => void)[] = [];
    const storeOf = (name: string, write: Destination['write']) =>
      new SharedStore({ write } as Destination, uploads, [name]);
    const silent = storeOf('silent', () => new Promise((done) => answers.push(() => done(1))));
    const stop = new AbortController();
    const writes = Array.from({ length: 9 }, () => silent.write('a', null, stop.signal));
    expect(await storeOf('other', async () => 7).write('a', null, stop.signal)).toBe(7);
    expect(answers).toHaveLength(3);
    stop.abort();
    for (const answer of answers) answer();
    const ends = await Promise.allSettled(writes);
    expect(ends.filter(({ status }) => status === 'rejected')).toHaveLength(6);
    expect(uploads.used).toBe(0);
  });
});
