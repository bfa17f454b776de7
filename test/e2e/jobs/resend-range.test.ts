import type { Millrace } from '@millrace/client';

import { startCommand } from '../../support/command-line.js';
import { produce } from '../../support/produce.js';
import { untilMatches, untilPasses } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';
import { labelsOf, QueueWorker } from '../support/queue-worker.js';

const millrace = useMillrace();

describe('the resend of a range to a queue', () => {
  let client: Millrace;
  let topic: string;
  const ALL = { from: 'earliest', to: 'latest' } as const;

  beforeEach(async () => {
    client = millrace().library();
    topic = await millrace().createTopic({ partitions: 2 });
  });

  /** A label's letter is its key. */
  const write = (labels: string[], more: object = {}) =>
    produce(
      millrace().installation.kafka.brokers,
      topic,
      labels.map((label) => ({ key: label[0], value: label, partition: 0, ...more })),
    );
  const queueWith = async (definition: object = {}) => {
    const id = await millrace().createQueue(topic, definition);
    const worker = new QueueWorker(millrace(), id);
    const finish = async (count: number) => {
      const labels: string[] = [];
      while (labels.length < count) {
        const messages = await worker.lease(1);
        await worker.settle('ack', messages);
        labels.push(...labelsOf(messages));
      }
      return labels;
    };
    return { id, worker, finish };
  };
  const resend = (id: string, body: object, by = client) =>
    by.subscriptions.resendRange(id, body) as Promise<{ id: string; confirmation: string }>;
  const ends = ({ id }: { id: string }, counts: object) =>
    untilMatches(() => client.subscriptions.operation(id), { status: 'done', ...counts });
  const command = (line: string) => {
    const { url, apiKey, fetch } = millrace().connection();
    return startCommand(line, { env: { MILLRACE_URL: url, MILLRACE_API_KEY: apiKey }, fetch })
      .ended;
  };

  it('runs only its period, in order, and never beside a live job of its key', async () => {
    const { id, worker, finish } = await queueWith({ queue: { ordering: 'key' } });
    const [from, to] = [Date.now() - 120_000, Date.now() - 60_000];
    await write(['a1'], { timestamp: String(from - 1) });
    await write(['a2', 'a3', 'b1'], { timestamp: String(from) });
    await write(['x1'], { timestamp: String(from - 86_400_000) });
    await write(['b2'], { timestamp: String(to) });
    await write(['d1'], { timestamp: String(to - 1) });
    await finish(7);
    await write(['a4']);
    const live = await worker.lease(1);
    const time = (ms: number) => ({ time: new Date(ms).toISOString() });
    const plan = await resend(id, { from: time(from), to: time(to), dryRun: true });
    expect(plan).toMatchObject({
      total: 4,
      isExact: true,
      hasGaps: false,
      partitions: [{ partition: 0, from: 1 }],
    });
    const operation = await resend(id, { confirmation: plan.confirmation });
    expect(await finish(2)).toEqual(['b1', 'd1']);
    await write(['c1']);
    expect(await finish(1)).toEqual(['c1']);
    await worker.settle('ack', live);
    expect(await finish(2)).toEqual(['a2', 'a3']);
    await ends(operation, { total: 4, delivered: 4, failed: 0 });
    expect(await resend(id, { confirmation: plan.confirmation })).toMatchObject({ status: 'done' });
    await client.waitUntilEmpty(id);
  });

  it('leaves out what the queue does not match, what was cancelled, and what is not due', async () => {
    const definition = { tenant: 'acme', filter: { exact: { type: 'paid' } } };
    const { id, finish } = await queueWith(definition);
    const publish = (data: string, more: object = {}) =>
      client.publish(topic, { key: 'k', type: 'paid', tenant: 'acme', data, ...more });
    await publish('foreign', { tenant: 'other' });
    await publish('filtered', { type: 'placed' });
    await publish('delayed', { delaySeconds: 3600 });
    await client.queue(id).cancel(await publish('cancelled'));
    await publish('wanted');
    await finish(1);
    const key = await millrace().createKey({ scopes: ['manage'], tenant: 'acme', topics: [topic] });
    const plan = await resend(id, { ...ALL, dryRun: true }, millrace().as(key).library());
    expect(plan).toMatchObject({ total: 1, downstream: { omissions: [expect.any(String)] } });
    expect(plan).not.toHaveProperty('partitions');
    const operation = await resend(id, ALL);
    expect(await finish(1)).toEqual(['wanted']);
    await ends(operation, { total: 1, delivered: 1 });
  });

  it('lets a live job pass most of a large range, and ends at a purge', async () => {
    await write(Array.from({ length: 3_000 }, (_, index) => `a${index}`));
    const { id, worker } = await queueWith({ start: 'latest' });
    const operation = await resend(id, ALL);
    await worker.lease(1);
    await write(['live']);
    // A count makes the queue read its topic to the end.
    await millrace().must('GET', `/v1/subscriptions/${id}/counts`);
    let before = 1;
    while (labelsOf(await worker.lease(1))[0] !== 'live') before += 1;
    expect(before).toBeLessThan(200);
    await client.queue(id).purge();
    await ends(operation, { total: 3_000, delivered: 0, failed: 3_000 });
    await client.waitUntilEmpty(id);
  });

  it('is not held up by running jobs, nor by those that wait for one key', async () => {
    const keys = Array.from({ length: 40 }, (_, index) => String.fromCharCode(65 + index));
    await write([...Array.from({ length: 40 }, (_, index) => `-${index}`), ...keys]);
    const { id, worker } = await queueWith({ start: 'latest', queue: { ordering: 'key' } });
    await resend(id, ALL);
    const labels: string[] = [];
    while (labels.length < 41) labels.push(...labelsOf(await worker.lease(1)));
    expect(labels.sort()).toEqual(['-0', ...keys]);
  });

  it('names the consumers downstream on the command line, and takes only named partitions', async () => {
    const { id, finish } = await queueWith();
    const [paid, dead] = [await millrace().createTopic(), await millrace().createTopic()];
    const next = await millrace().createQueue(paid, { queue: { deadLetterTopic: dead } });
    const last = await millrace().createStream(dead);
    const beside = await millrace().createStream(topic);
    await produce(millrace().installation.kafka.brokers, paid, [
      { value: '{}', headers: { 'millrace-causationsubscription': id } },
    ]);
    await write(['a1', 'a2']);
    await write(['b1'], { partition: 1 });
    await finish(3);
    const text = await untilPasses(async () => {
      const { stdout } = await command(`resend ${id} --from offset:0:1 --to latest --dry-run`);
      expect(stdout).toMatch(new RegExp(`resend 1 event[^]*${next} +1 +${paid}\n.*${last}`));
      return stdout;
    });
    expect(text).not.toContain(beside);
    const confirmed = command(/^millrace (.*)/m.exec(text)![1]!);
    expect(await finish(1)).toEqual(['a2']);
    expect(await confirmed).toMatchObject({ code: 0, stdout: 'Resent 1 event.\n' });
  });

  it.each([
    [{ from: 'earliest' }, /to should not be null/],
    [{ from: 'latest', to: 'earliest' }, /must not be after/],
    [{ from: { offsets: { 0: 0 } }, to: { offsets: { 1: 0 } } }, /the same partitions/],
  ])('refuses %j', async (range, message) => {
    const { id } = await queueWith();
    await write(['a1']);
    await expect(resend(id, range)).rejects.toThrow(message);
  });
});
