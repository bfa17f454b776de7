import { mavenJars } from '../../../test/kafka/cached-tools.mjs';
import { freePort } from '../../support/free-port.mjs';
import { JsonClient, pull } from '../clients.mjs';
import { startServer } from '../servers.mjs';

const VERSION = '1.6.14';

/** ElasticMQ in memory, over the JSON protocol of SQS, with the same HTTP client as Millrace. */
export const elasticmq = {
  async start() {
    const jars = await mavenJars(`elasticmq-${VERSION}`, [
      `org.elasticmq:elasticmq-server_2.13:${VERSION}`,
    ]);
    const port = await freePort();
    const settings = [
      '-Drest-sqs.bind-hostname=127.0.0.1',
      `-Drest-sqs.bind-port=${port}`,
      '-Drest-sqs.sqs-limits=relaxed',
      '-Drest-stats.enabled=false',
    ];
    const args = [...settings, '-cp', `${jars}/*`, 'org.elasticmq.server.Main'];
    const { stop } = await startServer('java', args, { ready: /ElasticMQ server .*started/ });
    return { title: `ElasticMQ ${VERSION}`, target: { port }, stop };
  },

  async open({ port }, name) {
    const client = new JsonClient(`http://127.0.0.1:${port}`);
    const call = async (action, body) => {
      const headers = {
        'content-type': 'application/x-amz-json-1.0',
        'x-amz-target': `AmazonSQS.${action}`,
      };
      const response = await client.send('POST', '/', headers, JSON.stringify(body));
      if (response?.Failed?.length > 0) throw new Error(JSON.stringify(response.Failed));
      return response;
    };
    const { QueueUrl } = await call('CreateQueue', { QueueName: name });
    const batch = (action, entries) =>
      call(action, { QueueUrl, Entries: entries.map((entry, at) => ({ Id: `${at}`, ...entry })) });
    return {
      send(messages) {
        const entries = messages.map((data) => ({ MessageBody: JSON.stringify(data) }));
        return entries.length === 1
          ? call('SendMessage', { QueueUrl, ...entries[0] })
          : batch('SendMessageBatch', entries);
      },
      work(max, tally) {
        const demand = { QueueUrl, MaxNumberOfMessages: max, WaitTimeSeconds: 1 };
        return pull(tally, {
          receive: async () => (await call('ReceiveMessage', demand)).Messages ?? [],
          dataOf: ({ Body }) => JSON.parse(Body),
          ack: (messages) =>
            batch(
              'DeleteMessageBatch',
              messages.map(({ ReceiptHandle }) => ({ ReceiptHandle })),
            ),
        });
      },
      async remove() {
        await call('DeleteQueue', { QueueUrl });
        await client.close();
      },
    };
  },
};
