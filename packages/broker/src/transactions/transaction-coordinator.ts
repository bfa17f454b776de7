import { ErrorCode, KafkaError } from '@millrace/kafka-protocol/error-codes.js';
import {
  isTransactional,
  type BatchHeader,
} from '@millrace/kafka-protocol/records/batch-header.js';
import { Serial } from '../concurrency/serial.js';
import type { CommitOrder } from '../groups/commit-order.js';
import type { PartitionOffset, TopicPartition } from '../groups/committed-offsets.js';
import type { TopicIdOf } from '../groups/topic-identity.js';
import type { LimitReports } from '../limit-reports.js';
import type { KeyValueLog } from '../storage/key-value-log.js';
import { isOpenIn, TransactionEnding, type EndingServices } from './transaction-ending.js';
import { TransactionStore } from './transaction-store.js';
import {
  extended,
  fenced,
  newTransaction,
  hasPartition,
  initialised,
  initialisedAgain,
  isEnding,
  isOverdue,
  isRepeatedRequest,
  isSettled,
  isUsable,
  isEpochExhausted,
  mayInitialise,
  prepared,
  requireProducer,
  type ProducerIdentity,
  type Transaction,
} from './transaction.js';

/** What the coordinator needs from the broker. */
export interface TransactionServices extends EndingServices {
  readonly newProducerId: () => Promise<number>;
  readonly topicIdOf: TopicIdOf;
  readonly order: CommitOrder;
  readonly reports: LimitReports;
}

/** Limits for transactions. */
export interface TransactionLimits {
  /** The longest timeout that a producer can request (`transaction.max.timeout.ms`). */
  readonly maxTimeoutMs: number;
  /** Unused ids expire after this time (`transactional.id.expiration.ms`). */
  readonly idExpirationMs: number;
  /** Transactional ids. A new one replaces the oldest idle one, or else gets POLICY_VIOLATION. */
  readonly maxIds: number;
  /** Approximate bytes for transactions. Idle ids make room for requests in the same way. */
  readonly maxBytes: number;
}

/** The requests of one transactional id. */
interface RequestQueue {
  readonly serial: Serial;
  waiting: number;
}

/** Groups per transaction; a consumer commits only for its own. */
const MAX_GROUPS = 100;

/** A producer's InitProducerId request. A producer id of -1 means that it has none yet. */
export interface InitialiseRequest extends ProducerIdentity {
  readonly transactionalId: string;
  readonly timeoutMs: number;
}

/**
 * Coordinates transactions (KIP-98). It stores a decision before it writes any marker, and
 * completes it after a crash.
 */
export class TransactionCoordinator {
  private readonly queues = new Map<string, RequestQueue>();
  /** Read it anywhere, and remove pending offsets; only the coordinator changes transactions. */
  readonly store: TransactionStore;
  private readonly ending: TransactionEnding;

  constructor(
    log: KeyValueLog,
    private readonly services: TransactionServices,
    private readonly limits: TransactionLimits,
  ) {
    this.store = new TransactionStore(log, {
      ...services,
      ...limits,
      hasRequest: (transactionalId) => this.queues.has(transactionalId),
    });
    this.ending = new TransactionEnding(this.store, services);
  }

  /** Transactional ids with requests in progress. */
  get activeIds(): number {
    return this.queues.size;
  }

  /** Completes the transactions that were decided before a crash. */
  async recover(): Promise<void> {
    await Promise.all(
      this.store
        .all()
        .filter(isEnding)
        .map(({ transactionalId }) =>
          this.runExclusively(transactionalId, () => this.ending.complete(transactionalId)),
        ),
    );
  }

  /**
   * Assigns a producer its id and epoch. Fences earlier producers with the same transactional id,
   * and aborts their open transaction.
   * @throws KafkaError
   */
  initialise(request: InitialiseRequest): Promise<ProducerIdentity> {
    const { transactionalId, timeoutMs } = request;
    if (transactionalId === '') {
      throw new KafkaError(ErrorCode.INVALID_REQUEST, 'The transactional id is empty.');
    }
    if (timeoutMs <= 0 || timeoutMs > this.limits.maxTimeoutMs) {
      if (timeoutMs > 0) this.services.reports.refused('transactionTimeout', transactionalId);
      throw new KafkaError(
        ErrorCode.INVALID_TRANSACTION_TIMEOUT,
        `The transaction timeout is ${timeoutMs} ms; it must be from 1 to ${this.limits.maxTimeoutMs}.`,
      );
    }
    return this.runExclusively(transactionalId, () => this.initialiseNow(request));
  }

