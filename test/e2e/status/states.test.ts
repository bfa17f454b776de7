import type { Published, Queue, Webhook } from '@millrace/client';

import { publicStates, type PublicState } from '#model/deliveries/public-state.js';
import { jsonLines, startCommand } from '../../support/command-line.js';
import { deliveryOf, waitOnce } from '../../support/event-deliveries.js';
import { expire } from '../../support/expire.js';
import { latch } from '../../support/labelled-receiver.js';
import { untilMatches, untilPasses } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';
import { QueueWorker } from '../support/queue-worker.js';
import { webhooksOf } from '../support/webhooks.js';

const millrace = useMillrace();
const NONE = { waiting: 0, delayed: 0, running: 0, retrying: 0, dead: 0 };
const RETRY = { maxAttempts: 2, backoffSeconds: [3_600] };
const newTopic = () => millrace().createTopic({ partitions: 1 });

async function command(line: string) {
  const { installation } = millrace();
  const { stdout } = await startCommand(`${line} --json`, {
    env: { MILLRACE_API_KEY: installation.adminKey },
    fetch: (url, init) =>
      fetch(installation.url('GET', url.slice(new URL(url).origin.length)), init),
  }).ended;
  return jsonLines(stdout);
}

/** Returns a function that waits until all views show a subscription's only event in a state. */
async function viewsOf(handle: Queue | Webhook, event: Published) {
  // A timeline searches all topics of its key.
  const apiKey = await millrace().createKey({
    scopes: ['consume', 'manage'],
    topics: [event.topic],
  });
  const client = millrace().library({ apiKey });
  const stats = `/v1/${'add' in handle ? 'queues' : 'subscriptions'}/${handle.id}/stats`;
  const listed = publicStates.filter((state) => state !== 'expired');
  const lists = async () => {
    const pages: Record<string, unknown> = {};
    for (const state of listed) pages[state] = (await handle.list({ state })).data;
    return pages;
  };
  return (state: PublicState, attempts: number | null, reason: string | null = null) => {
    const shown = { state, reason };
    const record = { ...shown, id: event.messageId, attempts };
    const counts = { ...NONE, ...(state in NONE && { [state]: 1 }) };
    return untilPasses(async () => {
      // One view is cheaper to wait for than all.
      expect(await handle.counts()).toMatchObject({
        ...counts,
        completed: state === 'completed' ? 1 : 0,
      });
      expect({
        get: await handle.get(event.messageId),
        all: (await handle.list()).data,
        lists: await lists(),
        stats: await millrace().must('GET', stats),
        wait: (await waitOnce(millrace(), event, 0))?.outcomes,
        deliveries: (await deliveryOf(millrace(), event)).data,
        timeline: (await client.timeline(event)).events,
      }).toMatchObject({
        get: record,
        all: [record],
        lists: Object.fromEntries(listed.map((each) => [each, each === state ? [record] : []])),
        stats: counts,
        wait: [shown],
        deliveries: [shown],
        timeline: [{ deliveries: [shown] }],
      });
    });
  };
}

