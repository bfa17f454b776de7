import { eventually } from '../../support/eventually.js';
import {
  failing,
  inOrderByKey,
  keyOf,
  labels,
  latch,
  type LabelScript,
} from '../../support/labelled-receiver.js';
import { misbehave, type ReceivedRequest } from '../../support/receiver.js';
import { useMillrace } from '../../support/use-millrace.js';
import { publishLabels, webhooksOf } from '../support/webhooks.js';

const millrace = useMillrace();

const pausesMs = (requests: readonly ReceivedRequest[]): readonly number[] =>
  requests.slice(1).map(({ arrivedAt }, index) => arrivedAt - requests[index]!.arrivedAt);

const header = (name: string) => (request: ReceivedRequest) => String(request.headers[name]);

// Retries after failures: the schedule, and the pauses that the receiver asks for.
describe('a webhook that fails', () => {
  const subscribe = webhooksOf(millrace);
  const topicOfOne = () => millrace().createTopic({ partitions: 1 });

  it('is retried by its schedule, with the same id and a new timestamp', async () => {
    const topic = await topicOfOne();
    const retry = { maxAttempts: 5, backoffSeconds: [0, 0, 1, 600], jitter: 0 };
    const subscription = await subscribe(topic, { retry });
    const { receiver } = subscription;
    subscription.respond(() => ({ status: receiver.requests.length < 4 ? 500 : 200 }));
    const [published] = await publishLabels(millrace(), topic, 'a1');
    expect(await subscription.takes(1)).toEqual(['a1']);
    const { requests } = receiver;
    expect(new Set(requests.map(header('webhook-id')))).toEqual(new Set([published!.messageId]));
    expect(new Set(requests.map(({ body }) => body.toString())).size).toBe(1);
    expect(pausesMs(requests)[2]).toBeGreaterThanOrEqual(1_000);
    const [first, , , last] = requests.map((each) => Number(header('webhook-timestamp')(each)));
    expect(last).toBeGreaterThan(first!);
    expect(new Set(requests.map(header('webhook-signature'))).size).toBeGreaterThan(1);
    await subscription.shows(({ pending }) => pending === 0);
    expect(await subscription.deadLetters()).toEqual([]);
  });

  it('also delays its other events if the receiver asks for a pause', async () => {
    const topic = await topicOfOne();
    const subscription = await subscribe(topic, {
      retry: { maxAttempts: 2, backoffSeconds: [0], jitter: 0 },
    });
    const witness = await subscribe(topic);
    const { requests } = subscription.receiver;
    const later = { status: 503, headers: { 'retry-after': '2' } };
    subscription.respond(() => (requests.length === 1 ? later : { status: 200 }));
    await publishLabels(millrace(), topic, 'a1');
    await subscription.tried('a1', 1);
    await subscription.shows(({ running, retrying }) => running + retrying === 1);
    await publishLabels(millrace(), topic, 'b1', 'c1');
    await witness.takes(3);
    expect(subscription.arrived).toEqual(['a1']);
    await subscription.takes(3);
    for (const { arrivedAt } of requests.slice(1))
      expect(arrivedAt - requests[0]!.arrivedAt).toBeGreaterThanOrEqual(2_000);
  });

  it('applies a changed address to waiting events', async () => {
    const topic = await topicOfOne();
    const subscription = await subscribe(topic);
    const other = await subscribe(topic);
    subscription.respond(failing('a1'));
    await publishLabels(millrace(), topic, 'a1');
    await subscription.tried('a1', 2);
    await other.takes(1);
    const url = `${other.receiver.url}/moved`;
    await millrace().must('PATCH', subscription.path, { json: { webhook: { url } } });
    await other.tried('a1', 2);
    expect(other.receiver.requests.map(({ path }) => path)).toEqual(['/hook', '/moved']);
  });
});

// A receiver that rejects everything gets only probes, and no event is lost.
describe('a webhook whose receiver rejects everything', () => {
  const subscribe = webhooksOf(millrace);

  it('gets only probes, uses up no attempts, and gets all events later', async () => {
    const topic = await millrace().createTopic({ partitions: 2 });
    // One at a time: when the breaker opens, no other request is running. The default schedule
    // of these tests outlasts the 20 failures before, even if a single event has them all.
    const broken = await subscribe(topic, { ordering: 'key', concurrency: 1, timeoutSeconds: 60 });
    const other = await subscribe(topic);
    broken.respond(() => ({ status: 503 }));
    const keys = Array.from('abcdefghijklmnopqrstuvwxyz');
    await publishLabels(millrace(), topic, ...keys.map((key) => `${key}1`));
    await broken.shows(({ partitions }) =>
      partitions.some(({ behind }) => behind?.reason === 'breaker'),
    );
    const { requests } = broken.receiver;
    const before = requests.length;
    await publishLabels(millrace(), topic, ...keys.map((key) => `${key}2`));
    await other.takes(52);
    await broken.receiver.received(before + 1);
    const gate = latch();
    broken.respond(() => gate.opened.then(() => ({ status: 200 })));
    // With the next probe, the one before has failed. Only the 20 failures before count.
    await broken.receiver.received(before + 2);
    const attemptsUsed = async () =>
      (await broken.deliveries('limit=100')).data.reduce(
        (sum, { state, attempts }) => sum + attempts! - Number(state === 'running'),
        0,
      );
    await eventually(attemptsUsed, (used) => used >= 20);
    expect(await attemptsUsed()).toBe(20);
    gate.open();
    await publishLabels(millrace(), topic, ...labels('a', 2, 3));
    await broken.takes(54);
    // Twenty failures open it. The pause is a second at first, and doubles with each probe.
    const [first, second] = requests.slice(before);
    expect(first!.arrivedAt - requests[19]!.arrivedAt).toBeGreaterThanOrEqual(1_000);
    expect(second!.arrivedAt - first!.arrivedAt).toBeGreaterThanOrEqual(2_000);
    expect(new Set(broken.taken).size).toBe(54);
    expect(broken.taken).toHaveLength(54);
    expect(inOrderByKey(broken.taken)).toBe(true);
    await broken.shows(({ pending }) => pending === 0);
    expect(await broken.deadLetters()).toEqual([]);
  });
});

