import { Kafka, logLevel, type Admin } from 'kafkajs';

import { eventually } from '../../support/eventually.js';
import { failing, inOrderByKey, labels, latch } from '../../support/labelled-receiver.js';
import { verifySignature, type ReceivedRequest } from '../../support/receiver.js';
import { useMillrace } from '../../support/use-millrace.js';
import { publishLabels, webhooksOf } from '../support/webhooks.js';

const millrace = useMillrace();

// The reaction of webhooks to changes of their topic in Kafka.
describe('a webhook', () => {
  const subscribe = webhooksOf(millrace);
  const kafka = () => {
    const brokers = [...millrace().installation.kafka.brokers];
    return new Kafka({ brokers, logLevel: logLevel.NOTHING });
  };
  let admin: Admin;
  beforeAll(async () => {
    admin = kafka().admin();
    await admin.connect();
  });
  afterAll(() => admin.disconnect());

  it('records events that were deleted before it read them, and continues after them', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    await publishLabels(millrace(), topic, ...labels('a', 9));
    await admin.fetchTopicOffsets(topic);
    await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '6' }] });
    const ordering = 'key';
    const late = await subscribe(topic, { ordering }, { start: { offsets: { 0: 2 } } });
    const earliest = await subscribe(topic, { ordering }, { start: 'earliest' });
    expect(await late.takes(3)).toEqual(labels('a', 3, 7));
    expect(await earliest.takes(3)).toEqual(labels('a', 3, 7));
    const gaps = await eventually(
      () => late.gaps(),
      ({ length }) => length > 0,
    );
    expect(gaps).toMatchObject([{ partition: 0, fromOffset: 2, toOffset: 6, reason: 'expired' }]);
    expect(await earliest.gaps()).toEqual([]);
  });

  it('gets all events of partitions that are added later', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const subscription = await subscribe(topic);
    await publishLabels(millrace(), topic, 'a1');
    await subscription.takes(1);
    const more = { partitions: 4, allowReorder: true };
    await millrace().must('PUT', `/v1/topics/${topic}`, { json: more });
    const keys = Array.from('bcdefghijklm');
    await publishLabels(millrace(), topic, ...keys.map((key) => `${key}1`));
    await subscription.takes(13);
    const done = await subscription.shows(({ partitions }) =>
      partitions.every(({ lag }) => lag === 0),
    );
    expect(done.partitions).toHaveLength(4);
    expect(new Set(subscription.taken).size).toBe(13);
  });

  it.each(['resume', 'seek'])(
    'keeps a removed topic from deletion while its events wait there, until a %s',
    async (verb) => {
      const kept = await millrace().createTopic({ partitions: 1 });
      const topic = await millrace().createTopic({ partitions: 1 });
      const hook = await subscribe(topic);
      const unconcerned = await subscribe(topic, {}, { filter: { exact: { type: 'other' } } });
      for (const { path } of [hook, unconcerned]) await millrace().must('POST', `${path}/pause`);
      await hook.shows(({ partitions }) => Boolean(partitions[0]?.behind));
      await publishLabels(millrace(), topic, ...labels('a', 5));
      for (const { path } of [hook, unconcerned])
        await millrace().must('PATCH', path, { json: { topics: [kept] } });
      await publishLabels(millrace(), topic, 'b1');
      const remove = () => millrace().call('DELETE', `/v1/topics/${topic}?data=delete`);

      expect(await remove()).toMatchObject({
        status: 409,
        body: { code: 'TOPICS.HAS_UNDELIVERED', subscriptions: [hook.id] },
      });

      const json = verb === 'seek' ? { topic, to: 'latest' } : undefined;
      await millrace().must('POST', `${hook.path}/${verb}`, { json });
      await eventually(remove, ({ status }) => status === 204);
      expect(hook.taken).toHaveLength(verb === 'seek' ? 0 : 5);
    },
  );

  it('gets all records of other programs', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const subscription = await subscribe(topic, { payload: 'cloudevents-structured' });
    const { receiver } = subscription;
    receiver.respond(() => ({ status: 200 }));
    const producer = kafka().producer();
    await producer.connect();
    await producer.send({
      topic,
      messages: [
        { key: null, value: null },
        { key: Buffer.from([0, 255]), value: Buffer.from([255, 254]) },
        { key: 'k', value: '{"not":', headers: { 'content-type': 'application/json' } },
        {
          key: 'k',
          value: 'x',
          headers: { ce_specversion: '9', ce_id: '', ce_type: ['a', 'b'] },
        },
      ],
    });
    await producer.disconnect();
    const requests = await receiver.received(4);
    const events = requests.map(({ body }) => JSON.parse(body.toString()) as { type: unknown });
    expect(events).toMatchObject(
      Array.from({ length: 4 }, () => ({
        specversion: '1.0',
        id: expect.stringMatching(/./),
        source: expect.stringMatching(/./),
        type: expect.stringMatching(/./),
      })),
    );
    expect(new Set(requests.map(({ headers }) => headers['webhook-id'])).size).toBe(4);
    await subscription.shows(({ partitions }) => partitions[0]?.lag === 0);
  });

  it('starts anew in a topic that was recreated in Kafka, and reports it', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    await publishLabels(millrace(), topic, ...labels('before', 20));
    const subscription = await subscribe(topic, { ordering: 'key' });
    await publishLabels(millrace(), topic, ...labels('a', 3));
    await subscription.takes(3);
    await subscription.shows(({ partitions }) => partitions[0]?.lag === 0);
    await admin.deleteTopics({ topics: [topic] });
    await eventually(
      () => admin.listTopics(),
      (names) => !names.includes(topic),
    );
    await admin.createTopics({
      topics: [{ topic, numPartitions: 1 }],
      waitForLeaders: false,
    });
    await eventually(
      () => publishLabels(millrace(), topic, 'b1').catch(() => undefined),
      (published) => published !== undefined,
    );
    await publishLabels(millrace(), topic, 'b2');
    await eventually(
      () => subscription.taken,
      (taken) => taken.includes('b2'),
    );
    expect(subscription.taken.slice(0, 4)).toEqual([...labels('a', 3), 'b1']);
    const gaps = await eventually(
      () => subscription.gaps(),
      ({ length }) => length > 0,
    );
    expect(gaps).toMatchObject([{ partition: 0, fromOffset: 23, reason: 'deleted' }]);
    const { partitions } = await subscription.shows(({ partitions: [only] }) => only?.lag === 0);
    expect(partitions).toMatchObject([{ committedOffset: partitions[0]!.endOffset, behind: null }]);
  });
});

