import { ErrorCode, KafkaError } from '@millrace/kafka-protocol/error-codes.js';
import type { TopicPartition } from '../groups/committed-offsets.js';

/** The states of a transaction in Kafka (KIP-98). */
export const transactionStatuses = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
] as const;

export type TransactionStatus = (typeof transactionStatuses)[number];

/** The stored state of a transactional id. Times are Unix milliseconds. */
export interface Transaction {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  /** Epoch before the last bump, whose producer may repeat the request until it is used; or -1. */
  readonly formerEpoch: number;
  /** Producer id before the last bump; undefined: the current one. */
  readonly formerProducerId?: number;
  readonly timeoutMs: number;
  readonly status: TransactionStatus;
  readonly partitions: readonly TopicPartition[];
  /** Groups whose offsets the transaction commits. */
  readonly groups: readonly string[];
  /** -1 before the transaction begins. */
  readonly startedAt: number;
  readonly updatedAt: number;
}

/** How a producer identifies itself. */
export interface ProducerIdentity {
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** After this epoch, a producer gets another id. The largest epoch is reserved for fencing. */
const LAST_EPOCH = 0x7fff - 1;

/** A transaction to which nothing was added. */
const EMPTY = { status: 'Empty', partitions: [], groups: [], startedAt: -1 } as const;

/** The state of a new transactional id. */
export const newTransaction = (
  transactionalId: string,
  producerId: number,
  timeoutMs: number,
  now: number,
): Transaction => ({
  transactionalId,
  producerId,
  producerEpoch: 0,
  formerEpoch: -1,
  timeoutMs,
  ...EMPTY,
  updatedAt: now,
});

export const isEnding = ({ status }: Transaction): boolean =>
  status === 'PrepareCommit' || status === 'PrepareAbort';

/** Whether the id has no transaction that is open or ending. */
export const isSettled = ({ status }: Transaction): boolean =>
  status === 'Empty' || status === 'CompleteCommit' || status === 'CompleteAbort';

export const isOverdue = ({ status, startedAt, timeoutMs }: Transaction, now: number): boolean =>
  status === 'Ongoing' && now - startedAt > timeoutMs;

/** Whether the next bump needs another producer id. */
export const isEpochExhausted = ({ producerEpoch }: Transaction): boolean =>
  producerEpoch >= LAST_EPOCH;

/**
 * Whether a producer may continue with its identity (KIP-360): the current one, or one whose bump
 * it missed.
 */
export const mayInitialise = (transaction: Transaction, asking: ProducerIdentity): boolean =>
  (asking.producerId === transaction.producerId &&
    asking.producerEpoch === transaction.producerEpoch) ||
  isRepeatedRequest(transaction, asking);

/** Whether a producer has the identity from before a bump that nobody has used. */
export const isRepeatedRequest = (
  { producerId, formerEpoch, formerProducerId = producerId }: Transaction,
  asking: ProducerIdentity,
): boolean =>
  asking.producerEpoch >= 0 &&
  asking.producerEpoch === formerEpoch &&
  asking.producerId === formerProducerId;

/** Whether a producer may use the current epoch. */
export const isUsable = ({ producerEpoch }: Transaction): boolean => producerEpoch <= LAST_EPOCH;

/**
 * Bumps the epoch, or starts with a new producer id. The new transaction is empty.
 * @param named the producer, if it identified itself: only this one can request the bump again
 */
export const initialised = (
  transaction: Transaction,
  timeoutMs: number,
  newProducerId: number | undefined,
  named: ProducerIdentity | undefined,
  now: number,
): Transaction => ({
  ...newTransaction(
    transaction.transactionalId,
    newProducerId ?? transaction.producerId,
    timeoutMs,
    now,
  ),
  producerEpoch: newProducerId === undefined ? transaction.producerEpoch + 1 : 0,
  formerEpoch: named?.producerEpoch ?? -1,
  formerProducerId: transaction.producerId,
});

/** The same bump for a producer that requests it again. */
export const initialisedAgain = (
  transaction: Transaction,
  timeoutMs: number,
  now: number,
): Transaction => ({
  ...transaction,
  ...EMPTY,
  timeoutMs,
  updatedAt: now,
});

/** Adds partitions or a group. The first addition begins the transaction. */
export const extended = (
  transaction: Transaction,
  more: { readonly partitions?: readonly TopicPartition[]; readonly group?: string },
  now: number,
): Transaction => {
  const open = transaction.status === 'Ongoing';
  const former = open ? transaction.partitions : [];
  const byPlace = new Map(
    [...former, ...(more.partitions ?? [])].map((one) => [partitionKeyOf(one), one]),
  );
  const partitions = [...byPlace.values()];
  const groups = new Set(open ? transaction.groups : []);
  if (more.group !== undefined) groups.add(more.group);
  return {
    ...transaction,
    // A request with the epoch before this one is now too late.
    formerEpoch: -1,
    status: 'Ongoing',
    partitions,
    groups: [...groups],
    startedAt: open ? transaction.startedAt : now,
    updatedAt: now,
  };
};

export const hasPartition = (
  { partitions }: Pick<Transaction, 'partitions'>,
  topic: string,
  partition: number,
): boolean => {
  const known = partitionKeys.getOrInsertComputed(
    partitions,
    (all) => new Set(all.map(partitionKeyOf)),
  );
  return known.has(partitionKeyOf({ topic, partition }));
};

/** The partitions of each checked list as a set, because a transaction can have very many. */
const partitionKeys = new WeakMap<readonly TopicPartition[], ReadonlySet<string>>();

const partitionKeyOf = ({ topic, partition }: TopicPartition): string => `${topic}/${partition}`;

/** Decides how the transaction ends. */
export const prepared = (
  transaction: Transaction,
  outcome: 'commit' | 'abort',
  now: number,
): Transaction => ({
  ...transaction,
  status: outcome === 'commit' ? 'PrepareCommit' : 'PrepareAbort',
  updatedAt: now,
});

/**
 * Aborts a transaction and fences its producer.
 * @param isOfOther whether another producer takes over; otherwise the same one may request the
 *   epoch
 */
export const fenced = (transaction: Transaction, isOfOther: boolean, now: number): Transaction => ({
  ...prepared(transaction, 'abort', now),
  producerEpoch: transaction.producerEpoch + 1,
  formerEpoch: isOfOther ? -1 : transaction.producerEpoch,
  formerProducerId: transaction.producerId,
});

/** All markers are written, and the offsets are committed. */
export const completed = (transaction: Transaction, now: number): Transaction => ({
  ...transaction,
  status: transaction.status === 'PrepareCommit' ? 'CompleteCommit' : 'CompleteAbort',
  partitions: [],
  groups: [],
  startedAt: -1,
  updatedAt: now,
});

/** The producer's transaction. @throws KafkaError INVALID_PRODUCER_ID_MAPPING, PRODUCER_FENCED */
export function requireProducer(
  transaction: Transaction | undefined,
  { producerId, producerEpoch }: ProducerIdentity,
): Transaction {
  if (transaction === undefined || transaction.producerId !== producerId) {
    throw new KafkaError(
      ErrorCode.INVALID_PRODUCER_ID_MAPPING,
      `Producer ${producerId} does not have this transactional id.`,
    );
  }
  if (transaction.producerEpoch !== producerEpoch) {
    throw new KafkaError(
      ErrorCode.PRODUCER_FENCED,
      `Producer ${producerId} has the epoch ${transaction.producerEpoch}, not ${producerEpoch}.`,
    );
  }
  return transaction;
}
