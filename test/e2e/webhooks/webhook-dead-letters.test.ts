import type { TestDelivery } from '#model/deliveries/delivery-shapes.js';
import { eventually } from '../../support/eventually.js';
import { labels, type LabelScript } from '../../support/labelled-receiver.js';
import { verifySignature } from '../../support/receiver.js';
import { useMillrace } from '../../support/use-millrace.js';
import { dryRun, finished } from '../support/operations.js';
import { publishLabels, webhooksOf } from '../support/webhooks.js';

const millrace = useMillrace();

const allFail: LabelScript = () => ({ status: 500, body: 'not today' });
const allWork: LabelScript = () => ({ status: 200 });

// Dead letters of webhooks: listed, shown, redriven, deleted.
describe('a dead letter of a webhook', () => {
  const subscribe = webhooksOf(millrace);
  const once = { maxAttempts: 1, jitter: 0 };
  const deadLettered = async (webhook: Record<string, unknown>, ...events: readonly string[]) => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const subscription = await subscribe(topic, webhook);
    subscription.respond(allFail);
    const published = await publishLabels(millrace(), topic, ...events);
    const deadLetters = await subscription.waitForDeadLetters(events.length);
    return { topic, subscription, published, deadLetters };
  };

  it('is listed without its payload, and shown with its event', async () => {
    const retry = { maxAttempts: 3, backoffSeconds: [0, 0], jitter: 0 };
    const { subscription, published, deadLetters } = await deadLettered({ retry }, 'secret-data1');
    expect(subscription.arrived).toHaveLength(3);
    const [deadLetter] = deadLetters;
    expect(deadLetter).toEqual({
      id: published[0]!.messageId,
      messageId: published[0]!.messageId,
      partition: 0,
      offset: 0,
      key: 'secret-data',
      eventId: 'secret-data1',
      source: '/tests',
      type: 'told',
      attempts: 3,
      deadAt: expect.any(String),
      error: {
        code: 'WEBHOOKS.STATUS',
        message: 'The receiver answered 500.',
        status: 500,
        answer: 'not today',
      },
    });
    const path = `${subscription.path}/dead-letters/${deadLetter!.id}`;
    const { event, ...facts } = await millrace().must<{ event: unknown }>('GET', path);
    expect(facts).toEqual({ ...deadLetter, headers: [] });
    expect(event).toMatchObject({
      specversion: '1.0',
      id: 'secret-data1',
      partitionkey: 'secret-data',
      data: 'secret-data1',
    });
    expect(await subscription.stats()).toMatchObject({ pending: 0, dead: 1 });
  });

  it('appears once in the pages of a list', async () => {
    const { subscription, deadLetters } = await deadLettered({ retry: once }, ...labels('k', 5));
    const seen: string[] = [];
    for (let cursor: string | null = ''; cursor !== null;) {
      const query: string = `?limit=2${cursor === '' ? '' : `&cursor=${cursor}`}`;
      const page: { data: { eventId: string }[]; nextCursor: string | null } =
        await millrace().must('GET', `${subscription.path}/dead-letters${query}`);
      seen.push(...page.data.map(({ eventId }) => eventId));
      cursor = page.nextCursor;
    }
    expect(seen).toEqual(deadLetters.map(({ eventId }) => eventId));
  });

  it('is redriven with all its attempts, under its message id', async () => {
    const retry = { maxAttempts: 2, backoffSeconds: [0], jitter: 0 };
    const { subscription, published, deadLetters } = await deadLettered({ retry }, 'a1', 'b1');
    const [one] = deadLetters.filter(({ eventId }) => eventId === 'a1');
    subscription.respond((label) => ({
      status: subscription.attemptsOf(label).length === 3 ? 500 : 200,
    }));
    const done = await subscription.operate('retry', { ids: [one!.id] });
    expect(done).toMatchObject({ type: 'retry', total: 1, delivered: 1, failed: 0 });
    expect(done.finishedAt).not.toBeNull();
    expect(subscription.taken).toEqual(['a1']);
    const attempts = subscription.attemptsOf('a1');
    expect(attempts).toHaveLength(4);
    const [{ messageId } = { messageId: '' }] = published;
    const ids = attempts.map(({ headers }) => headers['webhook-id']);
    expect(new Set(ids)).toEqual(new Set([messageId]));
    expect((await subscription.deadLetters()).map(({ eventId }) => eventId)).toEqual(['b1']);
  });

  it('can be selected for a redrive by a filter over its event', async () => {
    const { subscription } = await deadLettered({ retry: once }, 'a1', 'b1', 'a2');
    subscription.respond(allWork);
    const filter = { prefix: { id: 'a' } };
    const done = await subscription.operate('retry', { state: 'dead', filter });
    expect(done).toMatchObject({ total: 2, delivered: 2, failed: 0 });
    expect(subscription.taken.toSorted()).toEqual(['a1', 'a2']);
    expect((await subscription.deadLetters()).map(({ eventId }) => eventId)).toEqual(['b1']);
  });

  it('is redriven by a confirmation only if the dry run has counted it', async () => {
    const { topic, subscription } = await deadLettered({ retry: once }, 'a1', 'a2', 'b1');
    const path = `${subscription.path}/retry`;
    const confirm = await dryRun(millrace(), path, {
      state: 'dead',
      filter: { prefix: { id: 'a' } },
    });
    await subscription.operate('retry', { state: 'dead', filter: { exact: { id: 'a2' } } });
    await publishLabels(millrace(), topic, 'a3');
    await subscription.waitForDeadLetters(4);
    subscription.respond(allWork);
    expect(await finished(millrace(), await confirm())).toMatchObject({ total: 1, delivered: 1 });
    expect(subscription.taken).toEqual(['a1']);
  });

  it('is redriven with all others in the order of offsets, one per key at a time', async () => {
    const events = [1, 2, 3, 4].flatMap((n) => [`a${n}`, `b${n}`]);
    const { subscription } = await deadLettered({ retry: once }, ...events);
    let arrivals = 0;
    subscription.respond(async () => {
      const before = ++arrivals;
      // Long enough for another event to arrive if it were sent.
      if (before < events.length)
        await eventually(
          () => arrivals,
          (count) => count > before,
          0.2,
        ).catch(() => 0);
      return { status: 200 };
    });
    const before = subscription.receiver.requests.length;
    const done = await subscription.operate('retry', { state: 'dead' });
    expect(done).toMatchObject({ total: 8, delivered: 8, failed: 0 });
    const again = subscription.arrived.slice(before);
    for (const key of ['a', 'b'])
      expect(again.filter((label) => label.startsWith(key))).toEqual(labels(key, 4));
    expect(subscription.mostAtOnceOfAKey).toBe(1);
    expect(await subscription.deadLetters()).toEqual([]);
  });

  it('of a paused webhook is redriven when it resumes', async () => {
    const { topic, subscription } = await deadLettered({ retry: once }, ...labels('a', 2));
    const witness = await subscribe(topic);
    subscription.respond(allWork);
    await subscription.turn('pause');
    const done = subscription.operate('retry', { state: 'dead' });
    await subscription.shows(({ waiting, dead }) => waiting === 2 && dead === 0);
    await publishLabels(millrace(), topic, 'b1');
    await witness.takes(1);
    expect(subscription.taken).toEqual([]);
    await subscription.turn('resume');
    expect(await done).toMatchObject({ total: 2, delivered: 2 });
    await subscription.takes(3);
    expect(subscription.taken.filter((label) => label !== 'b1')).toEqual(labels('a', 2));
  });

  it('that fails again becomes a dead letter again, and the operation at the returned URL counts it', async () => {
    const { subscription } = await deadLettered({ retry: once }, 'a1', 'b1');
    subscription.respond((label) => ({ status: label === 'a1' ? 500 : 200 }));
    const started = await millrace().call('POST', `${subscription.path}/retry`, {
      json: { state: 'dead' },
    });
    expect(started).toMatchObject({
      status: 202,
      location: `/v1/operations/${String(started.body['id'])}`,
      body: { type: 'retry', total: 2, finishedAt: null },
    });
    expect(await finished(millrace(), started)).toMatchObject({
      total: 2,
      delivered: 1,
      failed: 1,
    });
    expect(await subscription.deadLetters()).toMatchObject([{ eventId: 'a1', attempts: 1 }]);
  });

  it('is the newest one, if its event was published twice', async () => {
    const { topic, subscription, deadLetters } = await deadLettered({ retry: once }, 'a1');
    await publishLabels(millrace(), topic, 'a1');
    await subscription.waitForDeadLetters(2);
    const path = `${subscription.path}/dead-letters/${deadLetters[0]!.id}`;
    expect(await millrace().must('GET', path)).toMatchObject({ offset: 1 });
    expect((await millrace().call('DELETE', path)).status).toBe(409);
    await millrace().must('DELETE', `${path}?partition=0&offset=1`);
    expect(await subscription.deadLetters()).toMatchObject([{ offset: 0 }]);
  });

  it('can be deleted for good', async () => {
    const { topic, subscription, deadLetters } = await deadLettered({ retry: once }, 'a1', 'b1');
    const path = (id: string) => `${subscription.path}/dead-letters/${id}`;
    const [first] = deadLetters;
    expect((await millrace().call('DELETE', path(first!.id))).status).toBe(204);
    expect((await subscription.deadLetters()).map(({ id }) => id)).toEqual([deadLetters[1]!.id]);
    for (const method of ['GET', 'DELETE']) {
      const { status, body } = await millrace().call(method, path(first!.id));
      expect([status, body['code']]).toEqual([404, 'SUBSCRIPTIONS.DEAD_LETTER_NOT_FOUND']);
    }
    subscription.respond(allWork);
    expect(await subscription.operate('retry', { state: 'dead' })).toMatchObject({ total: 1 });
    await publishLabels(millrace(), topic, 'c1');
    await subscription.takes(2);
    expect(subscription.taken.toSorted()).toEqual([deadLetters[1]!.eventId, 'c1'].toSorted());
  });

  it('of another tenant is not found', async () => {
    const { subscription, deadLetters } = await deadLettered({ retry: once }, 'a1');
    const { subscription: other } = await deadLettered({ retry: once }, 'b1');
    const path = `${other.path}/dead-letters/${deadLetters[0]!.id}`;
    expect((await millrace().call('GET', path)).status).toBe(404);
    const done = await other.operate('retry', { ids: [deadLetters[0]!.id] });
    expect(done).toMatchObject({ total: 0, delivered: 0 });
    expect(await subscription.deadLetters()).toHaveLength(1);
  });
});

