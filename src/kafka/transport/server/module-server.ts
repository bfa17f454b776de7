import { Server, type MessageHandler } from '@nestjs/microservices';

import { asInternal, type EventContract, type RequestContract } from '#kafka/contracts/contract.js';
import { allContracts } from '#kafka/contracts/index.js';
import { waitAtMost } from '#lib/async/wait.js';
import type { HealthState } from '#lib/health/health-registry.js';
import type { ModuleName } from '#model/module-names.js';
import { purposeOf, type TopicPurpose } from '../connection/internal-topics.js';
import { TopicListener } from '../follow/topic-listener.js';
import { transportIdOf } from '../tokens.js';
import type { TransportCore } from '../transport-core.js';
import { headerNames } from '../wire/headers.js';
import { sharesTopic } from '../wire/topic-names.js';
import { toConsumedRecord, type ConsumedRecord, type Handling } from './consumed-record.js';
import type { EventProcessor, EventRoute } from './event-processor.js';
import { GroupConsumer } from './group-consumer.js';
import { CONTRACT_EXTRA } from './handles.decorators.js';
import type { WorkerRules } from './partition-worker.js';
import type { RequestProcessor } from './request-processor.js';
import { concurrencyOf, SharedRequests } from './shared-requests.js';

const USUALLY_JOINED_WITHIN_MS = 1_000;
const UNORDERED_AT_ONCE = 32;

/** Dependencies of a module's server. */
export interface ServerParts {
  readonly module: ModuleName;
  readonly core: TransportCore;
  readonly events: EventProcessor;
  readonly requests: RequestProcessor;
  /** Starts the relay and the reply inbox. Called before the consumer starts. */
  readonly startSending: () => void;
  readonly closeAll: () => Promise<void>;
}

type Route = EventContract<unknown> | RequestContract<unknown, unknown>;

/**
 * A module's Nest server on Kafka, with its own transport id and consumer group. It uses Nest's
 * Server base with Millrace's consumer, because ServerKafka handles one message at a time over all
 * topics, redelivers a failing one for ever, and commits in its own way.
 */
export class ModuleServer extends Server<never, never> {
  override readonly propagatesEventHandlerErrors = true;
  override readonly transportId: symbol;
  /** Contracts with a topic of their own, by that topic. */
  private readonly routes = new Map<string, { contract: Route; handler: MessageHandler }>();
  private readonly broadcasts = new Map<string, TopicListener>();
  private readonly shared: SharedRequests;
  private readonly sharedTopic: string;
  private readonly stopping = new AbortController();
  private consumer: GroupConsumer | undefined;
  private draining: Promise<unknown> | undefined;

  constructor(private readonly parts: ServerParts) {
    super();
    this.transportId = transportIdOf(parts.module);
    this.shared = new SharedRequests(parts.module, parts.requests, parts.core.signer);
    this.sharedTopic = parts.core.names.requests(parts.module);
  }

  /** Nest calls this for each pattern of a decorated method. A contract has one handler. */
  override addHandler(
    pattern: unknown,
    handler: MessageHandler,
    isEventHandler = false,
    extras: Record<string, unknown> = {},
  ): void {
    const contracts = [extras[CONTRACT_EXTRA] ?? []].flat() as Route[];
    const contract = contracts.find(({ name }) => name === pattern);
    const { module, core } = this.parts;
    if (contract === undefined) {
      throw new Error(`${module}: the handler of ${String(pattern)} has no contract`);
    }
    const topic = core.names.of(contract);
    if (
      this.broadcasts.has(contract.name) ||
      this.consumed.some(({ name }) => name === contract.name)
    ) {
      throw new Error(`${module} has two handlers of ${contract.name}. Remove one.`);
    }
    if (contract.kind === 'event' && contract.onlyForPrograms) {
      throw new Error(`${module} handles ${contract.name}. Remove its "onlyForPrograms".`);
    }
    super.addHandler(pattern, handler, isEventHandler, extras);
    core.metrics.addHandler(module, contract.name, contract.kind);
    if (contract.kind === 'request' && contract.broadcast) {
      const listener = new TopicListener(core, topic, 'broadcasts', (record) => {
        const header = record.headers.find(({ name }) => name === headerNames.contract);
        if (header?.value.toString() !== contract.name) return;
        void this.parts.requests.process({ contract, handler }, toConsumedRecord(record));
      });
      this.broadcasts.set(contract.name, listener);
      return;
    }
    if (contract.kind === 'request') this.shared.add({ contract: asInternal(contract), handler });
    if (!sharesTopic(contract) && core.names.has(contract))
      this.routes.set(topic, { contract, handler });
  }