// Order by key, for subscriptions that request it.
describe('a webhook', () => {
  const subscribe = webhooksOf(millrace);

  it("with order by key does not hold back another tenant's event of the same key", async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const subscription = await subscribe(topic, { ordering: 'key' });
    subscription.respond(failing('a1'));
    const tenants = { a1: 'one', a2: 'one', a3: 'two' };
    for (const [label, tenant] of Object.entries(tenants)) {
      const path = `/v1/topics/${topic}/events?type=told&key=a&id=${label}&tenant=${tenant}`;
      await millrace().must('POST', path, { json: label });
    }
    expect(await subscription.takes(1)).toEqual(['a3']);
    await subscription.shows(({ waitingInOrder }) => waitingInOrder === 1);
    const { data } = await subscription.deliveries('state=waiting');
    expect(data.find(({ eventId }) => eventId === 'a2')?.reason).toBe('ordering');
  });

  it('without order does not delay events after a failed one', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const subscription = await subscribe(topic, { ordering: 'none' });
    subscription.respond(failing('a1'));
    await publishLabels(millrace(), topic, ...labels('a', 4));
    expect((await subscription.takes(3)).toSorted()).toEqual(labels('a', 3, 2));
    await subscription.tried('a1', 2);
    subscription.respond(failing());
    await subscription.takes(4);
  });
});

