import { schemasState, topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { requestClientOf } from '#kafka/transport/tokens.js';
import type { SchemaState, TopicState } from '#model/topics/topic-state.js';
import { KafkaTopics } from '#modules/catalog/provisioning/kafka-topics.js';
import { ReconcileTopics } from '#modules/catalog/use-cases/reconcile-topics.js';
import { stopApp } from '#platform/application.js';
import { eventually } from '../../support/eventually.js';
import { ModuleApp, startModules, testBed } from '../../support/module-app.js';

/** A process with only the catalog module. */
export class CatalogApp extends ModuleApp {
  static async start(broker?: string): Promise<CatalogApp> {
    const bed = await testBed(broker);
    return new CatalogApp(await startModules(bed, ['catalog']), bed);
  }

  /** Stops the process and starts a new one on the same database. */
  async restart(): Promise<void> {
    await stopApp(this.app);
    this.app = await startModules(this.bed, ['catalog']);
  }

  /** Also drops the database. */
  override async stop(): Promise<void> {
    await super.stop();
    await this.bed.database.drop();
  }

  get topics(): StateTable<TopicState> {
    return this.tableOf(topicsState);
  }

  get schemas(): StateTable<SchemaState> {
    return this.tableOf(schemasState);
  }

  /** Waits for a topic's state in the process's table. */
  topicKnown(uid: string, expected: (state: TopicState | undefined) => boolean): Promise<unknown> {
    return eventually(() => this.topics.get(uid), expected);
  }

  /** Waits for a schema's state in the process's table. */
  schemaKnown(
    uid: string,
    expected: (state: SchemaState | undefined) => boolean,
  ): Promise<unknown> {
    return eventually(() => this.schemas.get(uid), expected);
  }

  /** Runs the regular reconciliation with Kafka. */
  reconcile(): Promise<void> {
    return this.app.get(ReconcileTopics, { strict: false }).execute();
  }

  /** Replaces the subscriptions module, which is not running. */
  answerSubscriptions(count: number): void {
    const requests = this.app.get<object>(requestClientOf('catalog'), { strict: false });
    Object.assign(requests, { request: () => Promise.resolve({ count }) });
  }

  /** Makes the next change in Kafka fail before or after Kafka executes it. */
  breakNext(step: 'make' | 'remove' | 'change', when: 'before' | 'after', error: Error): void {
    const topics = this.app.get(KafkaTopics, { strict: false });
    const original = topics[step].bind(topics) as (...values: unknown[]) => Promise<void>;
    const broken = async (...values: unknown[]): Promise<void> => {
      Reflect.deleteProperty(topics, step);
      if (when === 'after') await original(...values);
      throw error;
    };
    Object.assign(topics, { [step]: broken });
  }
}
