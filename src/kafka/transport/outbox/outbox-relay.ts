import { Logger } from '@nestjs/common';
import type { DataSource } from 'typeorm';

import { retrying } from '#kafka/client/cluster/retrying.js';
import { backOffMs } from '#lib/async/back-off.js';
import { waitAtMost, within } from '#lib/async/wait.js';
import { WakeUp } from '#lib/async/wake-up.js';
import { whileWaitingForKafka } from '#lib/database/connection-pool.js';
import { messageOf } from '#lib/errors/message-of.js';
import type { HealthState } from '#lib/health/health-registry.js';
import type { InternalTopics, TopicPurpose } from '../connection/internal-topics.js';
import { TransportUnavailable } from '../transport.errors.js';
import type { OutboxProducer } from './outbox-producer.js';
import {
  lockOutboxForRelay,
  oldestOfOutbox,
  outboxHasRows,
  removeFromOutbox,
  type OutboxRow,
} from './outbox-store.js';
import type { OutgoingMessages } from './outgoing-messages.js';
import { cutByBytes } from './relay-batch.js';

/** Lets callers wait until Kafka has acknowledged certain outbox rows. */
export class Acknowledgements {
  /** Several callers may wait for one row. */
  private readonly waiting = new Map<string, Set<() => void>>();

  /** Resolves when all rows are acknowledged, or after `timeoutMs`. Never rejects. */
  async waitFor(ids: readonly string[], timeoutMs: number): Promise<void> {
    if (ids.length === 0) return;
    const resolvers = new Map<string, () => void>();
    const all = Promise.all(
      ids.map((id) => new Promise<void>((resolve) => void resolvers.set(id, resolve))),
    );
    for (const [id, resolve] of resolvers) this.add(id, resolve);
    await waitAtMost(timeoutMs, all);
    for (const [id, resolve] of resolvers) this.remove(id, resolve);
  }

  /** Ids that a caller waits for now. */
  get awaited(): readonly string[] {
    return [...this.waiting.keys()];
  }

  /** Kafka has acknowledged these rows. */
  settle(ids: Iterable<string>): void {
    for (const id of ids) {
      for (const resolve of this.waiting.get(id) ?? []) resolve();
      this.waiting.delete(id);
    }
  }

  private add(id: string, resolve: () => void): void {
    this.waiting.getOrInsert(id, new Set()).add(resolve);
  }

  private remove(id: string, resolve: () => void): void {
    const resolvers = this.waiting.get(id);
    resolvers?.delete(resolve);
    if (resolvers?.size === 0) this.waiting.delete(id);
  }
}

const BATCH_ROWS = 200;
const BATCH_BYTES = 700_000;
/** Together with the sending time, shorter than Postgres lets a transaction idle. */
const ENSURED_WITHIN_MS = 3_000;
/** A new topic or a new leader needs a moment. That is no outage, and worth no warning. */
const REPEAT_QUIETLY_MS = 2_000;
const STUCK_AFTER_MS = 5_000;

/** Dependencies of a relay. */
export interface RelayParts {
  readonly module: string;
  readonly dataSource: DataSource;
  readonly producer: OutboxProducer;
  readonly messages: OutgoingMessages;
  readonly topics: InternalTopics;
  readonly purposeOf: (topic: string) => TopicPurpose;
}

/**
 * Sends a schema's outbox to Kafka, in the order of its ids. Each batch is sent and deleted in one
 * transaction that holds the schema's relay lock, so only one process sends at a time. A relay that
 * stalls loses its session and lock after Postgres's idle limit, and can delete nothing any more.
 * Records that it still sends are duplicates, like those of a failed send that Kafka stores late:
 * inboxes drop them, tables ignore them by version, and the owner's reconciliation corrects the topic.
 */
export class OutboxRelay {
  private readonly logger: Logger;
  private readonly acknowledgements = new Acknowledgements();
  private readonly wakeUp = new WakeUp();
  private running: Promise<void> | undefined;
  private stopping = false;
  private failures = 0;
  private failingSince: number | undefined;
  private lastError = '';

  constructor(private readonly parts: RelayParts) {
    this.logger = new Logger(`Relay ${parts.module}`);
  }

