import { jest } from '@jest/globals';

import { BoundedScan } from '#kafka/client/bounded-scan.js';
import { NewestRecordSearch } from '#kafka/client/newest-record-search.js';
import { actionRecorded } from '#kafka/contracts/audit.contracts.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { TransportRegistry } from '#kafka/transport/transport-registry.js';
import { ReadTokens } from '#kits/auth/read-tokens.js';
import { IngestClient } from '#kits/publishing/ingest-client.js';
import { StatusWaiter } from '#kits/status-waits/status-waiter.js';
import { InspectSubscriptions } from '#kits/subscriptions/use-cases/inspect-subscriptions.js';
import type { JobView } from '#modules/queues/domain/job-view.js';
import { LocalOwner } from '#modules/queues/leasing/owners/local-owner.js';
import { ResultStore } from '#modules/queues/persistence/result.store.js';
import { FindJob } from '#modules/queues/use-cases/find-job.js';
import { eventually } from '../../support/eventually.js';
import { testBed, type TestBed } from '../../support/module-app.js';
import { openTransaction } from '../../support/open-transaction.js';
import { QueuesApp, type Queue } from './queues-app.js';

const NOT_FOUND = { code: 'JOBS.NOT_FOUND' };
const UNFINISHED = 'QUEUES.SEARCH_UNFINISHED';

let bed: TestBed;
let owner: QueuesApp;
let other: QueuesApp;
let queue: Queue;

const know = (state: Queue) => (queue = other.know(owner.know(state)));
const publish: (ids: Iterable<string>, more?: object) => Promise<void> = (ids, more) =>
  owner.publish(queue, ids, { source: `/topics/${queue.topic}`, ...more });
const get = async (path: string, key?: string | null) =>
  (
    await other.client.call<JobView & { code?: string }>(
      'GET',
      `/v1/queues/${queue.id}/jobs/${path}`,
      { key },
    )
  ).body;
const tokenFor = async (id: string, key?: string) =>
  (await other.ask<{ token: string }>(queue, `jobs/${id}/tokens`, {}, key)).body.token;

/** Makes a change after both processes have read for a wait. Without the slow check, it needs a hint. */
async function during(change: () => unknown, path: string, key?: null) {
  jest.spyOn(StatusWaiter.prototype as unknown as { check(): void }, 'check').mockReturnValue();
  const reads = jest.spyOn(InspectSubscriptions.prototype, 'statusesAt').mockClear();
  const response = get(`${path}&waitSeconds=30`, key);
  await eventually(() => reads.mock.calls.length > 2, Boolean);
  await Promise.all(reads.mock.results.map(({ value }) => value));
  await change();
  return response;
}

/** Replaces the time limit of each search. */
function limitSearches(timeUp: () => AbortSignal): void {
  const { run } = NewestRecordSearch.prototype;
  jest.spyOn(NewestRecordSearch.prototype, 'run').mockImplementation(function (
    this: NewestRecordSearch,
    _,
    earlier,
  ) {
    return run.call(this, timeUp(), earlier);
  });
}

/** Lists the records that searches read from now on. The scans of health checks have no `step`. */
function searchedRecords(onRead?: (count: number) => unknown): string[] {
  const { take } = BoundedScan.prototype;
  const read: string[] = [];
  jest.spyOn(BoundedScan.prototype, 'take').mockImplementation(function (this: BoundedScan) {
    if ('step' in this['range']) {
      read.push(`${this.partition}/${this.position}`);
      onRead?.(read.length);
    }
    take.call(this);
  });
  return read;
}

beforeAll(async () => {
  bed = await testBed();
  owner = await QueuesApp.start(bed);
  queue = await owner.createQueue((await owner.createUnregisteredTopic({ partitions: 3 })).name);
  await eventually(() => owner.owns(queue), Boolean);
  other = await QueuesApp.start(bed);
  other.know(queue);
  await eventually(() => other.owns(queue), Boolean);
});
beforeEach(async () => void know(await owner.createQueue(queue.topic, { resultSeconds: 60 })));
afterEach(() => void jest.restoreAllMocks());
afterAll(async () => {
  await Promise.all([owner.stop(), other.stop()]);
  await bed.database.drop();
});

