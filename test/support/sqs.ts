import { SQS, type SQSClientConfig } from '@aws-sdk/client-sqs';
import { AwsClient } from 'aws4fetch';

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
