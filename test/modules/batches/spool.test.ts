import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Worker } from 'node:worker_threads';

import type { Spool } from '#modules/batches/domain/ports.js';
import { Encoder, startThread } from '#modules/batches/pipeline/spool/encoder.js';
import { eventually } from '../../support/eventually.js';
import {
  eventOf,
  eventsOf,
  offsetsIn,
  optionsOf,
  upTo,
  useSpools,
} from './support/spool-harness.js';

const harness = useSpools();
const failed = { code: 'BATCHES.SPOOL_FAILED' };

async function draftWith(spool: Spool, count: number, onCrowded = () => {}, maxBytes = Infinity) {
  const draft = spool.open(optionsOf({ limit: { maxBytes, onCrowded } }));
  expect(await draft.append(eventsOf(count))).toBe(count);
  return draft;
}

describe('a full spool', () => {
  it('closes its largest draft, and lets others wait for that space', async () => {
    const spool = harness.spool(20_000);
    const crowded: string[] = [];
    await draftWith(spool, 2, () => crowded.push('small'));
    const large = await draftWith(spool, 40, () => crowded.push('large'));
    const full = spool.usedBytes;
    const waiting = draftWith(spool, 1);
    await eventually(() => crowded.length > 0, Boolean);
    expect([crowded[0], await large.append(eventsOf(1)), spool.usedBytes]).toEqual([
      'large',
      0,
      full,
    ]);
    await large.discard();
    expect(await offsetsIn(await (await waiting).finish())).toEqual([0]);
  });

  it('closes the next draft if the first stays, and ends a wait at the signal', async () => {
    const spool = harness.spool(20_000);
    const stop = new AbortController();
    await draftWith(spool, 2, () => stop.abort(new Error('second')));
    await draftWith(spool, 40);
    await expect(
      spool.open(optionsOf({ signal: stop.signal })).append(eventsOf(1)),
    ).rejects.toThrow('second');
  });

  it('has space for others while the destination of one owner takes no file', async () => {
    const spool = harness.spool(20_000);
    const stuck = await draftWith(spool, 1);
    await eventually(
      () => stuck.append(eventsOf(1)),
      (taken) => taken === 0,
    );
    expect(spool.usedBytes).toBeLessThan(16_000);
    expect(await spool.open(optionsOf({ holder: ['other'] })).append(eventsOf(3))).toBe(3);
  });

  it('lets drafts of fixed ranges pass its limit one at a time', async () => {
    const spool = harness.spool(10_000);
    let most = 0;
    const write = async () => {
      const draft = spool.open(optionsOf());
      for (const event of eventsOf(30)) {
        await draft.append([event]);
        most = Math.max(most, spool.usedBytes);
      }
      expect(await offsetsIn(await draft.finish())).toEqual(upTo(30));
      await draft.discard();
    };
    await Promise.all(upTo(5).map(write));
    expect(most).toBeLessThan(40_000);
    expect([spool.usedBytes, await harness.files()]).toEqual([0, []]);
  });
});

describe("the spool's directory", () => {
  it('holds a large draft in encoded form', async () => {
    const spool = harness.spool();
    const draft = spool.open(optionsOf());
    const value = Buffer.alloc(500_000, 'a');
    await draft.append(upTo(10).map((offset) => eventOf({ offset, value })));
    expect(spool.usedBytes).toBeLessThan(1_000_000);
    expect(await offsetsIn(await draft.finish())).toEqual(upTo(10));
  });

  it('loses the drafts of dead processes at a start, and no others', async () => {
    await draftWith(harness.spool(), 1);
    const living = await harness.files();
    await mkdir(join(harness.root, '1/drafts'), { recursive: true });
    await writeFile(join(harness.root, '1/drafts/left'), 'x');
    const second = harness.spool();
    await second.onModuleInit();
    expect(await harness.files()).toEqual(living);
    await draftWith(second, 1);
    await second.onApplicationShutdown();
    expect(await harness.files()).toEqual(living);
  });

  it.each([
    ['blocks', 0],
    ['rows', 1],
  ])('never yields a file that has lost its %s', async (_, index) => {
    const draft = await draftWith(harness.spool(), 40, undefined, 30_000);
    await draft.append(eventsOf(1));
    await rm((await harness.files())[index]!);
    await draft.append(eventsOf(1));
    await expect(draft.finish()).rejects.toMatchObject(failed);
  });

  it('fails drafts only while it cannot be written', async () => {
    await writeFile(join(harness.root, '0'), '');
    const spool = harness.spool();
    await spool.onModuleInit();
    const draft = spool.open(optionsOf());
    await expect(draft.append(eventsOf(1))).rejects.toMatchObject(failed);
    await rm(join(harness.root, '0'));
    await expect(draft.finish()).rejects.toMatchObject(failed);
    await draftWith(spool, 1);
  });
});

describe("the encoder's thread", () => {
  it('starts when needed, is replaced after a crash, and ends when idle', async () => {
    const threads: Worker[] = [];
    const crashes: unknown[] = [];
    const start = (): Worker => {
      const thread = startThread();
      if (threads.push(thread) === 1) void thread.terminate();
      return thread;
    };
    const draft = await draftWith(
      harness.spool(undefined, new Encoder((error) => crashes.push(error), start, 1)),
      3,
    );
    expect(threads).toHaveLength(0);
    await writeFile((await harness.files())[0]!.replace('.rows', ''), 'half a block');
    expect(await offsetsIn(await draft.finish())).toEqual(upTo(3));
    await eventually(() => threads[1]!.threadId === -1, Boolean);
    expect(crashes).toHaveLength(1);
  });
});