  /**
   * Nest calls this at the start. It waits only as long as joining the group usually takes. The
   * group may keep the partitions of a killed process for longer; meanwhile messages wait in Kafka,
   * /readyz reports it, and REST works. A request's default timeout is long enough for that wait.
   */
  async listen(callback: (error?: unknown) => void): Promise<void> {
    this.parts.startSending();
    const listening = [...this.broadcasts.values()].map((listener) => listener.listening());
    if (this.consumed.length > 0) {
      this.consumer = this.createConsumer();
      this.consumer.start();
    }
    await Promise.all([
      this.consumer?.joined(USUALLY_JOINED_WITHIN_MS),
      waitAtMost(USUALLY_JOINED_WITHIN_MS, Promise.all(listening)),
    ]);
    callback();
  }

  /** Nest calls this after HTTP has stopped and before the databases close. */
  close(): Promise<void> {
    return this.parts.closeAll();
  }

  async drain(): Promise<void> {
    this.stopping.abort();
    this.draining ??= Promise.all(
      [this.consumer, ...this.broadcasts.values()].map(async (reader) => reader?.stop()),
    );
    await this.draining;
  }

  health(): HealthState {
    const failing = [...this.broadcasts.values()].find((listener) => !listener.health().ok);
    if (failing !== undefined) return failing.health();
    if (this.consumed.length === 0) return { ok: true };
    return this.consumer?.health() ?? { ok: false, detail: 'Not started.' };
  }

  override on(): never {
    throw new Error('This server emits no events. Use /readyz.');
  }

  override unwrap<T>(): T {
    return this.consumer as T;
  }

  /** The handlers of the module's events. */
  get eventRoutes(): readonly EventRoute[] {
    return [...this.routes.values()].flatMap(({ contract, handler }) =>
      contract.kind === 'event' ? [{ contract, handler }] : [],
    );
  }

  /** The handler of an event, to redrive its dead letters. */
  eventRoute(contractName: string): EventRoute | undefined {
    return this.eventRoutes.find(({ contract }) => contract.name === contractName);
  }

  /** The contracts that the module's consumer group reads. */
  private get consumed(): readonly Route[] {
    return [...[...this.routes.values()].map(({ contract }) => contract), ...this.shared.contracts];
  }

  private createConsumer(): GroupConsumer {
    const { core, module } = this.parts;
    const topics = [...new Set(this.consumed.map((contract) => core.names.of(contract)))];
    const purposes = new Map<string, TopicPurpose>();
    for (const contract of [...this.consumed, ...this.published]) {
      const topic = core.names.of(contract);
      // If one request in a shared topic carries events, that topic needs room for them.
      if (purposes.get(topic) !== 'requests-with-events') purposes.set(topic, purposeOf(contract));
    }
    return new GroupConsumer({
      log: core.log,
      groupId: core.names.group(module),
      topics,
      rulesOf: (topic) => this.rulesOf(topic),
      handle: (record, handling) => this.dispatch(record, handling),
      handleUnreadable: (record, { signal }) => this.giveUp(record, signal),
      prepare: () => {
        // An existing topic may have been deleted.
        core.topics.forget(topics);
        return core.topics.ensure(purposes);
      },
    });
  }

  /** The module creates the topics of its own events, so that others can subscribe before the first. */
  private get published(): readonly Route[] {
    const { module, core } = this.parts;
    return allContracts
      .filter((contract) => contract.kind === 'event')
      .filter((event) => event.owner === module && core.names.has(event));
  }

  private rulesOf(topic: string): WorkerRules {
    if (topic === this.sharedTopic) return this.shared.rules;
    const contract = this.routes.get(topic)?.contract;
    if (contract?.kind === 'event' && contract.unordered) return { concurrency: UNORDERED_AT_ONCE };
    return { concurrency: contract?.kind === 'request' ? concurrencyOf(contract) : 1 };
  }

  /** An unreadable request has no reply. An unreadable event becomes a dead letter. */
  private async giveUp(record: ConsumedRecord, signal: AbortSignal): Promise<void> {
    const contract = this.routes.get(record.topic)?.contract;
    if (contract?.kind === 'event') await this.parts.events.lose(contract, record, signal);
  }

  private async dispatch(record: ConsumedRecord, handling: Handling): Promise<void> {
    if (record.topic === this.sharedTopic) return this.shared.handle(record);
    const route = this.routes.get(record.topic);
    if (route === undefined) return;
    const { contract, handler } = route;
    if (contract.kind === 'event') {
      await this.parts.events.process({ contract, handler }, record, handling);
    } else {
      await this.parts.requests.process({ contract, handler }, record, handling.signal);
    }
  }
}
