import { jest } from '@jest/globals';
import { PostgresQueryRunner } from 'typeorm/driver/postgres/PostgresQueryRunner.js';

import { DeliverAgain } from '#engine/use-cases/deliver-again.js';
import { newOperationId } from '#kits/subscriptions/domain/operation.js';
import { withSession } from '#lib/database/session.js';
import { EventData } from '#model/events/event-data.js';
import { eventually } from '../../support/eventually.js';
import { testBed, type TestBed } from '../../support/module-app.js';
import { idsOf, QueuesApp, type Queue } from './queues-app.js';

const JOBS = 200;
const IDS = Array.from({ length: JOBS }, (_, at) => `job-${at}`);
const READS_RECORDS = /^SELECT e\.record_key/;

type Page = { data: { eventId: string }[]; nextCursor: string | null };

let bed: TestBed;
let app: QueuesApp;

beforeAll(async () => {
  bed = await testBed();
  app = await QueuesApp.start(bed);
});
afterAll(async () => {
  await app.stop();
  await bed.database.drop();
});
afterEach(() => jest.restoreAllMocks());

const createQueue = async (settings = {}) =>
  app.createQueue((await app.createUnregisteredTopic()).name, settings);

/** @returns a function: how many statements since this call match a pattern */
function countStatements() {
  const query = jest.spyOn(PostgresQueryRunner.prototype, 'query');
  return (pattern: RegExp) => query.mock.calls.filter(([sql]) => pattern.test(sql)).length;
}

async function deadQueue(ids: readonly string[]): Promise<Queue> {
  const queue = await createQueue();
  await app.publish(queue, ids);
  await app.settle(queue, 'reject', await app.receive(queue, ids.length));
  await app.counts(queue, { dead: ids.length });
  return queue;
}

async function retryAll(queue: Queue, count: number): Promise<void> {
  const operation = { subscriptionUid: queue.uid, operationId: newOperationId('queue') };
  await app.app.get(DeliverAgain).retryDeadLetters({ ...operation, ids: null, filter: null });
  await app.counts(queue, { waiting: count });
}

/** Waits until all jobs are delayed, and have left memory. */
async function delayedQueue(): Promise<Queue> {
  const queue = await createQueue({ delaySeconds: 3_600 });
  await app.publish(queue, IDS);
  await eventually(
    async () => {
      await app.poll(queue);
      const sql = `SELECT FROM queues.pending_records WHERE subscription_uid = $1 AND state = 'deferred'`;
      return withSession(bed.database.url, (session) => session.query<unknown[]>(sql, [queue.uid]));
    },
    ({ length }) => length === JOBS,
  );
  return queue;
}

describe('many dead letters', () => {
  it('are listed with one read of their records', async () => {
    const queue = await deadQueue(IDS);
    const statements = countStatements();
    const { body } = await app.ask<Page>(queue, 'jobs?state=dead&limit=500');
    expect(body.data.map(({ eventId }) => eventId)).toEqual(IDS.toReversed());
    expect(statements(READS_RECORDS)).toBe(1);
  });

  it('are retried with one read of their records for each response', async () => {
    const queue = await deadQueue(IDS);
    await retryAll(queue, JOBS);
    const statements = countStatements();
    const received = [];
    let responses = 0;
    while (received.length < JOBS) {
      const messages = await app.poll(queue, { waitSeconds: 20 });
      received.push(...idsOf(messages));
      if (messages.length > 0) responses += 1;
    }
    expect(received).toEqual(IDS);
    expect(statements(READS_RECORDS)).toBe(responses);
  });

  it('stay within the size of a response and of a page if they are large', async () => {
    const ids = IDS.slice(0, 12);
    const queue = await createQueue();
    const large = { data: EventData.json('x'.repeat(700_000)) };
    for (const id of ids) await app.publish(queue, [id], large);
    await app.settle(queue, 'reject', await app.receive(queue, ids.length));
    const listed = [];
    for (let cursor: string | null = ''; cursor !== null;) {
      const route = `jobs?state=dead${cursor && `&cursor=${cursor}`}`;
      const { body } = await app.ask<Page>(queue, route);
      listed.push(...body.data.map(({ eventId }) => eventId));
      cursor = body.nextCursor;
    }
    expect(listed).toEqual(ids.toReversed());

    await retryAll(queue, ids.length);
    const first = await app.poll(queue, { waitSeconds: 20 });
    expect(first.length).toBeLessThanOrEqual(6);
    const rest = await app.receive(queue, ids.length - first.length);
    expect(idsOf([...first, ...rest])).toEqual(ids);
  });
});

describe('many delayed jobs', () => {
  it('are purged with one search for their rows', async () => {
    const queue = await delayedQueue();
    const statements = countStatements();
    const { body } = await app.ask(queue, 'jobs/purge', { states: ['delayed'] });
    expect(body).toMatchObject({ count: JOBS });
    expect(statements(/^SELECT n\.place/)).toBe(1);
    await app.counts(queue, { delayed: 0 });
  });
});
