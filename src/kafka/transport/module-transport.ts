import type { DataSource } from 'typeorm';

import type { TaskRunner } from '#lib/async/task-runner.js';
import type { FailoverWatch } from '#lib/database/failover/failover-watch.js';
import type { HealthState } from '#lib/health/health-registry.js';
import type { ModuleName } from '#model/module-names.js';
import { RequestClient } from './client/request-client.js';
import { DeadLetterLog } from './dead-letters/dead-letter-log.js';
import { DeadLetterWriter } from './dead-letters/dead-letter-writer.js';
import { pruneDone } from './dead-letters/dead-letters-done.js';
import { pruneAttempts } from './inbox/attempt-count.js';
import { pruneInbox } from './inbox/inbox.js';
import { OutboxProducer } from './outbox/outbox-producer.js';
import { OutboxRelay } from './outbox/outbox-relay.js';
import { UnitOfWork } from './outbox/unit-of-work.js';
import { EventProcessor } from './server/event-processor.js';
import { ModuleServer } from './server/module-server.js';
import { ReplyAddresses } from './server/reply-addresses.js';
import { ReplySender } from './server/reply-sender.js';
import { RequestProcessor } from './server/request-processor.js';
import { UnansweredRequests } from './server/unanswered-requests.js';
import type { StateTables } from './state/state-tables.js';
import type { TransportCore } from './transport-core.js';

/** Deletes obsolete rows of the transport's tables. */
async function pruneTables(dataSource: DataSource): Promise<void> {
  await pruneInbox(dataSource);
  await pruneDone(dataSource);
  await pruneAttempts(dataSource);
}

const PRUNE_EVERY_MS = 600_000;

/** Dependencies of a module's transport. */
export interface ModuleTransportParts {
  readonly module: ModuleName;
  readonly core: TransportCore;
  readonly dataSource: DataSource;
  readonly tasks: TaskRunner;
  readonly tables: StateTables;
  readonly failovers: FailoverWatch;
  readonly sendsRequests: boolean;
  /** Ends all transports of the process in order. Nest calls it through any of the servers. */
  readonly closeAll: () => Promise<void>;
}

/** Combines a module's server, outbox, inbox, client and dead letters, and starts and ends them. */
export class ModuleTransport {
  readonly unitOfWork: UnitOfWork;
  readonly server: ModuleServer;
  readonly events: EventProcessor;
  readonly deadLetters: DeadLetterLog;
  private readonly relay: OutboxRelay;
  private readonly client: RequestClient | undefined;

  constructor(private readonly parts: ModuleTransportParts) {
    const { module, core, dataSource } = parts;
    const { log, names, topics, sender, signer, metrics } = core;
    metrics.outboxes.watch(module, dataSource);
    this.relay = new OutboxRelay({
      module,
      dataSource,
      producer: new OutboxProducer(core.cluster, () => log.respondingBroker()),
      messages: core.messages,
      topics,
      purposeOf: (topic) => names.purposeOf(topic),
    });
    const isRecovering = () => parts.failovers.standingOf(module) === 'failed-over';
    this.unitOfWork = new UnitOfWork(
      dataSource,
      core.messages,
      this.relay,
      parts.tables,
      isRecovering,
    );
    this.deadLetters = new DeadLetterLog(names.deadLetters(module), log, dataSource);
    const writer = new DeadLetterWriter(names.deadLetters(module), module, topics, sender);
    this.events = new EventProcessor({
      unitOfWork: this.unitOfWork,
      deadLetters: writer,
      dataSource,
      signer: core.signer,
      count: (contract, outcome) => metrics.countEvent(module, contract, outcome),
    });
    this.server = new ModuleServer({
      module,
      core,
      events: this.events,
      requests: new RequestProcessor({
        addresses: new ReplyAddresses(core),
        replies: new ReplySender(sender),
        unanswered: new UnansweredRequests(metrics),
        signer,
        dataSource,
        calls: core.calls,
      }),
      startSending: () => this.start(),
      closeAll: parts.closeAll,
    });
    this.client = parts.sendsRequests ? new RequestClient(module, core, log) : undefined;
    parts.tasks.add({
      name: `Deleting the transport's obsolete rows in ${module}`,
      everyMs: PRUNE_EVERY_MS,
      run: () => pruneTables(dataSource),
    });
  }

  get module(): ModuleName {
    return this.parts.module;
  }

  get dataSource(): DataSource {
    return this.parts.dataSource;
  }

  /** Call this if the outbox may have rows that no unit of work of this process has announced. */
  wakeRelay(): void {
    this.relay.wakeUnlessFailing();
  }

  /** @throws Error if the module was imported without `sendsRequests` */
  get requestClient(): RequestClient {
    if (this.client === undefined) {
      throw new Error(`${this.module} has no reply topic: import its transport with sendsRequests`);
    }
    return this.client;
  }

  private start(): void {
    this.relay.start();
    this.client?.start();
  }

  health(): HealthState {
    const states = [this.server.health(), this.relay.health(), this.client?.health()];
    return states.find((state) => state?.ok === false) ?? { ok: true };
  }

  /** Accepts no more messages, finishes and commits the active ones. Sending still works. */
  drain(): Promise<void> {
    return this.server.drain();
  }

  /** Flushes the outbox. Call it after `drain`. */
  async close(): Promise<void> {
    await this.relay.stop();
    await this.client?.stop();
  }
}