// A paused webhook sends no events and loses none.
describe('a paused webhook', () => {
  const subscribe = webhooksOf(millrace);

  it('may finish running attempts', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const subscription = await subscribe(topic);
    const gate = latch();
    subscription.respond(async () => {
      await gate.opened;
      return { status: 200 };
    });
    await publishLabels(millrace(), topic, 'a1');
    await subscription.tried('a1', 1);
    await subscription.turn('pause');
    gate.open();
    await subscription.takes(1);
    await subscription.shows(
      ({ partitions, pending }) => partitions[0]?.lag === 0 && pending === 0,
    );
    await subscription.turn('resume');
    await publishLabels(millrace(), topic, 'a2');
    expect(await subscription.takes(2)).toEqual(['a1', 'a2']);
  });

  it('stops its retry clocks', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const retry = { maxAttempts: 2, backoffSeconds: [3_600], jitter: 0 };
    const subscription = await subscribe(topic, { retry });
    const clock = await subscribe(topic);
    subscription.respond(failing('a1'));
    clock.respond(failing('a1'));
    await publishLabels(millrace(), topic, 'a1');
    await subscription.shows(({ running, retrying }) => running + retrying === 1);
    const paused = await subscription.turn('pause');
    // Only now, or a slow machine would retry before the pause.
    const webhook = { retry: { maxAttempts: 2, backoffSeconds: [1] } };
    await millrace().must('PATCH', subscription.path, { json: { webhook } });
    // Each further attempt is a second later there.
    await clock.tried('a1', 3);
    expect(subscription.arrived).toEqual(['a1']);
    subscription.respond(failing());
    const resumed = await subscription.turn('resume');
    await subscription.takes(1);
    const [first, second] = subscription.attemptsOf('a1');
    const stood = Date.parse(resumed.since) - Date.parse(paused.since);
    expect(second!.arrivedAt - first!.arrivedAt).toBeGreaterThanOrEqual(1_000 + stood);
  });
});

// The progress of a webhook, and its deletion.
describe('a webhook', () => {
  const subscribe = webhooksOf(millrace);

  it('reports its progress and its pending records', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const retry = { maxAttempts: 2, backoffSeconds: [600], jitter: 0 };
    const subscription = await subscribe(topic, { ordering: 'key', retry });
    subscription.respond(failing('a1'));
    await publishLabels(millrace(), topic, ...labels('a', 3), ...labels('b', 2));
    await subscription.takes(2);
    const stats = await subscription.shows(({ partitions }) => partitions[0]?.lag === 0);
    expect(stats).toMatchObject({
      partitions: [{ partition: 0, committedOffset: 5, endOffset: 5, lag: 0, behind: null }],
      pending: 3,
      waiting: 2,
      waitingInOrder: 2,
      dead: 0,
      maxPending: 10_000,
    });
    expect(await subscription.gaps()).toEqual([]);
  });

  it('starts clean after it was deleted and created again with the same id', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const retry = { maxAttempts: 1, jitter: 0 };
    const subscription = await subscribe(topic, { retry });
    subscription.respond(failing('a1', 'a2'));
    await publishLabels(millrace(), topic, 'a1', 'a2');
    await subscription.waitForDeadLetters(2);
    const { uid } = await subscription.show();
    await subscription.delete();
    subscription.respond(failing('a1'));
    const webhook = { url: subscription.receiver.url, retry };
    await millrace().must('POST', '/v1/subscriptions', {
      json: { id: subscription.id, topic, kind: 'webhook', webhook, start: 'earliest' },
    });
    expect(await subscription.deadLetters()).toEqual([]);
    expect((await subscription.show()).uid).not.toBe(uid);
    expect(await subscription.takes(1)).toEqual(['a2']);
    expect(await subscription.waitForDeadLetters(1)).toMatchObject([
      { eventId: 'a1', attempts: 1 },
    ]);
  });

  it('gets no events or retries after it is deleted', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const deleted = await subscribe(topic);
    const witness = await subscribe(topic);
    deleted.respond(failing('a1'));
    witness.respond(failing('a1'));
    await publishLabels(millrace(), topic, 'a1');
    await Promise.all([deleted.tried('a1', 1), witness.tried('a1', 1)]);
    await deleted.delete();
    await witness.tried('a1', 2);
    const { length } = deleted.arrived;
    await witness.tried('a1', 4);
    await publishLabels(millrace(), topic, 'b1');
    await witness.takes(1);
    expect(deleted.arrived).toHaveLength(length);
  });
});