// Receivers that hang or fail do not affect others.
describe('a webhook whose receiver hangs', () => {
  const subscribe = webhooksOf(millrace, afterAll);

  it.concurrent.each(['none', 'key'])(
    'delays no other, and catches up once it responds (ordering %s)',
    async (ordering) => {
      const topic = await millrace().createTopic({ partitions: 2 });
      const slow = await subscribe(topic, { ordering, timeoutSeconds: 60, concurrency: 4 });
      const other = await subscribe(topic, { ordering });
      const gate = latch();
      slow.respond(async () => {
        await gate.opened;
        return { status: 200 };
      });
      const keys = ['a', 'b', 'c', 'd', 'e', 'f'];
      const publish = (from: number) =>
        Promise.all(keys.map((key) => publishLabels(millrace(), topic, ...labels(key, 20, from))));
      await publish(1);
      await other.takes(120);
      expect(slow.arrived).toHaveLength(4);
      await slow.shows(({ running, partitions }) => {
        const behind = partitions.some((each) => each.behind?.reason === 'full');
        return running === 4 && behind;
      });
      await publish(21);
      await other.takes(240);
      expect(slow.arrived).toHaveLength(4);
      gate.open();
      await slow.takes(240);
      await publishLabels(millrace(), topic, ...keys.map((key) => `${key}41`));
      await slow.takes(246);
      await slow.shows(({ pending }) => pending === 0);
      expect(new Set(slow.arrived).size).toBe(246);
      expect(slow.arrived).toHaveLength(246);
      if (ordering === 'key') expect(inOrderByKey(slow.taken)).toBe(true);
    },
  );

  it.concurrent('counts as failed after its timeout', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const retry = { maxAttempts: 1, jitter: 0 };
    const subscription = await subscribe(topic, { timeoutSeconds: 1, retry });
    subscription.respond(() => misbehave.hang());
    await publishLabels(millrace(), topic, 'a1');
    expect(await subscription.waitForDeadLetters(1)).toMatchObject([
      { eventId: 'a1', error: { code: 'WEBHOOKS.TIMEOUT_HEADERS' } },
    ]);
  });

  it('and fails delays only the key of its event', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const subscription = await subscribe(topic, { ordering: 'key', timeoutSeconds: 1 });
    let hangs = true;
    subscription.respond((label) =>
      hangs && keyOf(label) === 'a' ? misbehave.hang() : { status: 200 },
    );
    await publishLabels(millrace(), topic, 'a1', 'a2', ...labels('b', 5));
    await subscription.takes(5);
    await subscription.tried('a1', 2);
    expect(subscription.attemptsOf('a2')).toEqual([]);
    hangs = false;
    await subscription.takes(7);
    expect(subscription.taken.slice(5)).toEqual(['a1', 'a2']);
  });
});

const LATER = { maxAttempts: 2, backoffSeconds: [3_600], jitter: 0 };

/** Rejects the events of key `a`, like a receiver that has lost its secret. */
const refusesA: LabelScript = (label) =>
  label.startsWith('a') ? { status: 422, body: 'bad signature' } : { status: 200 };

// "Why did my webhook not arrive?"
describe('the undelivered events of a webhook', () => {
  const subscribe = webhooksOf(millrace);

  it('are retried at once on request, in the order of each key, without using up attempts', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const subscription = await subscribe(topic, { ordering: 'key', retry: LATER });
    subscription.respond(refusesA);
    const published = await publishLabels(millrace(), topic, 'a1', 'a2', 'b1', 'a3');
    await subscription.shows(({ waitingInOrder }) => waitingInOrder === 2);
    const plan = async () =>
      (await subscription.deliveries('state=retrying')).data.map((each) => [
        each.attempts,
        each.nextAttemptAt,
      ]);
    const before = await plan();
    expect(before).toEqual([[1, expect.any(String)]]);
    const failed = await subscription.operate('retry', { state: 'retrying' });
    expect(failed).toMatchObject({ type: 'retry', total: 3, delivered: 0, failed: 3 });
    expect(await plan()).toEqual(before);
    expect(subscription.attemptsOf('a1')).toHaveLength(2);
    subscription.respond(() => ({ status: 200 }));
    const messageIds = [published[1]!.messageId];
    const some = await subscription.operate('retry', { ids: messageIds });
    expect(some).toMatchObject({ total: 2, delivered: 2, failed: 0 });
    expect(await subscription.takes(4)).toEqual(['b1', 'a1', 'a2', 'a3']);
    expect(subscription.receiver.requests).toHaveLength(6);
  });

  it('are retried at once on request although the breaker is open', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const subscription = await subscribe(topic, { retry: LATER });
    subscription.respond(() => ({ status: 503 }));
    await publishLabels(millrace(), topic, ...labels('a', 30));
    await subscription.shows(({ partitions }) => partitions[0]!.behind?.reason === 'breaker');
    subscription.respond(() => ({ status: 200 }));
    await subscription.operate('retry', { state: 'retrying' });
    await subscription.takes(30);
    expect(new Set(subscription.taken).size).toBe(30);
  });
});