describe('a job, in a queue with two owners', () => {
  it('is there at once after publishing, and follows the message to its end', async () => {
    expect(await get('a%2F1')).toMatchObject(NOT_FOUND);
    await publish(['a/1']);
    expect(await get('a%2F1')).toMatchObject({ state: 'waiting' });
    const read = searchedRecords();
    const leased = await owner.receive(queue, 1);
    const report = (progress: number) => owner.settle(queue, 'extend', leased, { progress });
    await report(0);
    const { version, progress } = await get('a%2F1');
    const notes = jest.spyOn(StatusWaiter.prototype, 'receive');
    const next = await during(() => report(50), `a%2F1?after=${version}`);
    expect([progress, next.progress, next.state]).toEqual([0, 50, 'running']);
    const end = await during(() => owner.settle(queue, 'ack', leased, { result: 7 }), 'a%2F1?');
    expect(end).toMatchObject({ state: 'completed', result: 7 });
    expect(read).toEqual([]);
    const noted = notes.mock.calls.flatMap(([{ items }]) => items.map(({ json }) => json)).join();
    expect(noted).toMatch(/"progress":50.*"result":7/);
  });

  it('is delayed or running at once, and keeps the times of an ack without a value', async () => {
    for (const id of 'uvwx') {
      await publish([`later-${id}`], {
        partitionkey: `later-${id}`,
        extensions: { delayseconds: 600 },
      });
      expect(await get(`later-${id}`)).toMatchObject({ state: 'delayed', attempts: 0 });
      await publish(id, { partitionkey: id, tenant: 'acme' });
      const leased = await owner.receive(queue, 1);
      const read = () => get(leased[0]!.messageId);
      const { state, attempts, startedAt } = await read();
      expect([state, attempts, startedAt]).toEqual(['running', 1, expect.any(String)]);
      await owner.settle(queue, 'ack', leased);
      expect(await read()).toMatchObject({
        attempts,
        startedAt,
        finishedAt: expect.any(String),
        resultKept: true,
      });
    }
    const usage = await owner.app.get(ResultStore, { strict: false }).usage();
    expect(usage).toContainEqual({ tenant: 'acme', queueUid: null, bytes: 1_000 });
  });

  it('waits again after its backoff, and has the start of its newest attempt', async () => {
    await publish('r');
    const first = await owner.receive(queue, 1);
    const before = await get('r');
    await owner.settle(queue, 'nack', first, { delaySeconds: 0 });
    expect(await get('r')).toMatchObject({ state: 'waiting', attempts: 1 });
    const second = await owner.receive(queue, 1);
    const { state, attempts, startedAt } = await get('r');
    expect([state, attempts, startedAt! > before.startedAt!]).toEqual(['running', 2, true]);
    await owner.settle(queue, 'ack', second);
    expect(await get('r')).toMatchObject({ state: 'completed', attempts, startedAt });
  });

  it('has its stored state while its owner does not answer', async () => {
    await publish('s');
    jest.spyOn(LocalOwner.prototype, 'locate').mockReturnValue(new Promise(() => undefined));
    expect(await get('s')).toMatchObject({ state: 'waiting' });
  });

  it('is not captured by a publisher who uses its message id', async () => {
    await publish('t');
    const { id } = await get('t');
    await publish([id]);
    expect(await get(id)).toMatchObject({ id, eventId: 't' });
  });

  it('keeps the last error of a moved dead letter, until its tenant goes', async () => {
    jest.spyOn(IngestClient.prototype, 'publish').mockResolvedValue({} as never);
    for (const app of [owner, other]) app.apply(topicsState, 'uid', { name: 'failed' } as never);
    know(await owner.createQueue(queue.topic, { deadLetterTopic: 'failed' }));
    await publish('z', { tenant: 'acme' });
    await owner.settle(queue, 'reject', await owner.receive(queue, 1), { reason: 'It is bad.' });
    const read = () => get('z?tenant=acme');
    const { error, result } = await eventually(read, ({ reason }) => reason === 'removed');
    expect([error?.message, result]).toEqual(['It is bad.', undefined]);
    await owner.app.get(ResultStore, { strict: false }).removeOfTenant('acme');
    expect(await read()).toHaveProperty('error', null);
  });

  it('tells sources and tenants apart, and takes the newest copy of any partition', async () => {
    const offsetOf = async (path: string) => (await get(path)).offset;
    for (const more of [{}, { source: 'shop' }, { tenant: 'acme' }]) await publish('b', more);
    const { offset, partition } = await get('b');
    expect(await offsetOf('b?source=shop')).toBe(offset + 1);
    expect(await offsetOf('b?tenant=acme')).toBe(offset + 2);
    expect(await offsetOf(`b?partition=${partition}&offset=${offset + 2}`)).toBe(offset + 2);
    for (const wrong of [`${offset}&tenant=acme`, offset + 3])
      expect(await get(`b?partition=${partition}&offset=${wrong}`)).toMatchObject(NOT_FOUND);
    await owner.receive(queue, 3);
    for (const partitionkey of 'wxyz') {
      await publish('b', { partitionkey });
      const [copy] = await owner.receive(queue, 1);
      expect(await get('b')).toMatchObject({ partition: copy!.partition, offset: copy!.offset });
    }
  });

  it("is that of a reminder's newest firing, by the id that it was scheduled with", async () => {
    await publish(['cart~1', 'cart~2'], { extensions: { scheduledid: 'cart' } });
    await publish(['cart~3']);
    const { partition, offset } = await get('cart~2');
    for (const path of ['cart', `cart?partition=${partition}&offset=${offset}`])
      expect(await get(path)).toMatchObject({ state: 'waiting', offset });
  });

  it("hides events that the queue's tenant or filter excludes", async () => {
    await publish('c', { tenant: 'rival' });
    await publish('d', { tenant: 'acme', type: 'other' });
    await publish('e', { tenant: 'acme' });
    const { id, partition, offset } = await get('c?tenant=rival');
    const filters = [{ number: 1, from: {}, filter: { exact: { type: 'test' } } }];
    know({ ...queue, tenant: 'acme', filters });
    const { key } = other.createKey({ scopes: ['consume'], tenant: 'acme', topics: [queue.topic] });
    expect(await get('e', key)).toMatchObject({ state: 'waiting' });
    for (const path of [
      id,
      `${id}?partition=${partition}&offset=${offset}`,
      'c',
      'd',
      `c?partition=${partition}&offset=${offset}`,
    ])
      expect(await get(path, key)).toMatchObject(NOT_FOUND);
    expect(await get('c?tenant=rival')).toMatchObject(NOT_FOUND);
  });

  it('continues a long search in the next request, and reads no event twice', async () => {
    await publish(Array.from({ length: 5_000 }, (_, index) => `n${index}`));
    let limit: AbortController;
    limitSearches(() => (limit = new AbortController()).signal);
    const read = searchedRecords((count) => count % 2_000 === 0 && limit.abort());
    const responses = [await get('n0'), await get('n0'), await get('n0')];
    expect(responses.map(({ code, state }) => code ?? state)).toEqual([
      UNFINISHED,
      UNFINISHED,
      'waiting',
    ]);
    expect(new Set(read).size).toBe(read.splice(0).length);
    expect(await get('n4999')).toMatchObject({ state: 'waiting' });
    expect(read.length).toBeLessThanOrEqual(3 * 128);
  });

  it("is not missing behind another producer's open transaction", async () => {
    await publish('f');
    const transaction = await openTransaction(queue.topic, (await get('f')).partition);
    await publish('g');
    limitSearches(() => AbortSignal.timeout(200));
    const { code } = await get('g');
    jest.restoreAllMocks();
    await transaction.commit();
    expect([code, (await get('g')).state]).toEqual([UNFINISHED, 'waiting']);
  });

  it('names a transaction that stays open, except to a caller who waits anyway', async () => {
    await publish('x');
    const { partition, offset } = await get('x');
    const transaction = await openTransaction(queue.topic, partition);
    await publish('y');
    limitSearches(() => AbortSignal.timeout(200));
    const codes = [(await get('y')).code];
    for (const { app } of [owner, other]) {
      const transactions = app.get(FindJob, { strict: false })['transactions'];
      transactions.set([queue.kafkaTopicId, partition, offset + 1].join(), -Infinity);
    }
    for (const query of ['', `?partition=${partition}&offset=${offset + 2}`, '?waitSeconds=1'])
      codes.push((await get(`y${query}`)).code);
    jest.restoreAllMocks();
    await transaction.commit();
    const open = 'QUEUES.TRANSACTION_OPEN';
    expect(codes).toEqual([UNFINISHED, open, open, UNFINISHED]);
  });
});

