import { Inject, Injectable, Optional } from '@nestjs/common';

import type { BacklogPage, BacklogRequest } from '#kafka/contracts/backlog.contracts.js';
import type { StatsRequest } from '#kafka/contracts/delivery-requests.js';
import {
  MAX_RESULTS_BYTES,
  type DeliveryStatuses,
  type DeliveryStatusRequest,
  type ListedStatus,
  type StatusAddress,
  type StatusListRequest,
} from '#kafka/contracts/status-requests.js';
import { batched } from '#lib/async/group-commit.js';
import type { OperationState } from '#model/deliveries/delivery-shapes.js';
import type { DeliveryStatus } from '#model/deliveries/delivery-status.js';
import type { UnreadRange } from '#model/subscriptions/positions.js';
import { inTopic } from '#model/subscriptions/subscription-topics.js';
import { ownStats } from '../domain/own-stats.js';
import { backlogOf } from '../domain/progress.js';
import { ALL_DELIVERED } from '../domain/undelivered.js';
import { QuietSubscriptions } from '../health/quiet-subscriptions.js';
import { KIND_ADAPTER, LiveStatuses, type KindAdapter } from '../kind-adapter.js';
import { DecodingStore } from '../persistence/decoding.store.js';
import { KindStore } from '../persistence/kind.store.js';
import { OperationStore } from '../persistence/operations.js';
import { SubscriptionDirectory } from '../subscription-directory.js';
import { OperationNotFound } from '../subscription.errors.js';
import { CountUndelivered } from './count-undelivered.js';
import { PAGE_SIZE, partsOf, ReadBacklogs } from './read-backlogs.js';

const RESULT_LEFT_OUT = 'The response has no room for this result. Ask for this queue alone.';

/** With `follows`, a superseded event's status names its last successor, and not only the next. */
type FollowedAddress = StatusAddress & { readonly follows?: true };

/** Answers questions about the progress of one kind's subscriptions. */
@Injectable()
export class InspectSubscriptions {
  /** Gives null for an address whose status needs a read of the log, which the others do not await. */
  private readonly readPresent = batched(async (all: readonly FollowedAddress[]) => {
    const putOff = new Set<FollowedAddress>();
    const statuses = await this.presentStatuses(all, (address) => putOff.add(address));
    return all.map((address, at) => (putOff.has(address) ? null : statuses[at]));
  });

  constructor(
    @Inject(KIND_ADAPTER) private readonly adapter: KindAdapter,
    private readonly directory: SubscriptionDirectory,
    private readonly decoding: DecodingStore,
    private readonly store: KindStore,
    private readonly read: ReadBacklogs,
    private readonly operations: OperationStore,
    private readonly count: CountUndelivered,
    private readonly quiet: QuietSubscriptions,
    @Optional() private readonly live?: LiveStatuses,
  ) {}

  /** Returns the ranges of the log that a subscription has not read. @throws SubscriptionNotFound */
  async unread(subscriptionUid: string): Promise<readonly UnreadRange[]> {
    const subscription = await this.directory.require(subscriptionUid);
    const { partitions } = await this.read.progress(subscription, 'highWatermark');
    return partitions
      .filter(({ lag }) => lag > 0)
      .map(({ topic = subscription.topic, partition, endOffset: to, lag }) => ({
        topic,
        partition,
        from: to - lag,
        to,
      }));
  }

  /**
   * Returns a subscription's progress, in the format of its kind.
   * @throws SubscriptionNotFound, LogUnavailable, DatabaseUnavailable
   */
  async stats({ subscriptionUid, ownEventsOnly }: StatsRequest): Promise<object> {
    const subscription = await this.directory.require(subscriptionUid);
    const { kind, tenant } = subscription;
    // Autoscalers read a queue's stats, so these count only what a worker can get.
    const at = kind === 'queue' ? 'latest' : 'highWatermark';
    const { reading, ...progress } = await this.read.progress(subscription, at);
    const [stats, undecodable, [count]] = await Promise.all([
      this.adapter.stats(subscription, progress, ownEventsOnly),
      this.decoding.undecodable(subscriptionUid),
      this.count.execute([reading], tenant === null ? 'operator' : `tenant ${tenant}`),
    ]);
    return {
      ...(ownEventsOnly ? ownStats(stats) : stats),
      undelivered: count!.undelivered,
      ...(undecodable && { undecodable }),
    };
  }

  /**
   * Returns the delivery status of one event in several subscriptions.
   * @throws DatabaseUnavailable
   */
  async deliveryStatuses(request: DeliveryStatusRequest): Promise<DeliveryStatuses> {
    const { subscriptionUids, ...position } = request;
    const addresses = subscriptionUids.map((subscriptionUid) => ({ subscriptionUid, ...position }));
    const statuses: Record<string, DeliveryStatus> = {};
    for (const [index, status] of (await this.presentStatuses(addresses)).entries())
      if (status) statuses[subscriptionUids[index]!] = status;
    return { statuses: withFittingResults(statuses) };
  }

