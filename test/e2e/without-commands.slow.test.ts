import { millraceKafkaClient } from '@millrace/nest/kafka';
import { ClientProxyFactory } from '@nestjs/microservices';

import { KafkaEventLog } from '#kafka/client/kafka-event-log.js';
import { TopicNames } from '#kafka/transport/wire/topic-names.js';
import { topicsOfStart } from '#platform/kafka-trial.js';
import { MillraceClient } from '../support/client.js';
import { startCommand } from '../support/command-line.js';
import { startInstallation, type StartedInstallation } from '../support/installation.js';
import { sqsClient, type SqsCredentials } from '../support/sqs.js';
import { untilPasses } from '../support/until-passes.js';

const OFF = { MILLRACE_KAFKA_COMMANDS: 'false' };

describe('Millrace without commands over Kafka', () => {
  let installation: StartedInstallation;
  let millrace: MillraceClient;
  let log: KafkaEventLog;

  beforeAll(async () => {
    // The SQS front sends commands to other modules, which must still work between processes.
    installation = await startInstallation('split', { onlyApart: 'sqs', env: OFF });
    millrace = new MillraceClient(installation);
    log = new KafkaEventLog({ brokers: installation.kafka.brokers, ssl: false });
  });
  afterAll(async () => {
    await log?.close();
    await installation?.stop();
  });

  const doctor = async (env: object) => {
    const { brokers, prefix } = installation.kafka;
    const kafka = { KAFKA_BROKERS: brokers.join(), MILLRACE_KAFKA_PREFIX: prefix };
    const before = process.env;
    process.env = { ...before, ...kafka, ...env };
    const { stdout } = await startCommand('doctor --kafka').ended.finally(() => {
      process.env = before;
    });
    return stdout;
  };

  it('serves SQS and changes of subscriptions with the topics that doctor foresees', async () => {
    const json = { id: 'sqs', scopes: ['admin'], sqs: true };
    const key = await millrace.must<SqsCredentials>('POST', '/v1/keys', { json });
    const sqs = sqsClient(installation.upstreams.find(({ module }) => module === 'sqs')!.url, key);
    const QueueName = `plain-${Date.now()}`;
    const { QueueUrl } = await untilPasses(() => sqs.createQueue({ QueueName }));
    await sqs.setQueueAttributes({ QueueUrl, Attributes: { VisibilityTimeout: '77' } });
    await sqs.sendMessage({ QueueUrl, MessageBody: 'hello' });
    const { Messages } = await sqs.receiveMessage({ QueueUrl, WaitTimeSeconds: 20 });
    expect(Messages).toMatchObject([{ Body: 'hello' }]);
    await sqs.deleteQueue({ QueueUrl });
    sqs.destroy();
    const id = await millrace.createQueue(await millrace.createTopic());
    await millrace.must('POST', `/v1/subscriptions/${id}/pause`);
    await millrace.must('POST', `/v1/subscriptions/${id}/resume`);

    const { prefix } = installation.kafka;
    const own = (await log.describeTopics()).filter(({ name }) => name.startsWith(prefix));
    const foreseen = [...topicsOfStart(new TopicNames(prefix, false)).keys()];
    expect(own.map(({ name }) => name).toSorted()).toEqual(foreseen.toSorted());
    expect(own.flatMap(({ partitions }) => partitions)).toHaveLength(44);
    expect(await doctor(OFF)).toContain('takes 44 topics with 44 partitions');
    expect(await doctor({})).toMatch(/takes 70 topics with 78 partitions.*saves 26 topics/);
  });

  it('says what is off in health, in AsyncAPI, in doctor and to a Nest client', async () => {
    const named = expect.stringContaining('MILLRACE_KAFKA_COMMANDS=false');
    const { checks } = await untilPasses(() => millrace.must('GET', '/readyz'));
    expect(checks).toContainEqual({ name: 'kafka-commands', ok: true, detail: named });
    const { info, channels } = await millrace.must('GET', '/asyncapi.json');
    expect(info).toMatchObject({ description: named });
    expect(Object.keys(channels as object)).toHaveLength(14);
    expect(await doctor(OFF)).toMatch(/batches.file.written.v1[^]*This Kafka creates topics/);
    const { brokers, prefix } = installation.kafka;
    const client = ClientProxyFactory.create(
      millraceKafkaClient({ service: 'shop', prefix, client: { brokers: [...brokers] } }),
    );
    await expect(client.connect()).rejects.toMatchObject({ message: named });
    await client.close();
  });
});
