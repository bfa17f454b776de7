import type { Page } from '#lib/collections/paging.js';
import type { FailureGroup } from '#model/deliveries/delivery-shapes.js';
import { labels } from '../../support/labelled-receiver.js';
import { untilMatches } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';
import { dryRun, finished } from '../support/operations.js';
import { labelsOf, QueueWorker } from '../support/queue-worker.js';
import { publishLabels, webhooksOf } from '../support/webhooks.js';

const millrace = useMillrace();

describe('failure groups', () => {
  const subscribe = webhooksOf(millrace);
  const groupsOf = (path: string, query = '') =>
    millrace().must<Page<FailureGroup>>('GET', `${path}/failure-groups${query}`);

  it('of a webhook come in pages, and select the events of a retry', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const hook = await subscribe(topic, { retry: { maxAttempts: 2, backoffSeconds: [3_600] } });
    hook.respond((label) => ({ status: label === 'c1' ? 400 : 422 }));
    await publishLabels(millrace(), topic, 'a1', 'b1', 'c1');
    await untilMatches(() => groupsOf(hook.path), {
      data: [{ type: 'told', status: 422, retrying: 2 }, { status: 400 }],
    });
    const { data, nextCursor } = await groupsOf(hook.path, '?limit=1');
    expect(await groupsOf(hook.path, `?cursor=${nextCursor}`)).toMatchObject({
      data: [{ example: { eventId: 'c1' } }],
    });
    hook.respond(() => ({ status: 200 }));
    expect(await hook.operate('retry', { state: 'retrying', group: data[0]!.id })).toMatchObject({
      total: 2,
      delivered: 2,
    });
  });

  it.concurrent('of a queue select the letters of a deletion and of a redrive', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const worker = new QueueWorker(millrace(), await millrace().createQueue(topic));
    const path = `/v1/subscriptions/${worker.id}`;
    await publishLabels(millrace(), topic, 'a 1', 'a 2', 'b 1', 'c 1', 'd 1');
    for (const message of await worker.lease(5))
      await worker.settle('reject', [message], { reason: message.event.data });
    const { data } = await groupsOf(path);
    const of = (text: string) => ({ group: data.find(({ pattern }) => pattern === text)!.id });
    const confirm = await dryRun(millrace(), `${path}/dead-letters/delete`, of('a *'));
    expect(await finished(millrace(), await confirm())).toMatchObject({ type: 'delete', total: 2 });
    await millrace().must('POST', `${path}/retry`, { json: { state: 'dead', ...of('b *') } });
    await (
      await dryRun(millrace(), `${path}/retry`, { state: 'dead', ...of('c *') })
    )();
    expect(labelsOf(await worker.lease(2))).toEqual(['b 1', 'c 1']);
    expect(
      await millrace().must('POST', `${path}/dead-letters/delete`, { json: { all: true } }),
    ).toMatchObject({ status: 'done', total: 1 });
  });

  it.concurrent('of a queue differ by the place of their error, which only the operator sees', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const blue = millrace().as(
      await millrace().createKey({ scopes: ['manage', 'publish', 'consume'], tenant: 'blue' }),
    );
    const worker = new QueueWorker(blue, await blue.createQueue(topic, { id: undefined }));
    const path = `/v1/subscriptions/${worker.id}`;
    await publishLabels(blue, topic, 'a1', 'b1', 'c1');
    const [first, second, other] = await worker.lease(3);
    const thrownIn = (name: string) => ({ stack: `Error\n    at ${name} (/app/jobs.js:1:2)` });
    await worker.settle('nack', [first!, second!], { ...thrownIn('pay'), delaySeconds: 3_600 });
    await worker.settle('nack', [other!], { ...thrownIn('ship'), delaySeconds: 3_600 });
    await untilMatches(() => groupsOf(path), {
      data: ['pay', 'ship'].map((name) => ({ debug: { stack: `at ${name} (jobs.js)` } })),
    });
    const own = await blue.must<Page<FailureGroup>>('GET', `${path}/failure-groups`);
    expect(own.data.map(({ debug }) => debug)).toEqual([undefined, undefined]);
  });

  it.concurrent('are deleted in the background if they are large', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const worker = new QueueWorker(millrace(), await millrace().createQueue(topic));
    const path = `/v1/subscriptions/${worker.id}`;
    for (const key of 'abc') {
      await publishLabels(millrace(), topic, ...labels(key, 700));
      await worker.settle('reject', await worker.lease(700));
    }
    const json = { group: (await groupsOf(path)).data[0]!.id };
    const started = await millrace().call('POST', `${path}/dead-letters/delete`, { json });
    expect(started.body).toMatchObject({ status: 'running' });
    expect(await finished(millrace(), started)).toMatchObject({ delivered: 2_100 });
  });

  it("reject an unclear choice, and another tenant's key", async () => {
    const { path } = await subscribe(await millrace().createTopic({ partitions: 1 }));
    const group = '0123456789abcdef';
    for (const [route, json] of [
      ['dead-letters/delete', {}],
      ['dead-letters/delete', { all: false }],
      ['dead-letters/delete', { all: true, group }],
      ['dead-letters/delete', { all: true, filter: {} }],
      ['retry', { state: 'dead', group: null }],
      ['retry', { state: 'dead', group: '' }],
      ['retry', { state: 'dead', group, ids: ['1'] }],
      ['retry', { state: 'retrying', group, ids: ['msg_1'] }],
    ] as const)
      expect([json, (await millrace().call('POST', `${path}/${route}`, { json })).status]).toEqual([
        json,
        400,
      ]);
    const blue = millrace().as(await millrace().createKey({ scopes: ['manage'], tenant: 'blue' }));
    expect((await blue.call('GET', `${path}/failure-groups`)).status).toBe(404);
    expect(
      (await blue.call('POST', `${path}/dead-letters/delete`, { json: { group } })).status,
    ).toBe(404);
  });
});