  /** @throws KafkaError */
  addPartitions(
    transactionalId: string,
    producer: ProducerIdentity,
    partitions: readonly TopicPartition[],
  ): Promise<void> {
    return this.runForProducer(transactionalId, producer, async () => {
      const transaction = await this.requireEnded(transactionalId);
      const isKnown = ({ topic, partition }: TopicPartition): boolean =>
        hasPartition(transaction, topic, partition);
      if (transaction.status === 'Ongoing' && partitions.every(isKnown)) return;
      await this.store.saveMore(extended(transaction, { partitions }, this.services.now()));
    });
  }

  /** Adds a group whose offsets the transaction will commit. @throws KafkaError */
  addGroup(transactionalId: string, producer: ProducerIdentity, group: string): Promise<void> {
    return this.runForProducer(transactionalId, producer, async () => {
      const transaction = await this.requireEnded(transactionalId);
      const groups = transaction.status === 'Ongoing' ? transaction.groups : [];
      if (groups.includes(group)) return;
      if (groups.length >= MAX_GROUPS) {
        this.services.reports.refused('groupsPerTransaction', transactionalId);
        const message = `A transaction can commit the offsets of at most ${MAX_GROUPS} groups.`;
        throw new KafkaError(ErrorCode.POLICY_VIOLATION, message);
      }
      await this.store.saveMore(extended(transaction, { group }, this.services.now()));
    });
  }

  /**
   * Stores offsets until the transaction commits.
   * @param admit called in the same turn in which the offsets become pending; throws to reject them
   * @throws KafkaError, StorageError
   */
  addOffsets(
    transactionalId: string,
    producer: ProducerIdentity,
    group: string,
    offsets: readonly PartitionOffset[],
    admit: () => void = () => undefined,
  ): Promise<void> {
    return this.runForProducer(transactionalId, producer, async (transaction) => {
      if (transaction.status !== 'Ongoing' || !transaction.groups.includes(group)) {
        throw new KafkaError(
          ErrorCode.INVALID_TXN_STATE,
          `The group ${group} was not added to the transaction.`,
        );
      }
      admit();
      const pending = offsets.map((offset) => ({ ...offset, group }));
      await this.store.addOffsets(transactionalId, pending);
    });
  }

  /** Commits or aborts a transaction. Repeating the request changes nothing. @throws KafkaError */
  end(
    transactionalId: string,
    producer: ProducerIdentity,
    outcome: 'commit' | 'abort',
  ): Promise<void> {
    return this.runForProducer(transactionalId, producer, async (transaction) => {
      const [ending, over] =
        outcome === 'commit'
          ? ['PrepareCommit', 'CompleteCommit']
          : ['PrepareAbort', 'CompleteAbort'];
      if (transaction.status === over) return;
      if (transaction.status === 'Ongoing') {
        await this.decide(transaction, prepared(transaction, outcome, this.services.now()));
      } else if (transaction.status !== ending) {
        throw new KafkaError(
          ErrorCode.INVALID_TXN_STATE,
          `A transaction in the state ${transaction.status} cannot ${outcome}.`,
        );
      }
      await this.ending.complete(transactionalId);
    });
  }

  /**
   * Checks that a batch has its producer's epoch, and that its partition belongs to the
   * transaction. Call it in the same turn as the append, so that no batch follows the marker
   * (KIP-890).
   * @throws KafkaError
   */
  requireMayWrite(batch: BatchHeader, topic: string, partition: number): void {
    const { producerId, producerEpoch } = batch;
    const transaction = this.store.byProducer(producerId);
    const isOutside = !isTransactional(batch);
    if (transaction !== undefined && producerEpoch !== transaction.producerEpoch) {
      // The partition rejects the batch for another reason, which takes precedence.
      if (isOutside && isOpenIn(this.services.logOf(topic, partition), producerId)) return;
      throw new KafkaError(
        ErrorCode.INVALID_PRODUCER_EPOCH,
        `Producer ${producerId} has the epoch ${transaction.producerEpoch}, not ${producerEpoch}.`,
      );
    }
    if (isOutside) return;
    const isOpen = transaction?.status === 'Ongoing';
    if (!isOpen || !hasPartition(transaction, topic, partition)) {
      throw new KafkaError(
        ErrorCode.INVALID_TXN_STATE,
        `The partition ${topic}/${partition} was not added to a transaction of producer ${producerId}.`,
      );
    }
  }

