import type { SQS } from '@aws-sdk/client-sqs';

import { MAX_EVENT_BYTES } from '#modules/sqs/domain/queue.js';
import { sqsActions } from '../../support/access-table.js';
import { uniqueName } from '../../support/client.js';
import { createKafkaTopic } from '../../support/create-kafka-topic.js';
import { eventually } from '../../support/eventually.js';
import { foreignKafka } from '../../support/kafka-groups.js';
import { Receiver } from '../../support/receiver.js';
import { callAction, postToQueue } from '../../support/sqs.js';
import { untilMatches, untilPasses } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';
import { arnOf, nameOf, redriveTo, sqsFrontOf } from '../support/sqs-front.js';

const millrace = useMillrace();

const UUID = /^[0-9a-f]{8}-[0-9a-f]{4}-[48][0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/;
const MISSING = 'AWS.SimpleQueueService.NonExistentQueue';
const text = (StringValue: string) => ({ DataType: 'String', StringValue });
const codeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'ok',
    (error: Error & { Code?: string }) => error.Code ?? String(error),
  );
const statusOf = async (path: string) => (await millrace().call('GET', path)).status;

describe('the SQS front', () => {
  const { url, sqs, createKey, connect, createQueue, receive, attributes, untilCounts } =
    sqsFrontOf(millrace);

  describe('a message', () => {
    it.concurrent('reaches a waiting worker with its attributes, and is gone after its delete', async () => {
      const QueueUrl = await createQueue();
      const waiting = receive(QueueUrl);
      const MessageBody = '{"specversion":"1.0", "n":9007199254740993} \u{1f600}';
      const MessageAttributes = {
        'Order.Id': text('a\u0085"b"'),
        bytes: { DataType: 'Binary.png', BinaryValue: Uint8Array.of(0, 255) },
      };
      const sent = await sqs().sendMessage({ QueueUrl, MessageBody, MessageAttributes });
      const [message] = await waiting;
      expect(sent.MessageId).toMatch(UUID);
      expect(message).toMatchObject({
        MessageId: sent.MessageId,
        Body: MessageBody,
        MessageAttributes,
        MD5OfMessageAttributes: sent.MD5OfMessageAttributes,
        Attributes: { ApproximateReceiveCount: '1' },
      });
      await untilCounts(QueueUrl, 0, 1, 0);
      await sqs().deleteMessage({ QueueUrl, ReceiptHandle: message.ReceiptHandle });
      await untilCounts(QueueUrl, 0, 0, 0);
      expect(await sqs().receiveMessage({ QueueUrl })).not.toHaveProperty('Messages');
    });

    it.concurrent("can be posted to its queue's URL", async () => {
      const [QueueUrl, key] = await Promise.all([createQueue(), createKey()]);
      for (const end of ['', '/']) expect(await postToQueue(QueueUrl + end, key)).toBe(200);
      expect(await postToQueue(`${url()}v1/nothing`, key)).toBe(404);
      await untilCounts(QueueUrl, 2, 0, 0);
    });

    it('may have 1 MiB in its body or its attributes, also as a dead letter', async () => {
      const dead = await createQueue();
      const QueueUrl = await createQueue(redriveTo(dead));
      const body = '"'.repeat(1_048_576);
      const MessageAttributes = { a: text(body.slice(8)) };
      await sqs().sendMessage({ QueueUrl, MessageBody: body });
      await sqs().sendMessage({ QueueUrl, MessageBody: 'x', MessageAttributes });
      expect(await codeOf(sqs().sendMessage({ QueueUrl, MessageBody: `${body}x` }))).toBe(
        'InvalidParameterValue',
      );
      await receive(QueueUrl, 2, { VisibilityTimeout: 0 });
      const sizes = (await receive(dead, 2)).map(
        (each) => (each.MessageAttributes?.['a']?.StringValue ?? each.Body!).length,
      );
      expect(new Set(sizes)).toEqual(new Set([1_048_568, 1_048_576]));
    });

    it.concurrent('comes again without a limit, and an outdated handle deletes nothing', async () => {
      const QueueUrl = await createQueue({ VisibilityTimeout: '0' });
      await sqs().sendMessage({ QueueUrl, MessageBody: 'again' });
      const [first] = await receive(QueueUrl, 11, { VisibilityTimeout: undefined });
      const [{ ReceiptHandle }] = await receive(QueueUrl);
      await sqs().deleteMessage({ QueueUrl, ReceiptHandle: first.ReceiptHandle });
      await sqs().changeMessageVisibility({ QueueUrl, ReceiptHandle, VisibilityTimeout: 0 });
      const [last] = await receive(QueueUrl, 1, { VisibilityTimeout: 0 });
      expect(last.Attributes).toEqual({ ...first.Attributes, ApproximateReceiveCount: '13' });
      await untilCounts(QueueUrl, 1, 0, 0);
      await sqs().changeMessageVisibility({
        QueueUrl,
        ReceiptHandle: last.ReceiptHandle,
        VisibilityTimeout: 600,
      });
      await untilCounts(QueueUrl, 0, 1, 0);
    });

    it.concurrent("waits for the queue's delay unless it asks for none, and a purge ends both", async () => {
      const QueueUrl = await createQueue({ DelaySeconds: '900' });
      await sqs().sendMessage({ QueueUrl, MessageBody: 'later' });
      await sqs().sendMessage({ QueueUrl, MessageBody: 'now', DelaySeconds: 0 });
      expect(await receive(QueueUrl)).toMatchObject([{ Body: 'now' }]);
      await untilCounts(QueueUrl, 0, 1, 1);
      await sqs().purgeQueue({ QueueUrl });
      await untilCounts(QueueUrl, 0, 0, 0);
    });

    it("passes or fails a tenant's rate with its whole batch", async () => {
      const [tenant, topic] = [uniqueName('slow'), await millrace().createTopic({ partitions: 3 })];
      await millrace().must('PUT', `/v1/tenants/${tenant}`, {
        json: { limits: { eventsPerSecond: 1 } },
      });
      await millrace().must('PUT', `/v1/subscriptions/${tenant}`, {
        json: { topic, tenant, kind: 'queue' },
      });
      const { QueueUrl } = await sqs().getQueueUrl({ QueueName: tenant });
      const client = connect(await createKey(), { maxAttempts: 1 });
      const Entries = [...'abcdefghij'].map((Id) => ({ Id, MessageBody: Id }));
      const stored = new Set<number>();
      const send = async () => {
        const { Successful } = await client.sendMessageBatch({ QueueUrl, Entries });
        stored.add(Successful!.length);
      };
      await eventually(
        () => codeOf(send()),
        (code) => code === 'RequestThrottled',
      );
      expect([...stored]).toEqual([10]);
    });

    it.concurrent('has its own result in a batch', async () => {
      const QueueUrl = await createQueue();
      const Entries = ['good', '\0'].map((MessageBody, at) => ({ Id: `e${at}`, MessageBody }));
      expect(await sqs().sendMessageBatch({ QueueUrl, Entries })).toMatchObject({
        Successful: [{ Id: 'e0' }],
        Failed: [{ Id: 'e1', Code: 'InvalidMessageContents', SenderFault: true }],
      });
      const [{ ReceiptHandle, MessageId }] = await receive(QueueUrl);
      const handles = [
        { Id: 'bad', ReceiptHandle: 'x' },
        { Id: 'good', ReceiptHandle, VisibilityTimeout: 60 },
      ];
      const expected = {
        Successful: [{ Id: 'good' }],
        Failed: [{ Id: 'bad', Code: 'ReceiptHandleIsInvalid' }],
      };
      expect(
        await sqs().changeMessageVisibilityBatch({ QueueUrl, Entries: handles }),
      ).toMatchObject(expected);
      expect(await sqs().deleteMessageBatch({ QueueUrl, Entries: handles })).toMatchObject(
        expected,
      );
      const deleted = { Id: MessageId, ReceiptHandle, VisibilityTimeout: 0 };
      expect(
        await sqs().changeMessageVisibilityBatch({ QueueUrl, Entries: [deleted] }),
      ).toMatchObject({ Failed: [{ Code: 'ReceiptHandleIsInvalid' }] });
      expect(await codeOf(sqs().changeMessageVisibility({ QueueUrl, ...deleted }))).toBe(
        'InvalidParameterValue',
      );
    });

    it.concurrent('keeps its place in a FIFO group, and is dropped as a repeat after a delete, but not after a purge', async () => {
      const QueueUrl = await createQueue({ FifoQueue: 'true', ContentBasedDeduplication: 'true' });
      const send = (MessageBody: string) =>
        sqs().sendMessage({ QueueUrl, MessageBody, MessageGroupId: MessageBody[0] });
      const { MessageId, SequenceNumber } = await send('a1');
      await send('a2');
      await send('b1');
      const heads = await receive(QueueUrl, 2);
      expect(heads).toMatchObject([{ Body: 'a1', Attributes: { SequenceNumber } }, { Body: 'b1' }]);
      await sqs().deleteMessage({ QueueUrl, ReceiptHandle: heads[0].ReceiptHandle });
      expect(await send('a1')).toMatchObject({ MessageId, SequenceNumber });
      expect(await receive(QueueUrl)).toMatchObject([{ Body: 'a2' }]);
      await untilCounts(QueueUrl, 0, 2, 0);
      await sqs().purgeQueue({ QueueUrl });
      expect((await send('a1')).MessageId).not.toBe(MessageId);
    });
  });

  describe('a queue', () => {
    it('is created once by workers that start together, under a name that is no id', async () => {
      const QueueName = uniqueName('Topic').padEnd(80, 'X');
      const Attributes = { VisibilityTimeout: '1800', KmsMasterKeyId: 'alias/a' };
      const create = () => sqs().createQueue({ QueueName, Attributes, tags: { a: '1', b: '2' } });
      const QueueUrl = `${url()}000000000000/${QueueName}`;
      for (const created of await Promise.all([create(), create(), create()]))
        expect(created.QueueUrl).toBe(QueueUrl);
      expect((await sqs().listQueues({ QueueNamePrefix: QueueName })).QueueUrls).toEqual([
        QueueUrl,
      ]);
      expect(await codeOf(sqs().getQueueUrl({ QueueName: QueueName.toLowerCase() }))).toBe(MISSING);

      const changes = { VisibilityTimeout: '5', MessageRetentionPeriod: '600' };
      await sqs().setQueueAttributes({ QueueUrl, Attributes: changes });
      await sqs().tagQueue({ QueueUrl, Tags: { c: '3' } });
      await sqs().untagQueue({ QueueUrl, TagKeys: ['a'] });
      expect(await attributes(QueueUrl)).toMatchObject({ ...Attributes, ...changes });
      expect((await sqs().listQueueTags({ QueueUrl })).Tags).toEqual({ b: '2', c: '3' });
      await expect(create()).rejects.toMatchObject({
        name: 'QueueNameExists',
        Code: 'QueueAlreadyExists',
      });
    });

    it.concurrent("does not take another program's topic, although its settings fit", async () => {
      const topic = uniqueName('adopted');
      const admin = foreignKafka(millrace().installation.kafka.brokers).admin();
      const configEntries = [{ name: 'retention.ms', value: '345600000' }];
      await admin.connect();
      await createKafkaTopic(admin, { topic, numPartitions: 1, configEntries });
      await admin.disconnect();
      expect(await codeOf(sqs().createQueue({ QueueName: topic }))).toBe('QueueAlreadyExists');
      expect(await statusOf(`/v1/topics/${topic}`)).toBe(404);
    });

    it.concurrent('gets a short retention and a shorter delay at once, also if its topic kept events for ever', async () => {
      const QueueUrl = await createQueue({ DelaySeconds: '900' });
      await millrace().must('PUT', `/v1/topics/${nameOf(QueueUrl)}`, {
        json: { retentionSeconds: -1 },
      });
      const Attributes = { DelaySeconds: '5', MessageRetentionPeriod: '60' };
      await sqs().setQueueAttributes({ QueueUrl, Attributes });
      expect(await attributes(QueueUrl)).toMatchObject(Attributes);
    });

    it.concurrent('takes its topic along when it is deleted, and ends the polls that wait', async () => {
      const QueueUrl = await createQueue();
      const waiting = codeOf(receive(QueueUrl));
      await sqs().deleteQueue({ QueueUrl });
      expect(await waiting).toBe(MISSING);
      expect(await statusOf(`/v1/topics/${nameOf(QueueUrl)}`)).toBe(404);
    });

    it.concurrent('shares its messages with a webhook, whose topic outlives the queue', async () => {
      const QueueUrl = await createQueue({ ReceiveMessageWaitTimeSeconds: '9' });
      const QueueName = nameOf(QueueUrl);
      const receiver = await Receiver.listen();
      try {
        await millrace().createWebhook(QueueName, { url: receiver.url });
        await sqs().sendMessage({ QueueUrl, MessageBody: 'old' });
        await sqs().deleteQueue({ QueueUrl });
        await sqs().createQueue({ QueueName });
        await sqs().sendMessage({ QueueUrl, MessageBody: 'new' });
        expect(await receive(QueueUrl)).toMatchObject([{ Body: 'new' }]);
        expect(await attributes(QueueUrl)).toMatchObject({ ReceiveMessageWaitTimeSeconds: '0' });
        const payloads = (await receiver.received(2)).map(
          ({ body }) => JSON.parse(String(body)) as { data: string },
        );
        expect(new Set(payloads.map(({ data }) => data))).toEqual(new Set(['old', 'new']));
      } finally {
        await receiver.close();
      }
    });

    it.concurrent('from REST works under its id, and its topic is never changed or deleted', async () => {
      const topic = await millrace().createTopic({ maxEventBytes: MAX_EVENT_BYTES });
      const QueueUrl = await millrace().createQueue(topic, { filter: { exact: { type: 'paid' } } });
      const body = '{"n": 9007199254740993}';
      const headers = { 'content-type': 'application/json' };
      await millrace().must('POST', `/v1/topics/${topic}/events?type=paid`, { body, headers });
      const MessageAttributes = { 'ce-type': text('paid') };
      expect(await receive(QueueUrl)).toMatchObject([
        { Body: body, MessageId: expect.stringMatching(UUID), MessageAttributes },
      ]);

      await expect(sqs().sendMessage({ QueueUrl, MessageBody: 'x' })).rejects.toThrow(/filter/);
      await sqs().sendMessage({ QueueUrl, MessageBody: 'typed', MessageAttributes });
      expect(await receive(QueueUrl)).toMatchObject([{ Body: 'typed' }]);

      await sqs().setQueueAttributes({ QueueUrl, Attributes: { RedrivePolicy: '' } });
      expect(await millrace().must('GET', `/v1/subscriptions/${QueueUrl}`)).toMatchObject({
        queue: { retry: { maxAttempts: 10, maxLostLeases: 3 } },
      });
      const Attributes = { MessageRetentionPeriod: '60' };
      await expect(sqs().setQueueAttributes({ QueueUrl, Attributes })).rejects.toThrow(
        /all readers/,
      );
      expect(await codeOf(sqs().createQueue({ QueueName: topic }))).toBe('QueueAlreadyExists');
      await sqs().deleteQueue({ QueueUrl });
      expect(await statusOf(`/v1/subscriptions/${QueueUrl}`)).toBe(404);
      expect(await statusOf(`/v1/topics/${topic}`)).toBe(200);
    });
  });

  describe('a dead-letter queue', () => {
    const lastTask = async (dead: string) =>
      (await sqs().listMessageMoveTasks({ SourceArn: arnOf(dead) })).Results![0]!;

    it.concurrent('gets a message with its id and count, and a move task returns it', async () => {
      const dead = await createQueue();
      const QueueUrl = await createQueue(redriveTo(dead, 2));
      expect(await attributes(QueueUrl)).toMatchObject(redriveTo(dead, 2));
      expect((await sqs().listDeadLetterSourceQueues({ QueueUrl: dead })).queueUrls).toEqual([
        QueueUrl,
      ]);
      const MessageAttributes = { a: text('b') };
      const { MessageId } = await sqs().sendMessage({
        QueueUrl,
        MessageBody: 'bad',
        MessageAttributes,
      });
      await receive(QueueUrl, 2, { VisibilityTimeout: 0 });
      const Attributes = {
        ApproximateReceiveCount: '3',
        DeadLetterQueueSourceArn: arnOf(QueueUrl),
      };
      expect(await receive(dead, 1, { VisibilityTimeout: 0 })).toMatchObject([
        { MessageId, MessageAttributes, Attributes },
      ]);

      await sqs().startMessageMoveTask({ SourceArn: arnOf(dead) });
      expect(await receive(QueueUrl)).toMatchObject([
        { Body: 'bad', MessageAttributes, Attributes: { ApproximateReceiveCount: '1' } },
      ]);
      await untilMatches(() => lastTask(dead), {
        Status: 'COMPLETED',
        ApproximateNumberOfMessagesMoved: 1,
      });
      await untilCounts(dead, 0, 0, 0);

      await sqs().setQueueAttributes({ QueueUrl, Attributes: { RedrivePolicy: '' } });
      expect(await millrace().must('GET', `/v1/subscriptions/${nameOf(QueueUrl)}`)).toMatchObject({
        queue: { retry: { maxAttempts: null, maxLostLeases: null }, deadLetterTopic: null },
      });
    });

    it.concurrent('keeps its messages if a task fails, is cancelled or loses its key', async () => {
      const dead = await createQueue();
      const task = {
        SourceArn: arnOf(dead),
        DestinationArn: arnOf(await createQueue(redriveTo(dead))),
      };
      await sqs().sendMessage({ QueueUrl: dead, MessageBody: 'from nowhere' });
      await sqs().startMessageMoveTask({ SourceArn: task.SourceArn });
      await untilMatches(() => lastTask(dead), {
        Status: 'FAILED',
        FailureReason: 'CouldNotDetermineMessageSource',
      });

      // A task waits for a message that a worker has.
      await receive(dead);
      const { TaskHandle } = await sqs().startMessageMoveTask(task);
      await expect(sqs().startMessageMoveTask(task)).rejects.toThrow(/already a task/);
      const stranger = connect(await createKey({ tenant: 'stranger' }));
      expect(await codeOf(stranger.cancelMessageMoveTask({ TaskHandle }))).toBe(
        'ResourceNotFoundException',
      );
      await sqs().cancelMessageMoveTask({ TaskHandle });
      expect(await lastTask(dead)).toMatchObject({ Status: 'CANCELLED' });

      const key = await createKey();
      await connect(key).startMessageMoveTask(task);
      await millrace().must('DELETE', `/v1/keys/${key.id}`);
      await untilMatches(() => lastTask(dead), {
        Status: 'FAILED',
        FailureReason: expect.stringContaining('AUTH.KEY_INVALID'),
      });
      await untilCounts(dead, 0, 1, 0);
    });

    it.concurrent('is not deleted while its topic would take dead letters that no queue gets', async () => {
      const dead = await createQueue();
      await createQueue(redriveTo(dead));
      await millrace().createStream(nameOf(dead));
      await expect(sqs().deleteQueue({ QueueUrl: dead })).rejects.toThrow(/would reach no queue/);
    });

    it.concurrent('is a target only for a key that may publish there', async () => {
      const [dead, QueueUrl] = await Promise.all([createQueue(), createQueue()]);
      const manager = connect(await createKey({ scopes: ['manage'] }));
      const limited = connect(
        await createKey({ topics: [], subscriptions: [dead, QueueUrl].map(nameOf) }),
      );
      const policy = { QueueUrl, Attributes: redriveTo(dead) };
      expect(await codeOf(manager.setQueueAttributes(policy))).toBe('AccessDenied');
      expect(await codeOf(limited.setQueueAttributes(policy))).toBe('AccessDenied');
      await sqs().setQueueAttributes(policy);
      expect(await codeOf(limited.startMessageMoveTask({ SourceArn: arnOf(dead) }))).toBe(
        'AccessDenied',
      );
    });
  });

  describe('a key', () => {
    const call = (client: SQS, action: string, queue: string): Promise<string> =>
      codeOf(callAction(client, action, queue));

    it('needs the scopes in the table', async () => {
      const queue = nameOf(await createQueue());
      for (const scope of ['read', 'publish', 'consume', 'manage']) {
        const client = connect(await createKey({ scopes: [scope] }));
        for (const [action, needed] of Object.entries(sqsActions)) {
          const isDenied = (await call(client, action, queue)) === 'AccessDenied';
          expect([scope, action, isDenied]).toEqual([
            scope,
            action,
            needed.some((each) => each !== scope),
          ]);
        }
      }
    });

    it('finds no queue beyond its limits', async () => {
      const queue = await millrace().createQueue(await millrace().createTopic(), {
        tenant: 'acme',
      });
      for (const limit of [
        { tenant: uniqueName('t') },
        { topics: ['none'] },
        { subscriptions: ['none'], publishTopics: [] },
      ]) {
        const client = connect(await createKey(limit));
        expect(await client.listQueues({})).not.toHaveProperty('QueueUrls');
        for (const action of Object.keys(sqsActions)) {
          const expected =
            { ListQueues: 'ok', CreateQueue: 'AccessDenied' }[action] ??
            (action.includes('MoveTask') ? 'ResourceNotFoundException' : MISSING);
          expect([action, await call(client, action, queue)]).toEqual([action, expected]);
        }
      }
    });

    it('of a tenant sends as that tenant, and only the operator can name another', async () => {
      const topic = await millrace().createTopic({ partitions: 1 });
      const own = await millrace().createQueue(topic, { tenant: 'acme' });
      const other = await millrace().createQueue(topic, { tenant: 'globex' });
      const MessageAttributes = { 'ce-tenant': text('globex') };
      const acme = connect(await createKey({ tenant: 'acme', topics: [topic] }));
      await expect(
        acme.sendMessage({ QueueUrl: own, MessageBody: 'x', MessageAttributes }),
      ).rejects.toThrow(/another tenant/);
      await acme.sendMessage({ QueueUrl: own, MessageBody: 'a' });
      const QueueUrl = await millrace().createQueue(topic);
      await sqs().sendMessage({ QueueUrl, MessageBody: 'g', MessageAttributes });
      expect(await receive(own)).toMatchObject([
        { Body: 'a', MessageAttributes: { 'ce-tenant': text('acme') } },
      ]);
      expect(await receive(other)).toMatchObject([{ Body: 'g' }]);
    });

    it('is named in the audit log, and stops working when it is revoked or expires', async () => {
      const expiring = connect(
        await untilPasses(() =>
          createKey({ expiresAt: new Date(Date.now() + 1_000).toISOString() }),
        ),
      );
      const key = await createKey();
      const client = connect(key);
      const { QueueUrl } = await client.createQueue({ QueueName: uniqueName('topic') });
      await untilPasses(async () => {
        const { data } = await millrace().must('GET', '/v1/activity/audit');
        expect(data).toContainEqual(
          expect.objectContaining({
            action: 'subscription.created',
            actor: { keyId: key.id, keyUid: key.uid, tenant: null },
          }),
        );
      });
      const waiting = codeOf(client.receiveMessage({ QueueUrl, WaitTimeSeconds: 20 }));
      await millrace().must('DELETE', `/v1/keys/${key.id}`);
      expect(await waiting).toBe('InvalidClientTokenId');
      await eventually(
        () => codeOf(expiring.listQueues({})),
        (code) => code === 'InvalidClientTokenId',
      );
    });

    it('must sign a request', async () => {
      const key = await createKey();
      const list = (...client: Parameters<typeof connect>) =>
        codeOf(connect(...client).listQueues({}));
      expect(await list({ ...key, secretAccessKey: 'wrong' })).toBe('SignatureDoesNotMatch');
      expect(await list(key, { systemClockOffset: -3_600_000, maxAttempts: 1 })).toBe(
        'SignatureDoesNotMatch',
      );
      expect(await list({ ...key, accessKeyId: (await createKey({ sqs: false })).id })).toBe(
        'InvalidClientTokenId',
      );
      const headers = { 'x-amz-target': 'AmazonSQS.ListQueues' };
      const unsigned = await fetch(url(), { method: 'POST', headers, body: '{}' });
      expect([unsigned.status, unsigned.headers.get('x-amzn-query-error')]).toEqual([
        403,
        'MissingAuthenticationToken;Sender',
      ]);
      expect(await unsigned.json()).toMatchObject({
        __type: 'com.amazonaws.sqs#MissingAuthenticationTokenException',
      });
    });
  });

  it('refuses other actions', async () => {
    await expect(sqs().removePermission({ QueueUrl: 'a', Label: 'b' })).rejects.toMatchObject({
      name: 'UnsupportedOperation',
    });
  });
});
