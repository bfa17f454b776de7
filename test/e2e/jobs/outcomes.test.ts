import {
  RejectMessage,
  type CloudEvent,
  type JobOutcome,
  type WorkHandler,
} from '@millrace/client';

import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { untilMatches } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';
import { QueueWorker } from '../support/queue-worker.js';

const millrace = useMillrace();

const eventsIn = (topic: string, count: number) =>
  eventually(
    async () => {
      const path = `/v1/topics/${topic}/events?from=earliest`;
      const page = await millrace().must<{ data: { event: CloudEvent<JobOutcome> }[] }>(
        'GET',
        path,
      );
      return page.data.map(({ event }) => event);
    },
    ({ length }) => length >= count,
  );

const statsOf = (id: string) => () => millrace().must('GET', `/v1/queues/${id}/stats`);

async function setUp(queue: object = {}, ofTarget: object = {}) {
  const topic = await millrace().createTopic({ partitions: 1 });
  const target = await millrace().createTopic({ partitions: 1, openToTenants: false, ...ofTarget });
  const id = await millrace().createQueue(topic, { queue: { outcomeTopic: target, ...queue } });
  const [client, worker] = [millrace().library(), new QueueWorker(millrace(), id)];
  const finish = async (event: object, result?: unknown) => {
    await client.publish(topic, event);
    await worker.settle('ack', await worker.lease(1), { result });
  };
  return { topic, target, id, client, worker, finish };
}