  /** Aborts transactions that exceed their timeout, and retries incomplete ends. */
  async endOverdue(): Promise<void> {
    const now = this.services.now();
    const due = this.store.all().filter((one) => isEnding(one) || isOverdue(one, now));
    await Promise.all(
      due.map(({ transactionalId }) =>
        this.runExclusively(transactionalId, () => this.endOne(transactionalId)).catch(
          this.services.onFailure,
        ),
      ),
    );
  }

  /** Removes expired ids and compacts the log. @throws StorageError */
  async clean(): Promise<void> {
    const before = this.services.now() - this.limits.idExpirationMs;
    const isOld = (one: Transaction): boolean => one.updatedAt < before && isSettled(one);
    for (const { transactionalId } of this.store.all().filter(isOld)) {
      await this.runExclusively(transactionalId, async () => {
        const present = this.store.get(transactionalId);
        if (present !== undefined && isOld(present)) await this.store.remove(present);
      });
    }
    await this.store.clean();
  }

  /** Waits for requests in progress, then closes the log. */
  async close(): Promise<void> {
    await Promise.all(
      [...this.queues.values()].map(({ serial }) => serial.run(async () => undefined)),
    );
    await this.store.close();
  }

  private async initialiseNow(request: InitialiseRequest): Promise<ProducerIdentity> {
    const { transactionalId, timeoutMs } = request;
    const known = this.store.get(transactionalId);
    if (known === undefined) return this.createTransaction(transactionalId, timeoutMs);
    const named = request.producerId >= 0 ? request : undefined;
    if (named && !mayInitialise(known, named)) {
      throw new KafkaError(
        ErrorCode.PRODUCER_FENCED,
        'A newer producer has this transactional id.',
      );
    }
    if (known.status === 'Ongoing') {
      await this.decide(known, fenced(known, named === undefined, this.services.now()));
    }
    const present = await this.requireEnded(transactionalId);
    const next =
      named && isRepeatedRequest(present, named) && isUsable(present)
        ? initialisedAgain(present, timeoutMs, this.services.now())
        : await this.bumped(present, timeoutMs, named);
    await this.store.save(next);
    return next;
  }

  private async bumped(
    present: Transaction,
    timeoutMs: number,
    named: ProducerIdentity | undefined,
  ): Promise<Transaction> {
    const newId = isEpochExhausted(present) ? await this.services.newProducerId() : undefined;
    return initialised(present, timeoutMs, newId, named, this.services.now());
  }

  private async createTransaction(
    transactionalId: string,
    timeoutMs: number,
  ): Promise<ProducerIdentity> {
    const producerId = await this.services.newProducerId();
    const transaction = newTransaction(transactionalId, producerId, timeoutMs, this.services.now());
    await this.store.saveMore(transaction);
    return transaction;
  }

  /** The transaction, after completing an earlier one that was decided. */
  private async requireEnded(transactionalId: string): Promise<Transaction> {
    await this.ending.complete(transactionalId);
    const transaction = this.store.get(transactionalId);
    if (transaction === undefined || isEnding(transaction)) {
      throw new KafkaError(
        ErrorCode.CONCURRENT_TRANSACTIONS,
        'The previous transaction is ending.',
      );
    }
    return transaction;
  }

  /** Shows a decision before storing it, so that nothing joins. If storing fails, undoes it. */
  private async decide(present: Transaction, decided: Transaction): Promise<void> {
    this.store.show(decided);
    try {
      if (decided.status === 'PrepareCommit') await this.ending.flushRecords(decided);
      await this.store.save(decided);
    } catch (error) {
      this.store.show(present);
      throw error;
    }
  }

  private async endOne(transactionalId: string): Promise<void> {
    const now = this.services.now();
    const transaction = this.store.get(transactionalId);
    if (transaction !== undefined && isOverdue(transaction, now)) {
      await this.decide(transaction, fenced(transaction, false, now));
    }
    await this.ending.complete(transactionalId);
  }

  /** Checks the producer first, so that requests with unknown ids take no queue. */
  private async runForProducer<T>(
    transactionalId: string,
    producer: ProducerIdentity,
    work: (transaction: Transaction) => Promise<T>,
  ): Promise<T> {
    requireProducer(this.store.get(transactionalId), producer);
    return this.runExclusively(transactionalId, () =>
      work(requireProducer(this.store.get(transactionalId), producer)),
    );
  }

  private async runExclusively<T>(transactionalId: string, work: () => Promise<T>): Promise<T> {
    const queue = this.queues.getOrInsert(transactionalId, { serial: new Serial(), waiting: 0 });
    queue.waiting += 1;
    try {
      return await queue.serial.run(work);
    } finally {
      queue.waiting -= 1;
      if (queue.waiting === 0) this.queues.delete(transactionalId);
    }
  }
}
