import { Kafka, logLevel } from 'kafkajs';
import { randomUUID } from 'node:crypto';

import type { SeekPositions } from '#model/deliveries/delivery-shapes.js';
import { subscriptionKinds } from '#model/subscriptions/subscription-state.js';
import type { MillraceClient } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { labels } from '../../support/labelled-receiver.js';
import { registry, useMillrace } from '../../support/use-millrace.js';
import { consumers, type Consumer } from '../support/consumers.js';
import { dryRun, finished } from '../support/operations.js';
import { publishLabels } from '../support/webhooks.js';

const millrace = useMillrace();

type Subscribed = Consumer & { readonly path: string };

/** Waits until the consumer has taken this many events since its start. */
const takes = (consumer: Consumer, count: number): Promise<readonly string[]> =>
  eventually(
    async () => {
      if (consumer.taken.length < count) await consumer.step?.();
      return consumer.taken;
    },
    ({ length }) => length >= count,
  );

/**
 * The contract that every kind of subscription fulfils. All events have one key, so a later event
 * proves that an earlier one was not delivered.
 */
describe.each(subscriptionKinds)('like every kind, a %s', (kind) => {
  const open: Subscribed[] = [];
  let topic: string;

  const deleteAll = async (): Promise<void> => {
    for (const subscribed of open.splice(0)) {
      await millrace().must('DELETE', subscribed.path);
      await subscribed.close();
    }
  };
  beforeEach(async () => {
    topic = await millrace().createTopic({ partitions: 1 });
  });
  afterEach(deleteAll);

  const subscribe = async (more: object = {}, client = millrace(), id?: string) => {
    const consumer = await consumers[kind](client, (settings) =>
      client.must<{ id: string }>('POST', '/v1/subscriptions', {
        json: { id, topic, kind, ...settings, ...more },
      }),
    );
    const subscribed = { ...consumer, path: `/v1/subscriptions/${consumer.id}` };
    open.push(subscribed);
    return subscribed;
  };
  const publish = (...events: readonly string[]) => publishLabels(millrace(), topic, ...events);
  const send = (label: string, type: string) =>
    millrace().publish(topic, label, { type, key: 'k' });
  const pause = async (subscribed: Subscribed): Promise<void> => {
    expect(await millrace().must('POST', `${subscribed.path}/pause`)).toMatchObject({
      status: 'paused',
    });
    await eventually(() => subscribed.isPaused(), Boolean);
  };
  const resume = ({ path }: Subscribed) => millrace().must('POST', `${path}/resume`);
  const seek = ({ path }: Subscribed, to: unknown) =>
    millrace().call('POST', `${path}/seek`, { json: { to } });

  it('follows changes of `decode` and `raw` while it runs, and keeps its position', async () => {
    const { frame } = registry().avro('string');
    const subscribed = await subscribe({
      filter: { exact: { datacontenttype: 'application/json' } },
    });
    const expected: string[] = [];
    let round = 0;
    /** The plain event after a framed one shows that the filter has checked both. */
    const decodes = async (): Promise<boolean> => {
      const [framed, plain] = [`framed${(round += 1)}`, `plain${round}`];
      await millrace().must('POST', `/v1/topics/${topic}/events`, {
        body: frame(framed),
        headers: {
          'content-type': 'application/avro',
          'ce-specversion': '1.0',
          'ce-id': randomUUID(),
          'ce-source': '/shop',
          'ce-type': 'framed',
          'ce-partitionkey': 'k',
        },
      });
      await send(plain, 'plain');
      while (!subscribed.taken.includes(plain))
        await takes(subscribed, subscribed.taken.length + 1);
      const isTaken = subscribed.taken.includes(framed);
      expected.push(...(isTaken ? [framed, plain] : [plain]));
      return isTaken;
    };
    expect(await decodes()).toBe(false);
    for (const [method, path, json, after] of [
      ['PUT', `/v1/topics/${topic}`, { decode: 'registry' }, true],
      ['PATCH', subscribed.path, { raw: true }, false],
      ['PATCH', subscribed.path, { raw: null }, true],
      ['PUT', `/v1/topics/${topic}`, { decode: 'none' }, false],
    ] as const) {
      await millrace().must(method, path, { json });
      await eventually(decodes, (now) => now === after);
    }
    // The filter may have seen an event's JSON just before a change. It then arrives without `data`.
    expect(subscribed.taken.filter((label) => String(label) !== 'undefined')).toEqual(expected);
  });

  it('starts at the earliest event, an offset, a time or the end', async () => {
    await publish('k1', 'k2');
    const time = new Date(Date.now() + 1).toISOString();
    await eventually(Date.now, (now) => now > Date.parse(time));
    await publish('k3');
    const starts = ['earliest', { offsets: { 0: 1 } }, { time }, undefined];
    const all = await Promise.all(starts.map((start) => subscribe({ start })));
    await publish('k4');
    for (const [skipped, each] of all.entries())
      expect(await takes(each, 4 - skipped)).toEqual(labels('k', 4).slice(skipped));
  });

  it('gets the events that match the filter that applies at their offset', async () => {
    const changing = await subscribe({ filter: { exact: { type: 'a' } } });
    await send('k1', 'b');
    await send('k2', 'a');
    expect(await takes(changing, 1)).toEqual(['k2']);
    await pause(changing);
    await send('k3', 'a');
    await send('k4', 'b');
    await millrace().must('PATCH', changing.path, { json: { filter: { exact: { type: 'b' } } } });
    await send('k5', 'a');
    await send('k6', 'b');
    await resume(changing);
    expect(await takes(changing, 3)).toEqual(['k2', 'k3', 'k6']);
  });

  it('of a tenant gets only its events, and is hidden from other tenants', async () => {
    const scopes = ['publish', 'consume', 'manage'];
    const blue = millrace().as(await millrace().createKey({ scopes, tenant: 'blue' }));
    const red = millrace().as(await millrace().createKey({ scopes, tenant: 'red' }));
    const [ofBlue, ofOperator] = await Promise.all([subscribe({}, blue), subscribe()]);
    await publishLabels(red, topic, 'k1');
    await publish('k2');
    await publishLabels(blue, topic, 'k3');
    expect(await takes(ofBlue, 1)).toEqual(['k3']);
    // A key orders the events of one tenant only.
    expect((await takes(ofOperator, 3)).toSorted()).toEqual(labels('k', 3));
    expect((await red.call('GET', ofBlue.path)).status).toBe(404);
  });

  it('gets nothing while it is paused, and then everything in order', async () => {
    const [paused, witness] = await Promise.all([subscribe(), subscribe()]);
    await publish('k1');
    await takes(paused, 1);
    await pause(paused);
    await publish('k2', 'k3');
    await takes(witness, 3);
    expect([await paused.isPaused(), paused.taken]).toEqual([true, ['k1']]);
    await resume(paused);
    expect(await takes(paused, 3)).toEqual(labels('k', 3));
  });

  it('moves back with a seek, but not with a dry run or the seek of another one', async () => {
    const [moved, witness] = await Promise.all([subscribe(), subscribe()]);
    await publish('k1', 'k2');
    await Promise.all([takes(moved, 2), takes(witness, 2)]);
    const to = { offsets: { 0: 1 } };
    const partitions = [{ partition: 0, from: 2, to: 1 }];
    for (const { path } of [moved, witness]) {
      const { status, body } = await eventually(
        () =>
          millrace().call<SeekPositions>('POST', `${path}/seek`, { json: { to, dryRun: true } }),
        (answer) => answer.body.partitions[0]?.from === 2,
      );
      expect([status, body.partitions]).toEqual([200, partitions]);
    }
    const started = await seek(moved, to);
    expect(started.body).toMatchObject({ type: 'seek', partitions });
    expect(await finished(millrace(), started)).toMatchObject({
      total: 1,
      delivered: 1,
      failed: 0,
    });
    await publish('k3');
    expect(await takes(moved, 4)).toEqual(['k1', 'k2', 'k2', 'k3']);
    expect(await takes(witness, 3)).toEqual(labels('k', 3));
  });

  it('moves ahead to the end that a dry run saw, only once, also while it is paused', async () => {
    const moved = await subscribe();
    await publish('k1');
    await takes(moved, 1);
    await pause(moved);
    await publish('k2');
    const confirm = await dryRun(millrace(), `${moved.path}/seek`, { to: 'latest' });
    await publish('k3');
    const { id } = await finished(millrace(), await confirm());
    await resume(moved);
    expect(await takes(moved, 2)).toEqual(['k1', 'k3']);
    expect(await finished(millrace(), await confirm())).toMatchObject({ id });
    await publish('k4');
    expect(await takes(moved, 3)).toEqual(['k1', 'k3', 'k4']);
  });

  it('records a gap if a seek leads to events that the topic no longer has', async () => {
    await publish(...labels('k', 4));
    await deleteBefore(millrace(), topic, 3);
    const moved = await subscribe();
    await finished(millrace(), await seek(moved, { offsets: { 0: 1 } }));
    expect(await takes(moved, 1)).toEqual(['k4']);
    const { data } = await eventually(
      () => millrace().must<{ data: unknown[] }>('GET', `${moved.path}/gaps`),
      (gaps) => gaps.data.length > 0,
    );
    expect(data).toMatchObject([{ partition: 0, fromOffset: 1, toOffset: 3, reason: 'expired' }]);
  });

  it('starts clean after it was deleted and created again', async () => {
    await publish('k1');
    const first = await subscribe({ start: 'earliest' });
    await takes(first, 1);
    await deleteAll();
    const second = await subscribe({ start: 'earliest' }, millrace(), first.id);
    expect(await takes(second, 1)).toEqual(['k1']);
  });
});

/** Removes the oldest events of partition 0, as retention does. */
async function deleteBefore(client: MillraceClient, topic: string, offset: number): Promise<void> {
  const brokers = [...client.installation.kafka.brokers];
  const admin = new Kafka({ brokers, logLevel: logLevel.NOTHING }).admin();
  await admin.connect();
  try {
    await admin.fetchTopicOffsets(topic);
    await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: `${offset}` }] });
  } finally {
    await admin.disconnect();
  }
}
