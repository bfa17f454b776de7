import type { EntityManager } from 'typeorm';

import type { SeekRequest } from '#kafka/contracts/delivery-requests.js';
import type { StatusAddress } from '#kafka/contracts/status-requests.js';
import type { InTransaction } from '#lib/database/in-transaction.js';
import type { Session } from '#lib/database/session.js';
import type { OperationState } from '#model/deliveries/delivery-shapes.js';
import type { DeliveryStatus, EventPosition } from '#model/deliveries/delivery-status.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { BacklogFacts } from './domain/backlog.js';
import type { StatusRow } from './domain/delivery-status.js';
import type { Progress } from './domain/progress.js';
import type { PendingFacts } from './domain/undelivered.js';

/** A seek to start. A purge also ends the events that a user has retried or resent before it. */
export interface Seek extends Omit<SeekRequest, 'dryRun' | 'audit'> {
  readonly type: 'seek' | 'purge';
  /** Pass it on as `NewOperation.onStart`: it records the seek in the audit log. */
  readonly onStart: InTransaction | undefined;
}

/** The SQL for a kind's own tables. The kit runs it in the schema of the kind's module. */
export interface KindTables {
  /**
   * The kind's part of the statement that reads a StatusRow. Both texts can use `asked`: uid, topic,
   * topic_id, partition and "offset".
   */
  readonly status: { readonly columns: string; readonly joins: string };
  /** For each address, the offset that its chain of successors leads to; without one, its own. */
  successors?(manager: EntityManager, addresses: readonly StatusAddress[]): Promise<number[]>;
  /** For each address, whether an outcome of its event may still wait for its topic. */
  owedOutcomes?(manager: EntityManager, addresses: readonly StatusAddress[]): Promise<boolean[]>;
  /**
   * Reads positions and failures, for each topic. Subscriptions without rows may be missing. It must
   * always run the same single statement, because the kit may prepare that.
   */
  backlogs(manager: Session, uids: readonly string[]): Promise<readonly BacklogFacts[]>;
  /**
   * Two queries of a kind whose subscriptions share floors. `positions` selects these, with the
   * columns `topic` and `positions`. `busy` selects each uid about which `backlogs` has more to say.
   */
  readonly floors?: { readonly positions: string; readonly busy: string };
  /** One result for each subscription. A kind whose positions say everything leaves it out. */
  pending?(
    manager: EntityManager,
    subscriptions: readonly Pick<SubscriptionState, 'uid' | 'topic'>[],
  ): Promise<readonly PendingFacts[]>;
  /** Deletes the rows of a subscription. The kit then deletes its gaps and operations. */
  deleteRows(manager: EntityManager, subscriptionUid: string): Promise<void>;
}

/**
 * What differs between delivery kinds when the kit answers a request. The kit passes only existing
 * subscriptions of the adapter's kind.
 */
export interface KindAdapter<Row extends StatusRow = StatusRow> {
  /** With this many waiting events and dead letters, a process takes no more of a subscription. */
  readonly maxPending?: number | undefined;
  /**
   * The reply to the kind's `stats` request.
   * @param ownEventsOnly whether only the fields of `OffsetStats` may count offsets. The kit removes them.
   */
  stats(
    subscription: SubscriptionState,
    progress: Progress,
    ownEventsOnly?: boolean,
  ): Promise<object>;
  /** Starts a seek, unless its operation exists. @returns undefined if the subscription was deleted */
  seek(subscription: SubscriptionState, seek: Seek): Promise<OperationState | undefined>;
  /** Stores the events' results that this process has only in memory. Never rejects. */
  saveResults?(events: readonly StatusAddress[]): Promise<void>;
  /** Whether `statusOf` may have to read the event from Kafka, which is slow. */
  readsLog?(row: Row): boolean;
  /** Derives an event's delivery status from the row that `KindTables.status` has read. */
  statusOf(
    subscription: SubscriptionState,
    position: EventPosition,
    row: Row,
  ): DeliveryStatus | Promise<DeliveryStatus>;
}

/** Nest injection token of a module's KindAdapter. */
export const KIND_ADAPTER = Symbol('KindAdapter');

/** Reads the stored status at each address; undefined: its subscription does not exist. */
export type ReadStatuses<Address> = (
  addresses: readonly Address[],
) => Promise<(DeliveryStatus | undefined)[]>;

/** A kind provides this if its owners know more than they have stored. The class is the token. */
export abstract class LiveStatuses {
  /** Like `read`, with the owners' knowledge if they answer in time. @throws the errors of `read` */
  abstract execute<Address extends StatusAddress>(
    addresses: readonly Address[],
    read: ReadStatuses<Address>,
  ): Promise<(DeliveryStatus | undefined)[]>;
}
