import { Millrace } from '../index.js';

const event = (offset: number) => `{"cursor":"after-${offset}","offset":${offset}}\n`;
const COMPLETE = '{"cursor":"last","control":"end","reason":"complete"}\n';

/** Tails a server that sends one text per connection, and then closes it. */
async function tailOf(...texts: string[]) {
  const cursors: (string | null)[] = [];
  const fetch = async (_: string, init: RequestInit) => {
    cursors.push(new Headers(init.headers).get('last-event-id'));
    return new Response(texts.shift(), { headers: { 'content-type': 'application/x-ndjson' } });
  };
  const offsets: number[] = [];
  for await (const { offset } of new Millrace({ fetch, onRetry() {} }).tail('t'))
    offsets.push(offset);
  return { offsets, cursors };
}

describe('tail', () => {
  it('resumes after the last whole line of a connection that broke', async () => {
    const broken = event(0) + event(1) + event(2).slice(0, -1);
    expect(await tailOf(broken, event(2) + COMPLETE)).toEqual({
      offsets: [0, 1, 2],
      cursors: [null, 'after-1'],
    });
  });

  it('yields events in a sandbox that has its own Uint8Array', async () => {
    const own = Uint8Array;
    Object.assign(globalThis, { Uint8Array: class extends own {} });
    try {
      expect((await tailOf(event(0) + COMPLETE)).offsets).toEqual([0]);
    } finally {
      Object.assign(globalThis, { Uint8Array: own });
    }
  });
});
