/** Unfinished work of each way to publish, on a topic of its own. */
import { createHmac } from 'node:crypto';

import { eventually } from '../eventually.js';
import { produce } from '../produce.js';
import { sqsClient, type SqsCredentials } from '../sqs.js';
import { untilMatches, untilPasses } from '../until-passes.js';
import { expectEvents, idsOf, WEEK_SECONDS, type Part, type Site, type Stored } from './site.js';

const dataOf = (events: readonly Stored[]) => events.map(({ event }) => event.data);

const pay = (site: Site, id: string, data: unknown = { id }) =>
  site.call('POST', `topics/payments/events?type=paid&id=${id}`, data);

/** A topic enforces a schema, and remembers an id. */
const deduplication: Part<null> = {
  async leave(site) {
    await site.putTopic('payments', { deduplicationSeconds: WEEK_SECONDS, enforceSchemas: true });
    await site.call('PUT', 'topics/payments/schemas/paid', { schema: { type: 'object' } });
    await pay(site, 'first');
    return null;
  },
  async check(site, _orders, _left, isFresh) {
    if (isFresh) expect(await pay(site, 'first')).toMatchObject({ duplicate: true, offset: 0 });
    await expect(pay(site, 'wrong', 1)).rejects.toThrow('SCHEMA');
    await pay(site, 'second');
    expect(dataOf(await site.events('payments'))).toEqual([{ id: 'first' }, { id: 'second' }]);
  },
};

const REMINDERS = 'topics/reminders/scheduled-events';

/** One scheduled event is published, and one waits for years. */
const scheduled: Part<{ messageId: string; publishAt: string; earlyId?: string }> = {
  async leave(site) {
    await site.putTopic('reminders');
    const early = await site.call<{ messageId: string }>(
      'POST',
      `${REMINDERS}?id=early&delaySeconds=0`,
      'early',
    );
    await untilMatches(() => site.call('GET', `${REMINDERS}/early`), { status: 'published' });
    const path = `${REMINDERS}?id=late&delaySeconds=${500 * WEEK_SECONDS}`;
    const late = await site.call<{ messageId: string; publishAt: string }>('POST', path, 'late');
    return { ...late, earlyId: early.messageId };
  },
  async check(site, _orders, { messageId, publishAt, earlyId }, isFresh) {
    // 0.1.0 did not store where it had published an event.
    if (isFresh && earlyId) {
      const body = { waits: [{ id: 'early', messageId: earlyId }], waitSeconds: 0 };
      await untilMatches(() => site.call('POST', 'topics/reminders/waits', body), {
        data: [{ finished: true }],
      });
    }
    if (Date.now() < Date.parse(publishAt)) {
      expect(await site.list(REMINDERS)).toMatchObject([{ status: 'waiting', publishAt }]);
      await site.call('PATCH', `${REMINDERS}/late`, { delaySeconds: 0 });
    }
    expect(await site.events('reminders', 2)).toMatchObject([
      { event: { data: 'early' } },
      { messageId, event: { data: 'late' } },
    ]);
  },
};

/** A schedule runs so often that runs fall into each stop. */
const cron: Part<Stored[]> = {
  async leave(site) {
    await site.putTopic('ticks');
    await site.call('PUT', 'schedules/tick', { cron: '*/3 * * * * *', topic: 'ticks', event: {} });
    return site.events('ticks', 1);
  },
  async check(site, _orders, before) {
    const runs = await site.events('ticks', (await site.events('ticks')).length + 1);
    expectEvents(
      runs.filter(({ offset }) => offset < before.length),
      before,
    );
    expect(idsOf(runs)).toEqual([...new Set(idsOf(runs))]);
    expect(await site.list('topics/ticks/scheduled-events?status=failed')).toEqual([]);
  },
};

const SECRET = 'the secret of a test';

async function push({ address }: Site, id: string): Promise<void> {
  const body = JSON.stringify({ id });
  const headers = {
    'content-type': 'application/json',
    'x-github-event': 'push',
    'x-github-delivery': id,
    'x-hub-signature-256': `sha256=${createHmac('sha256', SECRET).update(body).digest('hex')}`,
  };
  const send = async () => {
    const response = await fetch(`${address.url}/in/github`, { method: 'POST', headers, body });
    return `${response.status} ${await response.text()}`;
  };
  // A source answers before the provider's deadline, even if it has to ask for a retry.
  expect(await eventually(send, (answer) => !answer.startsWith('503'))).toMatch(/^20/);
}

/** A source has an encrypted secret, and remembers a provider's id. */
const source: Part<null> = {
  async leave(site) {
    await site.putTopic('pushes');
    await site.call('PUT', 'sources/github', {
      topic: 'pushes',
      provider: 'github',
      secrets: [SECRET],
    });
    await untilPasses(() => push(site, 'first'));
    return null;
  },
  async check(site, _orders, _left, isFresh) {
    if (isFresh) await push(site, 'first');
    await push(site, 'second');
    expect(dataOf(await site.events('pushes'))).toEqual([{ id: 'first' }, { id: 'second' }]);
  },
};

/** An SQS queue has a deleted message, and one that waits. */
const sqs: Part<{ key: SqsCredentials; MessageId?: string }> = {
  async leave(site) {
    const rights = { id: 'sqs', scopes: ['manage', 'publish', 'consume'], sqs: true };
    const { accessKeyId, secretAccessKey } = await site.call<SqsCredentials>(
      'POST',
      'keys',
      rights,
    );
    const key = { accessKeyId, secretAccessKey };
    const client = sqsClient(site.address.url, key);
    try {
      const { QueueUrl } = await client.createQueue({ QueueName: 'mails', tags: { team: 'a' } });
      await site.putTopic('mails');
      await client.sendMessage({ QueueUrl, MessageBody: 'deleted' });
      const receive = async () => (await client.receiveMessage({ QueueUrl })).Messages?.[0];
      const { ReceiptHandle } = (await eventually(receive, Boolean))!;
      await client.deleteMessage({ QueueUrl, ReceiptHandle });
      const { MessageId } = await client.sendMessage({ QueueUrl, MessageBody: 'waiting' });
      return { key, MessageId };
    } finally {
      client.destroy();
    }
  },
  async check(site, _orders, { key, MessageId }) {
    await untilMatches(() => site.call('GET', 'queues/mails/stats'), { waiting: 1, backlog: 1 });
    const client = sqsClient(site.address.url, key);
    try {
      const { QueueUrl } = await client.getQueueUrl({ QueueName: 'mails' });
      expect((await client.listQueueTags({ QueueUrl })).Tags).toEqual({ team: 'a' });
      const { Messages } = await client.receiveMessage({ QueueUrl, WaitTimeSeconds: 20 });
      expect(Messages).toMatchObject([{ MessageId, Body: 'waiting' }]);
    } finally {
      client.destroy();
    }
  },
};

/** A stream processor has written two results with one id, to a topic that ignores their headers. */
const processor: Part<Stored[]> = {
  async leave(site) {
    await site.putTopic('words', { cloudEventsHeaders: 'ignore' });
    const headers = { ce_specversion: '1.0', ce_id: 'input', ce_tenant: 'acme' };
    const results = ['a', 'b'].map((key) => ({ key, value: '{}', headers }));
    await produce([site.address.kafka], 'words', results);
    return site.events('words', 2);
  },
  async check(site, _orders, left) {
    expect(new Set(idsOf(left)).size).toBe(2);
    expectEvents(await site.events('words', 2), left);
  },
};

export const publishers = { deduplication, scheduled, cron, source, sqs, processor };