describe('the token of a message', () => {
  it('shows no error, no other message and no other route', async () => {
    await publish('hi');
    const query = `?access_token=${await tokenFor('h')}`;
    await owner.settle(queue, 'reject', await owner.receive(queue, 2), { reason: 'secret' });
    const { error, partition, offset } = await get('i');
    expect(error).toEqual({ code: 'QUEUES.REJECTED', message: 'secret' });
    await publish('h');
    expect(await get(`h${query}&tenant=guess`, null)).toEqual({
      state: 'dead',
      reason: null,
      resultKept: false,
      version: expect.any(String),
    });
    expect(await get(`i${query}&partition=${partition}&offset=${offset}`, null)).toMatchObject(
      NOT_FOUND,
    );
    const forged = query.replace(/\d+\.msg_/, `${offset}.msg_`);
    expect((await get(`i${forged}`, null)).code).toBe('AUTH.TOKEN_INVALID');
    expect((await get(`../peek${query}`, null)).code).toBe('AUTH.KEY_MISSING');
    know(await owner.createQueue(queue.topic));
    expect((await get(`h${query}`, null)).code).toBe('SUBSCRIPTIONS.NOT_FOUND');
  });

  it('shows that it was superseded, but nothing of its successor', async () => {
    const debounce = { seconds: 0.3, maxSeconds: 60 };
    know(await owner.createQueue(queue.topic, { debounce, resultSeconds: 60 }));
    await publish('lm');
    const leased = await owner.receive(queue, 1);
    await owner.settle(queue, 'ack', leased, { result: 7 });
    expect((await get('l?waitSeconds=30')).supersededByOffset).toBe(leased[0]!.offset);
    expect(await get(`l?access_token=${await tokenFor('l')}`, null)).toEqual({
      state: 'skipped',
      reason: 'superseded',
      resultKept: false,
      version: expect.any(String),
    });
  });

  it('does not show another event that has taken its offset', async () => {
    await publish('j');
    await publish('j', { tenant: 'rival' });
    const tokens = other.app.get(ReadTokens, { strict: false });
    const { message, ...grant } = (await tokens.verify(await tokenFor('j'))).grant!;
    const token = tokens.issue({ ...grant, message: { ...message!, offset: message!.offset + 1 } });
    expect(await get(`j?access_token=${token}`, null)).toMatchObject(NOT_FOUND);
  });

  it('ends with its key, also during a wait', async () => {
    await publish('k');
    const { key, revoke } = other.createKey({ scopes: ['consume'] });
    const path = `k?access_token=${await tokenFor('k', key)}`;
    expect((await during(revoke, path, null)).code).toBe('AUTH.KEY_INVALID');
    expect((await get(path, null)).code).toBe('AUTH.TOKEN_INVALID');
  });
});