  /**
   * Returns the delivery status of one event in one subscription, or undefined if that does not
   * exist. Concurrent calls for one partition of a subscription share one read.
   * @throws DatabaseUnavailable
   */
  async deliveryStatus(address: FollowedAddress): Promise<DeliveryStatus | undefined> {
    // A silent owner must not delay the statuses of the partitions that others own.
    const status = await this.readPresent(
      `${address.subscriptionUid}/${address.partition}`,
      address,
    );
    return status === null ? (await this.presentStatuses([address]))[0] : status;
  }

  /** Returns the statuses of many events, in their order. @throws DatabaseUnavailable */
  async statusList({ addresses, withValues }: StatusListRequest): Promise<(ListedStatus | null)[]> {
    if (withValues) return (await this.statusesAt(addresses)).map((status) => status ?? null);
    const statuses = await this.presentStatuses(addresses);
    // An outcome is stored with the end of its message, so this order misses none.
    const owed = await this.store.owedOutcomes(addresses);
    return statuses.map((status, at) =>
      status
        ? {
            ...status,
            result: undefined,
            resultKept: undefined,
            progress: undefined,
            owesOutcome: owed[at],
          }
        : null,
    );
  }

  private async presentStatuses(
    addresses: readonly FollowedAddress[],
    putOff?: (address: FollowedAddress) => void,
  ) {
    await this.adapter.saveResults?.(addresses);
    const read = (some: typeof addresses) => this.statusesAt(some, putOff);
    return this.live?.execute(addresses, read) ?? read(addresses);
  }

  /**
   * Reads stored statuses with one statement. It waits for subscriptions that this process lacks.
   * @param putOff takes the addresses whose status would need a read of the log
   * @returns one for each address; undefined: it is put off, or its subscription does not exist
   * @throws DatabaseUnavailable
   */
  async statusesAt<Address extends FollowedAddress>(
    addresses: readonly Address[],
    putOff?: (address: Address) => void,
  ): Promise<(DeliveryStatus | undefined)[]> {
    const rows = await this.store.statusRows(addresses);
    const viewOf = ({ subscriptionUid, topic }: StatusAddress) => {
      const state = this.directory.find(subscriptionUid);
      return state && inTopic(state, topic);
    };
    if (!addresses.every(viewOf)) await this.directory.caughtUp();
    const statuses: (DeliveryStatus | undefined)[] = [];
    for (const [index, address] of addresses.entries()) {
      const row = rows[index]!;
      const isPutOff = putOff && this.adapter.readsLog?.(row);
      if (isPutOff) putOff(address);
      const subscription = isPutOff ? undefined : viewOf(address);
      const status = subscription && (await this.adapter.statusOf(subscription, address, row));
      statuses.push(status && { truncatedAt: row.truncatedAt?.toISOString(), ...status });
    }
    const followed = addresses.flatMap((address, index) => {
      const offset = address.follows && statuses[index]?.supersededByOffset;
      return offset ? { ...address, offset, index } : [];
    });
    for (const [at, supersededByOffset] of (await this.store.successors(followed)).entries())
      Object.assign(statuses[followed[at]!.index]!, { supersededByOffset });
    return statuses;
  }

  /**
   * Returns the backlogs and the health of all subscriptions of a kind, in pages.
   * @throws LogUnavailable, DatabaseUnavailable
   */
  async backlogs({ after }: BacklogRequest): Promise<BacklogPage> {
    // Another process may have answered for the page before.
    await this.quiet.refresh();
    const remaining = [...this.quiet.notable]
      .filter((uid) => uid > (after ?? '') && (!this.quiet.has(uid) || this.quiet.healthOf(uid)))
      .sort();
    const page = remaining.slice(0, PAGE_SIZE);
    const recovered = page.flatMap((uid) => {
      const health = this.quiet.healthOf(uid);
      return backlogOf({ uid }, [], { undelivered: ALL_DELIVERED, byTopic: [] }, health) ?? [];
    });
    const readings = await this.read.execute(
      page.filter((uid) => !this.quiet.has(uid)).flatMap((uid) => this.directory.find(uid) ?? []),
    );
    const counts = await this.count.execute(readings, 'lists');
    const backlogs = readings.flatMap((reading, index) => {
      const { undelivered, topics } = counts[index]!;
      const own = { undelivered, byTopic: topics.map(({ estimate }) => estimate) };
      return (
        backlogOf(reading.facts, partsOf(reading), own, reading.stored?.assessment.health) ?? []
      );
    });
    return {
      backlogs: [...backlogs, ...recovered],
      next: remaining.length > PAGE_SIZE ? page.at(-1)! : null,
    };
  }

  /** Returns the progress of an operation. @throws OperationNotFound, DatabaseUnavailable */
  async operation(id: string): Promise<OperationState> {
    const found = await this.operations.find(id);
    if (found === undefined) throw new OperationNotFound(id);
    return found;
  }
}

/** The large results of many queues would not fit into one reply. */
function withFittingResults(statuses: Record<string, DeliveryStatus>): typeof statuses {
  let bytes = 0;
  for (const [uid, { result, ...status }] of Object.entries(statuses)) {
    if (result === undefined) continue;
    bytes += Buffer.byteLength(JSON.stringify(result));
    if (bytes > MAX_RESULTS_BYTES)
      statuses[uid] = { ...status, resultKept: undefined, resultError: RESULT_LEFT_OUT };
  }
  return statuses;
}
