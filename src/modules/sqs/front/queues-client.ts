import { Injectable, Logger, type OnModuleDestroy } from '@nestjs/common';
import { setTimeout as pause } from 'node:timers/promises';

import { queueRequests } from '#kafka/contracts/queues.contracts.js';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import type { RequestClient } from '#kafka/transport/client/request-client.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectRequestClient, InjectStateTable } from '#kafka/transport/tokens.js';
import { RemoteError, type ErrorOnWire } from '#kafka/transport/transport.errors.js';
import type { Principal } from '#kits/auth/principal.js';
import { OwnerDirectory } from '#kits/queue-owners/owner-directory.js';
import { OwnerUnavailable } from '#kits/queue-owners/owner.js';
import { GroupCommit } from '#lib/async/group-commit.js';
import type { MillraceError } from '#lib/errors/millrace-error.js';
import type { OperationState } from '#model/deliveries/delivery-shapes.js';
import { partitionOfReceipt, type Demand, type LeasedJob } from '#model/deliveries/lease-shapes.js';
import type { QueueStats, SettleRequest } from '#model/deliveries/queue-shapes.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { Polls, type Poll } from './polls.js';

/** A reply ends with the message that reaches this size. */
const MAX_REPLY_BYTES = 1024 * 1024;
const PURGED_WITHIN_MS = 5_000;
const ASK_AGAIN_MS = 25;

/** A settlement without its receipts. */
export type Verdict = Omit<SettleRequest, 'receipts' | 'reason'>;

/** The receipts for which a settlement does not count, each with the reason. */
type Refusals = ReadonlyMap<string, MillraceError>;

/**
 * The module `queues`, over Kafka. Concurrent calls for one queue share a request to an owner, and
 * wait for the next owner during a handover. The caller checks all rights.
 */
@Injectable()
export class QueuesClient implements OnModuleDestroy {
  private readonly logger = new Logger('SQS');
  private readonly owners: OwnerDirectory;
  private readonly polls = new Map<string, Polls>();
  private readonly settlements = new Map<string, GroupCommit<string, Refusals>>();

  constructor(
    @InjectRequestClient('sqs') private readonly requests: RequestClient,
    @InjectStateTable(subscriptionsState) subscriptions: StateTable<SubscriptionState>,
  ) {
    this.owners = new OwnerDirectory(requests, (uid) => subscriptions.get(uid) !== undefined);
    subscriptions.onChange((uid, state) => state === undefined && this.owners.forget(uid));
  }

  /** Whether this process is shutting down. */
  get isEnding(): boolean {
    return this.owners.isEnding;
  }

  onModuleDestroy(): void {
    this.owners.end();
    for (const polls of this.polls.values()) polls.end();
  }

  /** Leases messages. At a shutdown, it returns none. @throws the errors of `Polls.receive` */
  async receive(queueUid: string, leaseSeconds: number, poll: Poll): Promise<readonly LeasedJob[]> {
    if (this.isEnding) return [];
    const key = `${queueUid} ${leaseSeconds}`;
    let polls = this.polls.get(key);
    if (polls === undefined) {
      const demand = { maxBytes: MAX_REPLY_BYTES, waitMs: 0, leaseMs: leaseSeconds * 1_000 };
      polls = new Polls({
        lease: (maxEvents, isShortPoll) =>
          this.lease(queueUid, { ...demand, maxEvents, isShortPoll }),
        watch: () => this.owners.of(queueUid).polls.watch(),
        release: (messages) => this.release(queueUid, messages),
        onIdle: () => this.polls.delete(key),
      });
      this.polls.set(key, polls);
    }
    return polls.receive(poll);
  }

  /**
   * Ends or extends one lease, and waits until that is saved.
   * @returns why it does not count; undefined: it does
   * @throws OwnerUnavailable, RemoteError
   */
  async settle(
    queueUid: string,
    receipt: string,
    verdict: Verdict,
  ): Promise<MillraceError | undefined> {
    // A dead owner must not hold up the receipts of the others.
    const owner = this.owners.of(queueUid).ownerOf(partitionOfReceipt(receipt))?.processId;
    const key = `${queueUid} ${owner} ${verdict.verb} ${verdict.leaseSeconds ?? verdict.delaySeconds}`;
    const group = this.settlements.getOrInsertComputed(
      key,
      () => new GroupCommit((receipts) => this.settleAll(queueUid, receipts, verdict)),
    );
    try {
      return (await group.run(receipt, 1)).get(receipt);
    } finally {
      if (group.isIdle && this.settlements.get(key) === group) this.settlements.delete(key);
    }
  }

  /** Returns messages uncounted. Never rejects. */
  async release(queueUid: string, messages: readonly LeasedJob[]): Promise<void> {
    try {
      await this.settleAll(
        queueUid,
        messages.map(({ receipt }) => receipt),
        { verb: 'release' },
      );
    } catch (error) {
      this.logger.warn(`Unsent messages return when their leases end: ${String(error)}`);
    }
  }

  /** Counts messages. @param ownEventsOnly for a tenant @throws the errors of a request */
  stats(subscriptionUid: string, ownEventsOnly = false): Promise<QueueStats> {
    return this.requests.request(queueRequests.stats, { subscriptionUid, ownEventsOnly });
  }

  /** Empties a queue. A purge that takes over 5 s goes on afterwards. @throws the errors of a request */
  async purge({ keyId, keyUid, tenant }: Principal, queueUid: string): Promise<void> {
    const actor = { keyId, keyUid, tenant };
    let operation = await this.owners
      .of(queueUid)
      .with(null, (owner) => owner.send<OperationState>({ name: 'purge', actor }));
    const until = performance.now() + PURGED_WITHIN_MS;
    while (operation.status !== 'done' && performance.now() < until) {
      await pause(ASK_AGAIN_MS);
      operation = await this.requests.request(queueRequests.operation, {
        operationId: operation.id,
      });
    }
  }

  private async lease(queueUid: string, demand: Demand): Promise<readonly LeasedJob[]> {
    const release = (late: readonly LeasedJob[]) => this.release(queueUid, late);
    const leased = await this.owners.of(queueUid).polls.take(demand, async (owner, hasChoice) => {
      const messages = await owner.send({ name: 'lease', demand }, { hasChoice, release });
      return messages.length > 0 ? messages : undefined;
    });
    return leased ?? [];
  }

  private async settleAll(
    queueUid: string,
    receipts: readonly string[],
    verdict: Verdict,
  ): Promise<Refusals> {
    const refusals = new Map<string, MillraceError>();
    const open = new Set(receipts);
    await this.owners.of(queueUid).divide([...open], partitionOfReceipt, async (owner, part) => {
      const request = { ...verdict, receipts: part };
      const errors = await owner.send<(ErrorOnWire | null)[]>({ name: 'settle-receipts', request });
      for (const [index, error] of errors.entries()) {
        if (error?.code === 'QUEUES.OWNER_UNAVAILABLE') continue;
        open.delete(part[index]!);
        if (error !== null) refusals.set(part[index]!, new RemoteError(error));
      }
      return part.filter((receipt) => open.has(receipt));
    });
    if (open.size > 0) throw new OwnerUnavailable();
    return refusals;
  }
}