describe('rejecting, through a process that does not own the queue', () => {
  const reject = async (id: string, body = {}, query = '') =>
    (await other.ask(queue, `jobs/${id}/reject${query}`, body)).body;

  it('frees the key of a failing job, which keeps its error, and audits that once', async () => {
    know(await owner.createQueue(queue.topic, { ordering: 'key', retry: { maxAttempts: 1 } }));
    await publish('ab');
    const failure = { reason: 'It is down.', mayBeOutage: true, delaySeconds: 600 };
    await other.settle(queue, 'nack', await other.receive(queue, 1), failure);
    const { state, partition, offset } = await get('a');
    expect(state).toBe('retrying');
    const { unitOfWork } = other.app.get(TransportRegistry, { strict: false }).find('queues')!;
    const written = jest.spyOn(unitOfWork['messages'], 'event');
    const dead = { eventId: 'a', state: 'dead', error: { message: 'It is down.' } };
    expect(await reject('-', {}, `?partition=${partition}&offset=${offset}`)).toMatchObject(dead);
    expect(await reject('a', { reason: 'Again.' })).toMatchObject(dead);
    const entries = written.mock.calls.filter(([contract]) => contract === actionRecorded);
    expect(entries.map((call) => call[2])).toMatchObject([{ action: 'message.rejected' }]);
    expect(await other.poll(queue)).toMatchObject([{ event: { id: 'b' } }]);
  });

  it('takes a reason, and refuses a job that is running or has ended otherwise', async () => {
    await publish('ab');
    const running = await other.receive(queue, 1);
    const error = { code: 'QUEUES.REJECTED', message: 'It is bad.' };
    expect(await reject('b', { reason: error.message })).toMatchObject({ state: 'dead', error });
    expect(await reject('a')).toMatchObject({ code: 'JOBS.RUNNING' });
    expect(await other.settle(queue, 'ack', running)).toEqual(['ok']);
    expect(await reject('a')).toMatchObject({ code: 'JOBS.FINISHED' });
    expect(await reject('-')).toMatchObject({ code: 'JOBS.NOT_FOUND' });
  });
});