  start(): void {
    this.running ??= this.loop();
  }

  /** New rows were committed to the outbox. */
  wake(): void {
    this.wakeUp.wake();
  }

  /** Like `wake`, but does not shorten the pause after a failure. */
  wakeUnlessFailing(): void {
    if (this.failures === 0) this.wake();
  }

  /**
   * Wakes the relay and waits until Kafka has these rows, at most `timeoutMs`. During an outage of
   * more than 5 s it waits for one attempt only. Never rejects.
   */
  async acknowledged(ids: readonly string[], timeoutMs: number): Promise<void> {
    const done = this.acknowledgements.waitFor(ids, timeoutMs);
    this.wake();
    await done;
  }

  /** Sends the waiting rows once more, unless it is stuck, then stops. Unsent rows stay in the outbox. */
  async stop(): Promise<void> {
    this.stopping = true;
    this.wake();
    await this.running;
    await this.parts.producer.close();
  }

  /** Fails after some seconds of errors. */
  health(): HealthState {
    return this.isStuck
      ? { ok: false, detail: `The outbox is stuck: ${this.lastError}` }
      : { ok: true };
  }

  private get isStuck(): boolean {
    const { failingSince } = this;
    return failingSince !== undefined && performance.now() - failingSince > STUCK_AFTER_MS;
  }

  private async loop(): Promise<void> {
    while (!this.stopping) {
      await this.attempt();
      if (this.stopping) return;
      await this.wakeUp.wait(this.failures === 0 ? undefined : backOffMs(this.failures));
    }
    await this.attempt();
  }

  private async attempt(): Promise<void> {
    try {
      await this.drain();
      if (this.failures > 0) this.logger.log('The outbox is being sent again');
      this.failures = 0;
      this.failingSince = undefined;
    } catch (error) {
      this.failed(error);
    }
  }

  private failed(error: unknown): void {
    this.failures += 1;
    this.failingSince ??= performance.now();
    this.lastError = messageOf(error);
    if (this.failures === 1) this.logger.warn(`The outbox cannot be sent: ${this.lastError}`);
    if (this.isStuck) this.acknowledgements.settle(this.acknowledgements.awaited);
  }

  private async drain(): Promise<void> {
    const { dataSource } = this.parts;
    const awaited = this.acknowledgements.awaited;
    if (awaited.length === 0 && !(await outboxHasRows(dataSource.manager))) return;
    const quietMs = this.failures === 0 ? REPEAT_QUIETLY_MS : 0;
    const relayBatch = () => whileWaitingForKafka(dataSource, () => this.relayBatch());
    while (await retrying(relayBatch, quietMs));
  }

  /** @returns whether more rows may be waiting */
  private async relayBatch(): Promise<boolean> {
    // Relays that share connections take turns, so their last attempts would outlast a shutdown.
    if (this.stopping && this.isStuck) throw new Error(this.lastError);
    return this.parts.dataSource.transaction(async (manager) => {
      await lockOutboxForRelay(manager);
      const awaited = this.acknowledgements.awaited;
      const found = await oldestOfOutbox(manager, BATCH_ROWS);
      const rows = cutByBytes(found, BATCH_BYTES);
      if (rows.length > 0) await this.send(rows);
      const ids = rows.map(({ id }) => id);
      const more = rows.length < found.length || found.length === BATCH_ROWS;
      // Awaited rows were committed before this query. Another process has sent the missing ones.
      this.acknowledgements.settle(more ? ids : awaited);
      if (ids.length > 0) await removeFromOutbox(manager, ids);
      return more;
    });
  }

  private async send(rows: readonly OutboxRow[]): Promise<void> {
    const { topics, producer, messages, purposeOf } = this.parts;
    const needed = new Map(rows.map(({ topic }) => [topic, purposeOf(topic)] as const));
    try {
      await within(ENSURED_WITHIN_MS, topics.ensureNow(needed), () => {
        return new TransportUnavailable(
          `Kafka did not list its topics within ${ENSURED_WITHIN_MS} ms.`,
        );
      });
      await producer.send(rows.map((row) => messages.forSending(row)));
    } catch (error) {
      topics.forget(needed.keys());
      throw error;
    }
  }
}
