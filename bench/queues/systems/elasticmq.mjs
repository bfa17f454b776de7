import { mavenJars } from '../../../test/kafka/cached-tools.mjs';
import { openSqsQueue } from '../../sqs/open-queue.mjs';
import { freePort } from '../../support/free-port.mjs';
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
    const { pid, stop } = await startServer('java', args, { ready: /ElasticMQ server .*started/ });
    return {
      title: `ElasticMQ ${VERSION}`,
      target: { origin: `http://127.0.0.1:${port}` },
      processes: { server: pid },
      stop,
    };
  },

  open: openSqsQueue,
};