describe('cancelling, through a process that does not own the queue', () => {
  const cancel = async (id: string) => (await other.ask(queue, `jobs/${id}/cancel`, {})).body;
  const CANCELLED = { state: 'cancelled' };

  it('ends ready, returned and delayed messages, and a repeat gets the same answer', async () => {
    await publish('abd');
    await publish('c', { extensions: { delayseconds: 600 } });
    await other.settle(queue, 'nack', await other.receive(queue, 1), { delaySeconds: 600 });
    await eventually(
      () => get('c'),
      ({ state }) => state === 'delayed',
    );
    const { unitOfWork } = other.app.get(TransportRegistry, { strict: false }).find('queues')!;
    const written = jest.spyOn(unitOfWork['messages'], 'event');
    for (const id of 'abcabc') {
      expect(await cancel(id)).toMatchObject(CANCELLED);
      expect(await get(id)).toMatchObject(CANCELLED);
    }
    const entries = written.mock.calls.filter(([contract]) => contract === actionRecorded);
    const entry = { action: 'message.cancelled', subject: { id: queue.id } };
    expect(entries.map((call) => call[2])).toMatchObject([entry, entry, entry]);
    expect(await other.poll(queue)).toMatchObject([{ event: { id: 'd' } }]);
    await other.counts(queue, { waiting: 0, delayed: 0, running: 1 });
  });

  it.each(['ack', 'nack', 'reject'])(
    'tells the worker, who keeps the key until its %s',
    async (verb) => {
      know(await owner.createQueue(queue.topic, { ordering: 'key' }));
      await publish('ab');
      const running = await other.receive(queue, 1);
      expect(await cancel('a')).toMatchObject({ state: 'running', reason: 'cancelling' });
      const { body } = await other.ask(queue, 'extend', { receipts: [running[0]!.receipt] });
      expect(body).toEqual({ results: [{ index: 0, ok: true, cancelled: true }] });
      expect(await other.poll(queue)).toEqual([]);
      expect(await other.settle(queue, verb, running)).toEqual(['ok']);
      expect(await get('a')).toMatchObject(CANCELLED);
      expect(await other.poll(queue)).toMatchObject([{ event: { id: 'b' } }]);
    },
  );

  it.each([
    ['ack', 'completed'],
    ['reject', 'dead'],
  ])('is too late after %s', async (verb, state) => {
    await publish('a');
    await other.settle(queue, verb, await other.receive(queue, 1));
    expect(await cancel('a')).toMatchObject({
      status: 409,
      code: 'JOBS.FINISHED',
      state,
    });
    expect(await get('a')).toMatchObject({ state });
  });
});
