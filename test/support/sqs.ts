import { SQS, type SQSClientConfig } from '@aws-sdk/client-sqs';

/** The two members of a key with `sqs: true`. */
export interface SqsCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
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
