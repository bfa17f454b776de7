import type { Message, ReceiveMessageRequest, SQS, SQSClientConfig } from '@aws-sdk/client-sqs';

import { uniqueName, type MillraceClient } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { sqsClient, type SqsCredentials } from '../../support/sqs.js';

/** The ARN of the queue with a URL or a name. */
export const arnOf = (url: string): string => `arn:aws:sqs:us-east-1:000000000000:${nameOf(url)}`;

/** The name in a queue's URL. */
export const nameOf = (url: string): string => url.split('/').at(-1)!;

/** The attribute that sends dead letters to the queue at a URL. */
export const redriveTo = (url: string, maxReceiveCount = 1) => ({
  RedrivePolicy: JSON.stringify({ deadLetterTargetArn: arnOf(url), maxReceiveCount }),
});

/** AWS's client on an installation. Call it in a `describe`. */
export function sqsFrontOf(millrace: () => MillraceClient) {
  const clients: SQS[] = [];
  const url = () => millrace().installation.url('POST', '/');
  const createKey = (rights: object = {}) =>
    millrace().must<SqsCredentials & { id: string; uid: string }>('POST', '/v1/keys', {
      json: {
        id: uniqueName('key'),
        scopes: ['publish', 'consume', 'manage'],
        sqs: true,
        ...rights,
      },
    });
  const connect = (credentials: SqsCredentials, config?: SQSClientConfig): SQS => {
    clients.push(sqsClient(url(), credentials, config));
    return clients.at(-1)!;
  };
  /** With the operator's key. */
  const sqs = () => clients[0]!;
  beforeAll(async () => void connect(await createKey()));
  afterAll(() => clients.forEach((client) => client.destroy()));

  /** @returns its URL */
  async function createQueue(Attributes: Record<string, string> = {}): Promise<string> {
    const QueueName = uniqueName('topic') + (Attributes['FifoQueue'] ? '.fifo' : '');
    return (await sqs().createQueue({ QueueName, Attributes })).QueueUrl!;
  }

  /** Waits for this many messages, with all their attributes. */
  async function receive(QueueUrl: string, count = 1, more: Partial<ReceiveMessageRequest> = {}) {
    const messages: Message[] = [];
    const ask = async () => {
      const { Messages = [] } = await sqs().receiveMessage({
        QueueUrl,
        MaxNumberOfMessages: Math.min(10, count - messages.length),
        WaitTimeSeconds: 5,
        VisibilityTimeout: 600,
        MessageAttributeNames: ['All'],
        MessageSystemAttributeNames: ['All'],
        ...more,
      });
      return messages.push(...Messages);
    };
    await eventually(ask, (received) => received >= count);
    return messages as [Message, ...Message[]];
  }

  const attributes = async (QueueUrl: string) =>
    (await sqs().getQueueAttributes({ QueueUrl, AttributeNames: ['All'] })).Attributes!;

  /** Waits for these numbers of visible, leased and delayed messages. */
  const untilCounts = (QueueUrl: string, ...counts: [number, number, number]) =>
    eventually(
      () => attributes(QueueUrl),
      (all) =>
        [
          all.ApproximateNumberOfMessages,
          all.ApproximateNumberOfMessagesNotVisible,
          all.ApproximateNumberOfMessagesDelayed,
        ].join() === counts.join(),
    );

  return { url, sqs, createKey, connect, createQueue, receive, attributes, untilCounts };
}