describe('the outcomes of a queue', () => {
  it.concurrent('have the error of a dead job, and its result after a redrive, with no step beside `work`', async () => {
    const client = millrace().library();
    const topic = await millrace().createTopic();
    const [id, outcomeTopic] = [uniqueName('queue'), `${topic}-ends`];
    const extensions = { batch: 'b7', delayseconds: 0 };
    const event = {
      id: 'row-1',
      source: '/import',
      type: 'row',
      key: 'k',
      tenant: 'acme',
      extensions,
    };
    const { messageId, partition, offset } = await client.publish(topic, {
      ...event,
      data: 'x'.repeat(5_000),
    });
    let calls = 0;
    const handler: WorkHandler = () => {
      if ((calls += 1) === 1) throw new RejectMessage('No such row.');
      return { rows: 1 };
    };
    const stop = new AbortController();
    const working = client
      .queue(id, { topic, outcomeTopic })
      .work(handler, { signal: stop.signal, onError() {} });
    try {
      await eventually(async () => calls, Boolean);
      await eventsIn(outcomeTopic, 1);
      await client.subscriptions.retry(id, { state: 'dead' });
      const [dead, delivered] = await eventsIn(outcomeTopic, 2);
      const job = {
        queue: id,
        topic,
        partition,
        offset,
        messageId,
        id: 'row-1',
        source: '/import',
        type: 'row',
      };
      const error = { code: 'QUEUES.REJECTED', message: 'No such row.' };
      expect(dead!.data).toEqual({ ...job, state: 'dead', error } satisfies JobOutcome);
      expect(delivered).toEqual({
        specversion: '1.0',
        correlationid: job.messageId,
        causationid: job.messageId,
        causationsubscription: id,
        id: expect.not.stringContaining(dead!.id),
        source: `/millrace/queues/${id}`,
        type: 'millrace.message.delivered',
        time: expect.any(String),
        datacontenttype: 'application/json',
        partitionkey: 'k',
        tenant: 'acme',
        batch: 'b7',
        data: { ...job, state: 'delivered', result: { rows: 1 } } satisfies JobOutcome,
      });
    } finally {
      stop.abort();
      await working;
    }
  });

  it.concurrent('name a superseded unique job, and a cancelled one that has left memory', async () => {
    const { topic, target, id, client, worker } = await setUp();
    await client.subscriptions.pause(id);
    const late = await client.publish(topic, {
      id: 'late',
      tenant: 'acme',
      extensions: { delayseconds: 600 },
    });
    await Promise.all(
      ['old', 'new'].map((each) => client.publish(topic, { id: each, uniqueKey: 'k' })),
    );
    await client.subscriptions.resume(id);
    await worker.lease(1);
    await client.queue(id).cancel(late);
    expect(await eventsIn(target, 2)).toMatchObject([
      { type: 'millrace.message.superseded', data: { id: 'old', supersededByOffset: 2 } },
      { type: 'millrace.message.cancelled', tenant: 'acme', data: { id: 'late' } },
    ]);
  });

  it.concurrent('announce a purge and a seek, and a replayed job ends again', async () => {
    const { topic, target, id, client, worker, finish } = await setUp();
    await finish({ id: 'a' });
    await client.publish(topic, { id: 'b' });
    await worker.post('purge');
    await eventsIn(target, 2);
    await client.subscriptions.seek(id, { to: 'earliest' });
    await worker.settle('ack', await worker.lease(1));
    expect(await eventsIn(target, 4)).toMatchObject([
      { data: { id: 'a' } },
      {
        type: 'millrace.range.skipped',
        data: { reason: 'purge', partition: 0, fromOffset: 0, toOffset: 2 },
      },
      { data: { reason: 'seek', toOffset: 0 } },
      { data: { id: 'a' } },
    ]);
  });

  it.concurrent('leave out a result that is too large, and then the extensions', async () => {
    const { target, finish } = await setUp({}, { maxEventBytes: 2_048 });
    await finish({ id: 'large' }, { text: 'x'.repeat(3_000) });
    expect(await eventsIn(target, 1)).toMatchObject([
      { data: { id: 'large', resultError: expect.stringContaining('maxEventBytes') } },
    ]);
    await finish({ id: 'long', extensions: { note: 'x'.repeat(3_000) } });
    expect((await eventsIn(target, 2))[1]).toMatchObject({ data: { id: 'long', shortened: true } });
  });

  it.concurrent('wait and are reported while their topic is open to tenants, or leads back', async () => {
    const opened = await setUp();
    const { client } = opened;
    const open = () => client.topics.put(opened.target, { openToTenants: true });
    await expect(open()).rejects.toMatchObject({ code: 'TOPICS.OUTCOMES_NOT_SHARED' });
    await client.topics.delete(opened.target, { data: 'delete', force: true });
    await open();

    // The outcome becomes a dead letter, which returns to the first queue.
    const { topic, target, id, worker, finish } = await setUp();
    const queue = { deadLetterTopic: topic };
    const listener = new QueueWorker(millrace(), await millrace().createQueue(target, { queue }));
    await finish({});
    await listener.settle('reject', await listener.lease(1));
    await worker.settle('ack', await worker.lease(1));
    await opened.finish({ tenant: 'acme' });

    for (const [each, text] of [
      [id, 'leads back'],
      [opened.id, 'shareOutcomes'],
    ] as const)
      await untilMatches(() => client.subscriptions.get(each), {
        health: { reason: 'outcomes-unsent', message: expect.stringContaining(text) },
      });
    // A later outcome passes the refused one.
    await finish({ id: 'later' });
    expect(await eventsIn(target, 2)).toMatchObject([{}, { data: { id: 'later' } }]);
    await untilMatches(statsOf(id), { unsentOutcomes: 1 });
    expect(await eventsIn(opened.target, 0)).toEqual([]);
    await client.subscriptions.update(opened.id, { queue: { shareOutcomes: true } });
    await eventsIn(opened.target, 1);
    await client.subscriptions.update(id, { queue: { outcomeTopic: null } });
    await untilMatches(() => client.subscriptions.get(id), { health: { state: 'healthy' } });
  });

  it.concurrent('include a cancelled job whose lease a seek has ended', async () => {
    const { topic, target, id, client, worker } = await setUp();
    const job = await client.publish(topic, { id: 'a', tenant: 'acme' });
    await worker.lease(1);
    await client.queue(id).cancel(job);
    await millrace().must('POST', `/v1/subscriptions/${id}/seek`, { json: { to: 'earliest' } });
    expect(await eventsIn(target, 2)).toMatchObject([
      { tenant: 'acme', data: { id: 'a', state: 'cancelled' } },
      { data: { state: 'skipped' } },
    ]);
  });

  it.concurrent('outlast the deletion of their topic, and follow the queue to another', async () => {
    const { target, id, client, finish } = await setUp({}, { requireSchemas: true });
    await finish({ id: 'a' });
    await client.topics.delete(target, { data: 'delete', force: true });
    await finish({ id: 'b' });
    const outcomeTopic = await millrace().createTopic({ partitions: 1, openToTenants: false });
    await client.subscriptions.update(id, { queue: { outcomeTopic } });
    expect((await eventsIn(outcomeTopic, 2)).map(({ data }) => data!.id).sort()).toEqual([
      'a',
      'b',
    ]);
  });

  it.concurrent('need a fit topic, and the right to publish there', async () => {
    const customerTransform = { omit: ['result.cost'] };
    const topic = await millrace().createTopic({
      partitions: 1,
      openToTenants: false,
      customerTransform: { omit: ['cost'] },
    });
    const codeFor = async (outcomeTopic: string, caller = millrace()) => {
      const json = { topic, kind: 'queue', queue: { outcomeTopic } };
      return (await caller.call<{ code?: string }>('POST', '/v1/subscriptions', { json })).body
        .code;
    };
    const unfit = [
      { portal: true },
      { openToTenants: true },
      { requireTenant: true },
      { customerTransform: null },
    ];
    const targets = await Promise.all(
      unfit.map((each) =>
        millrace().createTopic({ partitions: 1, openToTenants: false, customerTransform, ...each }),
      ),
    );
    for (const target of [topic, ...targets])
      expect(await codeFor(target)).toBe('QUEUES.OUTCOME_TOPIC_INVALID');
    const fit = await millrace().createTopic({
      partitions: 1,
      openToTenants: false,
      customerTransform,
    });
    const manager = millrace().as(await millrace().createKey({ scopes: ['manage'] }));
    expect([await codeFor(fit, manager), await codeFor(fit)]).toEqual([
      'AUTH.SCOPE_MISSING',
      undefined,
    ]);
  });
});
