import { SQS, type SQSClientConfig } from '@aws-sdk/client-sqs';
import { AwsClient } from 'aws4fetch';
import { randomUUID } from 'node:crypto';

/** The two members of a key with `sqs: true`. */
export interface SqsCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
}

/** Sends a message by a POST to the queue's URL, as AWS's SDK for Ruby does. @returns the status */
export async function postToQueue(
  QueueUrl: string,
  { accessKeyId, secretAccessKey }: SqsCredentials,
): Promise<number> {
  const client = new AwsClient({ accessKeyId, secretAccessKey, service: 'sqs', retries: 0 });
  const headers = { 'x-amz-target': 'AmazonSQS.SendMessage' };
  const body = JSON.stringify({ QueueUrl, MessageBody: 'posted' });
  return (await client.fetch(QueueUrl, { headers, body })).status;
}

/** AWS's client for the SQS front at `url`. Call `destroy` at the end. */
export const sqsClient = (
  url: string,
  { accessKeyId, secretAccessKey }: SqsCredentials,
  config: SQSClientConfig = {},
): SQS =>
  new SQS({
    endpoint: url,
    region: 'us-east-1',
    credentials: { accessKeyId, secretAccessKey },
    ...config,
  });

/** Calls any action on a queue. The SDK sends only the members that an action has. */
export function callAction(client: SQS, action: string, queue: string): Promise<object> {
  const entry = { Id: 'a', MessageBody: 'x', ReceiptHandle: 'x', VisibilityTimeout: 0 };
  const input = {
    ...entry,
    QueueUrl: queue,
    QueueName: queue,
    SourceArn: `arn:aws:sqs:us-east-1:000000000000:${queue}`,
    TaskHandle: randomUUID(),
    Entries: [entry],
    Attributes: {},
    Tags: { a: 'b' },
    TagKeys: ['a'],
  };
  return client[(action[0]!.toLowerCase() + action.slice(1)) as 'purgeQueue'](input);
}
