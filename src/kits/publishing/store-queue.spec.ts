import { jest } from '@jest/globals';
import { setImmediate as endOfTurn } from 'node:timers/promises';

import { LogUnavailable } from '#kafka/client/log.errors.js';
import type { StoredEntry } from '#kafka/contracts/ingest.contracts.js';
import {
  ContractViolated,
  RemoteError,
  RequestTimedOut,
} from '#kafka/transport/transport.errors.js';
import type { PlainEvent } from '#model/events/cloud-event.js';
import { EventData } from '#model/events/event-data.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
import { attachedEventOf } from './attached-events.js';
import { isFinal } from './is-final.js';
import { StoreQueue } from './store-queue.js';

const STORED = { partition: 0, offset: 0 };
const unavailable = new LogUnavailable('Kafka does not respond.');

interface Request {
  readonly ids: readonly string[];
  readonly reply: (outcomes: readonly (StoredEntry | Error)[]) => void;
  readonly fail: (error: Error) => void;
}

/** A queue whose requests the test answers. */
class TestQueue {
  readonly outcomes: Record<string, unknown> = {};
  isIdle = false;
  private readonly requests: Request[] = [];
  private readonly queue = new StoreQueue(
    (calls) =>
      new Promise((reply, fail) => {
        this.requests.push({ ids: calls.map(({ event }) => event.id), reply, fail });
      }),
    () => (this.isIdle = true),
  );

  add(id: string, more: Partial<PlainEvent> = {}, isRateTaken = false): void {
    const event: PlainEvent = {
      specversion: '1.0',
      id,
      source: '/',
      type: 't',
      extensions: {},
      ...more,
    };
    this.queue.add({
      event,
      entry: {
        principal: { keyUid: 'admin', tenant: null },
        event: attachedEventOf(event),
        deduplication: { key: id, windowSeconds: 60 },
      },
      isRateTaken,
      madeAt: performance.now(),
      resolve: () => (this.outcomes[id] = 'stored'),
      reject: (error) => (this.outcomes[id] = (error as { code: string }).code),
    });
  }

  /** The request that the queue has begun since the last call, if any. */
  async next(): Promise<Request | undefined> {
    await endOfTurn();
    await endOfTurn();
    if (this.requests.length > 1) throw new Error('Two requests are on their way.');
    return this.requests.shift();
  }
}

describe('calls that wait for ingest', () => {
  let queue: TestQueue;
  let now: number;

  beforeEach(() => {
    now = 0;
    jest.spyOn(performance, 'now').mockImplementation(() => now);
    queue = new TestQueue();
  });

  afterEach(() => jest.restoreAllMocks());

  it('share the next request while one is on its way', async () => {
    queue.add('a');
    const first = await queue.next();
    queue.add('b');
    queue.add('c');
    expect(await queue.next()).toBeUndefined();
    first!.reply([STORED]);
    const second = await queue.next();
    expect([first!.ids, second!.ids, queue.isIdle]).toEqual([['a'], ['b', 'c'], false]);
    second!.reply([STORED, STORED]);
    await queue.next();
    expect(queue.isIdle).toBe(true);
  });

  it('fill requests up to a number and a size, and a large event goes alone', async () => {
    for (let index = 0; index < 1_001; index += 1) queue.add(String(index));
    queue.add('large', { data: EventData.received(Buffer.alloc(300_000)) });
    queue.add('long-name', { extensions: { ['x'.repeat(300_000)]: 1 } });
    queue.add('last');
    const sizes = [];
    for (let request = await queue.next(); request; request = await queue.next()) {
      sizes.push(request.ids.length);
      request.reply(request.ids.map(() => STORED));
    }
    expect(sizes).toEqual([1_000, 1, 1, 1, 1]);
  });

  it.each<[string, (request: Request) => void]>([
    ['its entry fails', ({ reply }) => reply([unavailable])],
    ['its request fails', ({ fail }) => fail(unavailable)],
  ])('do not overtake a call of their key and tenant if %s', async (_, end) => {
    queue.add('first', { partitionkey: 'k' });
    const request = await queue.next();
    queue.add('same', { partitionkey: 'k' });
    queue.add('other-key', { partitionkey: 'l' });
    queue.add('other-tenant', { partitionkey: 'k', tenant: 'acme' });
    queue.add('no-key');
    end(request!);
    expect((await queue.next())!.ids).toEqual(['other-key', 'other-tenant', 'no-key']);
    expect(queue.outcomes).toEqual({ first: 'LOG.UNAVAILABLE', same: 'LOG.UNAVAILABLE' });
  });

  it('go on behind a call over the rate only if the rate has admitted their batch', async () => {
    queue.add('first', { partitionkey: 'k' });
    const request = await queue.next();
    queue.add('single', { partitionkey: 'k' });
    queue.add('of-batch', { partitionkey: 'k' }, true);
    const code = 'INGEST.TENANT_RATE_EXCEEDED';
    request!.reply([new RemoteError({ code, kind: 'overloaded', message: '', details: {} })]);
    expect((await queue.next())?.ids).toEqual(['of-batch']);
  });

  it('go on behind a call that can never succeed', async () => {
    queue.add('first', { partitionkey: 'k' });
    const request = await queue.next();
    queue.add('same', { partitionkey: 'k' });
    request!.reply([new TopicNotFound('orders')]);
    expect((await queue.next())!.ids).toEqual(['same']);
  });

  it('are not sent after a long wait, nor are later ones of their key', async () => {
    queue.add('slow');
    const request = await queue.next();
    queue.add('old', { partitionkey: 'k' });
    now = 60_000;
    queue.add('same', { partitionkey: 'k' });
    queue.add('new');
    request!.reply([STORED]);
    expect((await queue.next())!.ids).toEqual(['new']);
    const timedOut = 'TRANSPORT.REQUEST_TIMED_OUT';
    expect(queue.outcomes).toEqual({ slow: 'stored', old: timedOut, same: timedOut });
  });

  it('are worth repeating after any failure of the transport', () => {
    const errors = [new RequestTimedOut('a', 1), new ContractViolated('a'), new Error('a')];
    expect(errors.filter(isFinal)).toEqual([]);
  });
});