const SECRET = `whsec_${Buffer.alloc(32, 5).toString('base64')}`;

// Deliveries on request: resent events, and a test of the endpoint.
describe('a webhook', () => {
  const subscribe = webhooksOf(millrace);

  it('gets resent events, which are one operation', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const subscription = await subscribe(topic, { ordering: 'key' });
    const published = await publishLabels(millrace(), topic, 'k1', 'k2', 'k3', 'k4');
    await subscription.takes(4);
    const events = [3, 1].map((offset) => ({ partition: 0, offset }));
    const done = await subscription.operate('resend', { events });
    expect(done).toMatchObject({ type: 'resend', total: 2, delivered: 2, failed: 0 });
    expect(subscription.taken).toEqual(['k1', 'k2', 'k3', 'k4', 'k2', 'k4']);
    const ids = subscription.attemptsOf('k2').map(({ headers }) => headers['webhook-id']);
    expect(ids).toEqual([published[1]!.messageId, published[1]!.messageId]);
    expect((await subscription.shows(({ pending }) => pending === 0)).dead).toBe(0);
  });

  it('can get resent events from before its start, and those that its filter excludes', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    await publishLabels(millrace(), topic, 'old1');
    const subscription = await subscribe(topic, {}, { filter: { exact: { id: 'new1' } } });
    const events = [{ partition: 0, offset: 0 }];
    expect(await subscription.operate('resend', { events })).toMatchObject({ delivered: 1 });
    await publishLabels(millrace(), topic, 'new1');
    expect(await subscription.takes(2)).toEqual(['old1', 'new1']);
  });

  it('can be tested with one signed event, whose result is returned', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const { receiver, path } = await subscribe(topic, { secret: SECRET });
    receiver.respond(() => ({ status: 202 }));
    await millrace().must('POST', `${path}/pause`);
    const tested = await millrace().must<TestDelivery>('POST', `${path}/test`);
    expect(tested).toMatchObject({ delivered: true, status: 202, error: null });
    const [request] = receiver.requests;
    verifySignature(request!, SECRET);
    expect(request!.headers['webhook-id']).toBe(tested.messageId);
    expect(JSON.parse(request!.body.toString())).toMatchObject({ type: 'millrace.test' });
    const event = { type: 'order.paid', data: { total: 1 } };
    await millrace().must('POST', `${path}/test`, { json: { event } });
    expect(JSON.parse(receiver.requests[1]!.body.toString())).toMatchObject(event);
  });

  it('can be tested with a receiver that fails, without a retry or a dead letter', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const subscription = await subscribe(topic, {
      retry: { maxAttempts: 2, backoffSeconds: [0], jitter: 0 },
    });
    const { receiver, path } = subscription;
    receiver.respond(() => ({ status: 418, body: 'short and stout' }));
    const tested = await millrace().must<TestDelivery>('POST', `${path}/test`);
    expect(tested).toMatchObject({
      delivered: false,
      status: 418,
      error: { code: 'WEBHOOKS.STATUS', status: 418, answer: 'short and stout' },
    });
    subscription.respond(() => ({ status: 200 }));
    await publishLabels(millrace(), topic, 'a1');
    await subscription.takes(1);
    expect(receiver.requests).toHaveLength(2);
    expect(await subscription.deadLetters()).toEqual([]);
  });
});
