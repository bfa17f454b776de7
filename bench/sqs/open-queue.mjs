import { JsonClient, pull } from '../queues/clients.mjs';
import { signerOf } from './signature.mjs';

/** Creates a queue over the JSON protocol of SQS. With `credentials`, it signs each request. */
export async function openSqsQueue({ origin, credentials }, name) {
  const client = new JsonClient(origin);
  const { host } = new URL(origin);
  const sign = credentials && signerOf(credentials);
  async function call(action, request) {
    const body = JSON.stringify(request);
    const headers = {
      host,
      'content-type': 'application/x-amz-json-1.0',
      'x-amz-target': `AmazonSQS.${action}`,
    };
    if (sign) {
      headers['x-amz-date'] = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '');
      headers.authorization = sign(headers, body);
    }
    const response = await client.send('POST', '/', headers, body);
    if (response?.Failed?.length > 0) throw new Error(JSON.stringify(response.Failed));
    return response;
  }
  const { QueueUrl } = await call('CreateQueue', { QueueName: name });
  const callFor = (action, entries) =>
    entries.length === 1
      ? call(action, { QueueUrl, ...entries[0] })
      : call(`${action}Batch`, {
          QueueUrl,
          Entries: entries.map((entry, at) => ({ Id: `${at}`, ...entry })),
        });
  return {
    send: (messages) =>
      callFor(
        'SendMessage',
        messages.map((data) => ({ MessageBody: JSON.stringify(data) })),
      ),
    work(max, tally) {
      const demand = { QueueUrl, MaxNumberOfMessages: max, WaitTimeSeconds: 1 };
      return pull(tally, {
        receive: async () => (await call('ReceiveMessage', demand)).Messages ?? [],
        dataOf: ({ Body }) => JSON.parse(Body),
        ack: (messages) =>
          callFor(
            'DeleteMessage',
            messages.map(({ ReceiptHandle }) => ({ ReceiptHandle })),
          ),
      });
    },
    async remove() {
      await call('DeleteQueue', { QueueUrl });
      await client.close();
    },
  };
}