describe('all views of a job or a delivery', () => {
  const subscribe = webhooksOf(millrace, afterAll);

  async function newJob(extensions = {}, settings = {}) {
    const topic = await newTopic();
    const id = await millrace().createQueue(topic, {
      queue: { retry: RETRY, leaseSeconds: 600, ...settings },
    });
    const queue = millrace().library().queue(id, { topic });
    const event = await millrace().publish(topic, 'a1', { extensions });
    const worker = new QueueWorker(millrace(), id);
    return { queue, worker, id: event.messageId, expectState: await viewsOf(queue, event) };
  }

  async function paused(kind: string) {
    const [topic, client] = [await newTopic(), millrace().library()];
    const hook = kind === 'webhook' && (await subscribe(topic));
    const handle = hook
      ? client.webhook(hook.id)
      : client.queue(await millrace().createQueue(topic), { topic });
    await handle.pause();
    if (hook) await hook.shows(({ partitions }) => partitions[0]?.behind?.reason === 'halted');
    return { handle, event: await millrace().publish(topic, 'a1') };
  }

  it.concurrent("agree from a job's delay to its success", async () => {
    const { queue, worker, id, expectState } = await newJob(
      { delayseconds: 600 },
      { resultSeconds: 600 },
    );
    await expectState('delayed', 0);
    await queue.retry(id);
    await expectState('waiting', 0);
    const first = await worker.lease(1);
    await expectState('running', 1);
    await worker.settle('nack', first);
    await expectState('retrying', 1);
    expect(await command(`jobs list ${queue.id}`)).toMatchObject([{ id, state: 'retrying' }]);
    await queue.pause();
    await expectState('retrying', 1, 'paused');
    await queue.resume();
    await queue.retry(id);
    await expectState('waiting', 1);
    const second = await worker.lease(1);
    await expectState('running', 2);
    await worker.settle('nack', second);
    await expectState('dead', 2);
    await queue.retry(id);
    await expectState('waiting', 0);
    await worker.settle('ack', await worker.lease(1));
    await expectState('completed', 1);
  });

  it.concurrent('agree on a job that becomes due without a worker, and is cancelled', async () => {
    const { queue, worker, id, expectState } = await newJob({ delayseconds: 1 });
    await expectState('waiting', 0);
    await worker.settle('nack', await worker.lease(1), { delaySeconds: 1 });
    await expectState('waiting', 1);
    await queue.cancel(id);
    await expectState('cancelled', 1);
  });

  it.concurrent("agree from a delivery's delay to its success", async () => {
    const topic = await newTopic();
    const hook = await subscribe(topic, {
      retry: RETRY,
      timeoutSeconds: 60,
      debounce: { seconds: 600 },
    });
    const webhook = millrace().library().webhook(hook.id);
    const { opened, open } = latch();
    hook.respond(() => opened.then(() => ({ status: 422 })));
    const event = await millrace().publish(topic, 'a1', { key: 'a' });
    const [id, expectState] = [event.messageId, await viewsOf(webhook, event)];
    await expectState('delayed', 0);
    await webhook.retry(id);
    await expectState('running', 1);
    open();
    await expectState('retrying', 1);
    await webhook.pause();
    await hook.shows(({ partitions }) => partitions[0]!.behind?.reason === 'halted');
    await millrace().must('PATCH', hook.path, {
      json: { webhook: { retry: { backoffSeconds: [0] } } },
    });
    // Unlike a job, it waits for no worker, so it is still retrying when it is due.
    await expectState('retrying', 1, 'paused');
    await webhook.resume();
    await expectState('dead', 2);
    expect(await command(`deliveries list ${hook.id}`)).toMatchObject([{ id, state: 'dead' }]);
    hook.respond(() => ({ status: 200 }));
    await webhook.retry(id);
    await expectState('completed', 1);
  });

  it.concurrent.each(['queue', 'webhook'])(
    'agree on what a paused %s holds, and then skips',
    async (kind) => {
      const { handle, event } = await paused(kind);
      const expectState = await viewsOf(handle, event);
      await expectState('waiting', 0, 'paused');
      await millrace().must('POST', `/v1/subscriptions/${handle.id}/seek`, {
        json: { to: 'latest' },
      });
      await expectState('skipped', null);
    },
  );

  it.concurrent.each(['queue', 'webhook'])('agree on what has expired in a %s', async (kind) => {
    const [topic, client] = [await newTopic(), millrace().library()];
    const event = await millrace().publish(topic, 'a1');
    await expire(topic, 1);
    const start = { offsets: { 0: 0 } };
    const handle =
      kind === 'queue'
        ? client.queue(await millrace().createQueue(topic, { start }), { topic })
        : client.webhook((await subscribe(topic, {}, { start })).id);
    const [expired, gaps] = [
      { state: 'expired', reason: null },
      `/v1/subscriptions/${handle.id}/gaps`,
    ];
    await untilPasses(async () => {
      // A queue notices a gap when it reads.
      if (kind === 'queue') await new QueueWorker(millrace(), handle.id).receive();
      expect(await millrace().must('GET', gaps)).toMatchObject({
        data: [{ fromOffset: 0, toOffset: 1 }],
      });
      expect((await deliveryOf(millrace(), event)).data).toMatchObject([expired]);
      expect(await waitOnce(millrace(), event, 0)).toMatchObject({ outcomes: [expired] });
      expect(await handle.counts()).toMatchObject({ ...NONE, completed: 0 });
    });
    // The id has gone with the event, so only its position names it.
    expect(await handle.get(event.messageId)).toBeNull();
    expect((await handle.list()).data).toEqual([]);
    await expect(handle.list({ state: 'expired' })).rejects.toThrow(gaps);
    const job = `/v1/queues/${handle.id}/jobs/${event.messageId}?partition=0&offset=0`;
    if (kind === 'queue') expect(await millrace().must('GET', job)).toMatchObject(expired);
  });

  it.concurrent("hide another tenant's job, also from an event that has its message id as its own", async () => {
    const topic = await newTopic();
    const all = millrace()
      .library()
      .queue(await millrace().createQueue(topic, { allTenants: true }), { topic });
    const name = await millrace().createQueue(topic, { tenant: 'globex' });
    const key = await millrace().createKey({ scopes: ['consume', 'manage'], tenant: 'globex' });
    const { id } = await all.add('pay', 'secret', { id: 'order-7', tenant: 'acme' });
    const thief = await all.add('pay', 'forged', { id, tenant: 'globex' });

    const jobs = `/v1/queues/${name}/jobs`;
    await untilMatches(() => millrace().must('GET', jobs, { key }), { data: [{ id: thief.id }] });
    for (const ref of [id, 'order-7'])
      for (const query of ['', '?partition=0&offset=0'])
        for (const [method, verb] of [
          ['GET', ''],
          ['POST', '/cancel'],
        ] as const)
          expect(
            await millrace().call(method, `${jobs}/${ref}${verb}${query}`, { key }),
          ).toMatchObject({ status: 404, body: { code: 'JOBS.NOT_FOUND' } });
    expect(await all.get({ id, tenant: 'globex' })).toBeNull();
    expect(await all.cancel(id)).toMatchObject({ data: 'secret', state: 'cancelled' });
    expect(await all.get(thief.id)).toMatchObject({ eventId: id, state: 'waiting' });
    await expect(all.retry('unknown')).rejects.toMatchObject({ code: 'JOBS.NOT_FOUND' });
  });
});