const secretOf = (byte: number): string => `whsec_${Buffer.alloc(32, byte).toString('base64')}`;

interface Secrets {
  readonly secrets: readonly { readonly secret: string; readonly expiresAt: string | null }[];
}

/** The secrets that have signed a request. */
const signedBy = (request: ReceivedRequest, secrets: readonly string[]): readonly string[] =>
  secrets.filter((secret) => {
    try {
      verifySignature(request, secret);
      return true;
    } catch {
      return false;
    }
  });

// Rotates a secret while the receiver can always verify.
describe('the secret of a webhook', () => {
  const subscribe = webhooksOf(millrace);

  it('is generated, returned on request, and signs', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const subscription = await subscribe(topic);
    const path = `${subscription.path}/secret`;
    const { secrets } = await millrace().must<Secrets>('GET', path);
    expect(secrets).toEqual([{ secret: expect.stringMatching(/^whsec_.{44}$/), expiresAt: null }]);
    await publishLabels(millrace(), topic, 'a1');
    await subscription.takes(1);
    verifySignature(subscription.receiver.requests[0]!, secrets[0]!.secret);
  });

  it('is rotated: both sign until the former one expires, then only the new one', async () => {
    const [former, next, last] = [secretOf(1), secretOf(2), secretOf(3)];
    const all = [former, next, last];
    const topic = await millrace().createTopic({ partitions: 1 });
    const subscription = await subscribe(topic, { secret: former });
    let events = 0;
    const signers = async (): Promise<readonly string[]> => {
      events += 1;
      await publishLabels(millrace(), topic, `a${events}`);
      await subscription.takes(events);
      return signedBy(subscription.receiver.requests.at(-1)!, all);
    };
    const rotate = (secret: string, previousExpiresInSeconds: number) =>
      millrace().must<Secrets>('POST', `${subscription.path}/secret/rotate`, {
        json: { secret, previousExpiresInSeconds },
      });
    expect(await signers()).toEqual([former]);
    const { secrets } = await rotate(next, 600);
    expect(secrets.map(({ secret }) => secret)).toEqual([next, former]);
    // Other processes get to know it a moment later.
    await eventually(signers, (by) => by.length === 2, 10);
    expect(await signers()).toEqual([former, next]);
    await rotate(last, 1);
    await eventually(signers, (by) => by.length === 1);
    expect(await signers()).toEqual([last]);
    const left = await millrace().must<Secrets>('GET', `${subscription.path}/secret`);
    expect(left.secrets).toEqual([{ secret: last, expiresAt: null }]);
  });
});

// A receiver that answers 410 gets no more events.
describe('a webhook whose receiver is gone', () => {
  const subscribe = webhooksOf(millrace);

  it('is disabled, gets no more events, and continues with the waiting ones once resumed', async () => {
    const topic = await millrace().createTopic({ partitions: 2 });
    const subscription = await subscribe(topic, { ordering: 'key' });
    const witness = await subscribe(topic);
    subscription.respond((label) => ({ status: label === 'a2' ? 410 : 200 }));
    await publishLabels(millrace(), topic, 'a1', 'a2');
    const { reason } = await eventually(
      () => subscription.show(),
      ({ status }) => status === 'disabled',
    );
    expect(reason).toBe('gone');
    await publishLabels(millrace(), topic, ...labels('a', 3, 3), ...labels('b', 3));
    await witness.takes(8);
    expect(subscription.arrived).toEqual(['a1', 'a2']);
    const { partitions, dead } = await subscription.shows(({ partitions: each }) =>
      each.some(({ behind }) => behind !== null),
    );
    expect(partitions.find(({ behind }) => behind !== null)?.behind?.reason).toBe('halted');
    expect(dead).toBe(0);
    subscription.respond(() => ({ status: 200 }));
    expect(await subscription.turn('resume')).toMatchObject({ status: 'active', reason: null });
    await subscription.takes(8);
    expect(inOrderByKey(subscription.taken)).toBe(true);
    await publishLabels(millrace(), topic, 'a6');
    expect((await subscription.takes(9)).toSorted()).toEqual(
      [...labels('a', 6), ...labels('b', 3)].toSorted(),
    );
  });
});
