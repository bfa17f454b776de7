/** Nest services that reach Millrace through Kafka. */
import {
  millraceKafkaClient,
  millraceKafkaServer,
  type MillraceKafka,
  type MillraceKafkaClientOptions,
} from '@millrace/nest/kafka';
import { ConsoleLogger, type Type } from '@nestjs/common';
import { ClientKafka, ClientsModule } from '@nestjs/microservices';
import { Test } from '@nestjs/testing';
import { Kafka, logLevel, Partitioners, type Admin } from 'kafkajs';
import { lastValueFrom } from 'rxjs';

import { publicCommands } from '#kafka/contracts/index.js';
import { uniqueName } from '../../support/client.js';
import { topicsAreKnown } from '../../support/create-kafka-topic.js';
import type { Installation } from '../../support/installation.js';

/** Sends a command by its name without prefix, and resolves with the reply. */
export type Send = (command: string, request: unknown) => Promise<unknown>;

const silent = new ConsoleLogger({ logLevels: [] });
const TIMEOUT_SECONDS = 120;
/** `close` waits for the open fetch. */
const QUICK_TO_CLOSE = { maxWaitTimeInMs: 100 };

/** Starts clients and servers beside an installation, and stops them together. */
export class NestServices {
  private readonly running: { close(): Promise<unknown> }[] = [];
  private readonly client;

  constructor(private readonly installation: Installation) {
    this.client = { brokers: [...installation.kafka.brokers], logLevel: logLevel.NOTHING };
  }

  /** The client that `ClientsModule` provides with the package's options. */
  async connect(options: Partial<MillraceKafkaClientOptions> = {}): Promise<MillraceKafka> {
    const kafka = millraceKafkaClient({
      service: uniqueName('service'),
      apiKey: this.installation.adminKey,
      prefix: this.installation.kafka.prefix,
      timeoutSeconds: TIMEOUT_SECONDS,
      client: this.client,
      consumer: QUICK_TO_CLOSE,
      ...options,
    });
    const imports = [ClientsModule.register([{ name: 'MILLRACE', ...kafka }])];
    const module = await Test.createTestingModule({ imports }).setLogger(silent).compile();
    this.running.push(await module.init());
    return module.get('MILLRACE');
  }

  /** Nest's client without the package, used as docs/kafka/clients.md says. */
  async connectWithoutPackage(): Promise<Send> {
    const { adminKey, kafka } = this.installation;
    const client = new ClientKafka({
      client: this.client,
      consumer: { groupId: uniqueName('plain'), ...QUICK_TO_CLOSE },
      producer: { createPartitioner: Partitioners.DefaultPartitioner },
      subscribe: { fromBeginning: true },
    });
    this.running.push(client);
    const topics = publicCommands.map(({ name }) => kafka.prefix + name);
    await this.createTopics(...topics.map((topic) => `${topic}.reply`));
    for (const topic of topics) client.subscribeToResponseOf(topic);
    await client.connect();
    const headers = () => ({
      authorization: `Bearer ${adminKey}`,
      'millrace-deadline': String(Date.now() + TIMEOUT_SECONDS * 1000),
    });
    return (command, value) =>
      lastValueFrom(client.send(kafka.prefix + command, { value, headers: headers() }));
  }

  /** Starts a microservice with the package's options. */
  async serve(controller: Type): Promise<void> {
    const { prefix } = this.installation.kafka;
    const options = { prefix, client: this.client, consumer: QUICK_TO_CLOSE };
    const module = await Test.createTestingModule({ controllers: [controller] })
      .setLogger(silent)
      .compile();
    const server = millraceKafkaServer({ service: uniqueName('listener'), ...options });
    const app = module.createNestMicroservice(server);
    this.running.push(app);
    await app.listen();
  }

  /** Creates topics that kafkajs can read, whatever codec the broker prefers. */
  createTopics(...names: string[]): Promise<void> {
    const configEntries = [{ name: 'compression.type', value: 'producer' }];
    const topics = names.map((topic) => ({ topic, numPartitions: 1, configEntries }));
    return this.withAdmin(async (admin) => {
      await admin.createTopics({ topics, waitForLeaders: false });
      await topicsAreKnown(admin, names);
    });
  }

  async withAdmin<Result>(use: (admin: Admin) => Promise<Result>): Promise<Result> {
    const admin = new Kafka(this.client).admin();
    await admin.connect();
    return use(admin).finally(() => admin.disconnect());
  }

  async stop(): Promise<void> {
    await Promise.all(this.running.splice(0).map((service) => service.close()));
  }
}
