import { Injectable } from '@nestjs/common';
import type { ReceiveRequest, SettleReply } from '#kafka/contracts/queues.contracts.js';
import { holderOf } from '#kits/auth/holder.js';
import type { Principal } from '#kits/auth/principal.js';
import { MillraceError } from '#lib/errors/millrace-error.js';
import { RequestInvalid } from '#lib/http/request-errors.js';
import { Quotas, ShareUsedUp } from '#lib/quota/quotas.js';
import type { SettleRequest } from '#model/deliveries/queue-shapes.js';
import { queueLimits, receiveDefaults } from '#model/subscriptions/queue-settings.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { peekedList, whyEmpty, type LeasedJobs } from '../domain/leased-jobs.js';
import { requireMembership } from '../domain/consumer-group.js';
import { ackDelayMsOf, millisecondsOf } from '../domain/queue-policy.js';
import { ReceiveResponse, type ResponseBody } from '../domain/receive-response.js';
import { keepsResults, maxResultBytesOf } from '../domain/results.js';
import { interleave, worstHold } from '../domain/whole-queue.js';
import { QueueAccess } from '../leasing/owners/queue-access.js';
import { QueueOwners } from '../leasing/owners/queue-owners.js';
import { SettleJobs, settleReply } from './settle-jobs.js';

/** A waiting poll checks its key, its queue and the queue's owner this often. */
const CHECK_EVERY_MS = 1_000;
/** A receipt's result takes less of a response than this, also with a problem. */
const MAX_RESULT_BYTES = 320;

/** The connection to a worker. */
export interface Worker {
  /** Aborts when a response can no longer reach the worker. */
  readonly gone: AbortSignal;
  /** Bytes of the jobs in a response. The first job may be larger, unless the request has acks. */
  readonly maxBytes: number;
  /** Whether it accepts payloads as bytes, apart from the JSON. */
  readonly isBinary?: boolean;
}

/** The response for a worker. */
export interface Received extends ResponseBody {
  /** Returns the jobs uncounted, because the worker did not get them. Never rejects. */
  readonly undo: () => Promise<void>;
}

const empty = (members: object): Received => ({
  ...new ReceiveResponse().end(members),
  undo: async () => {},
});

const receiptsIn = ({ ack, nack }: ReceiveRequest): number =>
  (ack?.length ?? 0) + (nack?.length ?? 0);

/** A worker that waits for the results of its acks gets only what is ready. */
const waitMsOf = (request: ReceiveRequest): number =>
  receiptsIn(request) > 0 && !request.waitAfterAck
    ? 0
    : (request.waitSeconds ?? receiveDefaults.waitSeconds) * 1_000;

/**
 * The acks and nacks that a request carries, in the form of their own routes.
 * @throws RequestInvalid
 */
function settlementsIn({ ack, results, nack }: ReceiveRequest): SettleRequest[] {
  if (results && results.length !== (ack?.length ?? 0))
    throw new RequestInvalid('`results` needs an entry for each receipt in `ack`.');
  const all: SettleRequest[] = ack?.length ? [{ verb: 'ack', receipts: ack, results }] : [];
  if (!nack?.length) return all;
  const receipts = nack.map(({ receipt }) => receipt);
  const reasons = nack.map(({ reason }) => reason);
  const stacks = nack.map(({ stack }) => stack);
  return [...all, { verb: 'nack', receipts, reasons, stacks }];
}

/** Leases jobs to a worker. Saves the request's acks and nacks in one commit, before it responds. */
@Injectable()
export class ReceiveJobs {
  constructor(
    private readonly access: QueueAccess,
    private readonly owners: QueueOwners,
    private readonly quotas: Quotas,
    private readonly settling: SettleJobs,
  ) {}

  /** @throws SubscriptionNotFound, SubscriptionBroken, KeyInvalid, OwnerUnavailable, ResultsNotSaved, ShareUsedUp, GroupMismatch */
  async execute(
    principal: Principal,
    id: string,
    request: ReceiveRequest,
    worker: Worker,
  ): Promise<Received> {
    const queue = await this.access.require(principal, id);
    requireMembership(queue, request.partitions != null);
    const carried = settlementsIn(request);
    const acking = carried.length > 0 ? this.settle(queue, carried) : undefined;
    // Usually the acks are saved first, because they may free the next jobs of their keys. A worker
    // that asks early has enough other jobs, so it gets its leases during the commit.
    const isEarly = request.max === 0 && Boolean(request.prefetch);
    if (acking && !isEarly && !this.sharesCommit(queue)) await acking;
    const leave = this.quotas.of('readers').take(holderOf(principal));
    if (leave === undefined) {
      await acking;
      throw new ShareUsedUp('readers');
    }
    const maxBytes = worker.maxBytes - receiptsIn(request) * MAX_RESULT_BYTES;
    try {
      if (request.max === 0 && !isEarly)
        return await this.watch(principal, queue, request, worker, await acking);
      return await this.lease(principal, queue, request, { ...worker, maxBytes }, acking);
    } catch (error) {
      const acked = await acking;
      // The queue or the key may end during the wait. The worker must learn that its acks count,
      // and its next request gets the error.
      if (acked && request.waitAfterAck && error instanceof MillraceError) return empty(acked);
      throw error;
    } finally {
      leave();
    }
  }

  /**
   * Returns jobs that wait for a worker, without leasing them.
   * @returns JSON @throws SubscriptionNotFound, SubscriptionBroken, OwnerUnavailable
   */
  async peek(principal: Principal, id: string, limit: number): Promise<string> {
    const queue = await this.access.require(principal, id);
    const lists = await this.owners
      .of(queue.uid)
      .withAll<string[]>((owner) =>
        'send' in owner ? owner.send({ name: 'peek', limit }) : owner.peek(limit),
      );
    return peekedList(this.access.present(queue), interleave(lists).slice(0, limit));
  }

  /**
   * Whether a request's acks and leases go into one commit. A queue with limits stores both, and an
   * ack frees its concurrency slot at once. An ordered key is free only after the commit, and
   * requests to another process could overtake each other.
   */
  private sharesCommit(queue: SubscriptionState): boolean {
    if (queue.kind !== 'queue') return false;
    const { perTenant, perKey, ordering, debounce } = queue.settings;
    if (!(perTenant || perKey) || ordering !== 'none' || debounce) return false;
    return this.owners.sole(queue.uid) !== undefined;
  }

  /**
   * Saves acks and nacks. They run side by side, so that they share a checkpoint.
   * @throws the error of one that the worker must send again, so all results are final
   */
  private async settle(
    queue: SubscriptionState,
    requests: readonly SettleRequest[],
  ): Promise<SettleReply> {
    const settled = await Promise.all(requests.map((each) => this.settling.apply(queue, each)));
    const errors = settled.flatMap((each) => each.errors);
    const temporary = errors.find((error) => error?.kind === 'unavailable');
    if (temporary !== undefined) throw temporary;
    // The acks come first, so their results keep their indexes.
    return settleReply({ ...settled[0]!, errors });
  }

  private async lease(
    principal: Principal,
    queue: SubscriptionState,
    request: ReceiveRequest,
    worker: Worker,
    acking: Promise<SettleReply> | undefined,
  ): Promise<Received> {
    const polling = this.poll(principal, queue, request, worker);
    await Promise.allSettled([polling, acking]);
    const { count, mayPrefetch, isAwaited, leases, response } = await polling;
    const acked = await acking?.catch(async (error: unknown) => {
      await this.owners.release(queue.uid, leases);
      throw error;
    });
    // A job that leaves no space for the results waits for a request without acks.
    const fits = acked === undefined || response.length <= worker.maxBytes;
    if (count > 0 && fits && !worker.gone.aborted) {
      // Followers do not count: they are added when no other key has a job.
      const leaders = leases.reduce(
        (sum, run) => sum + (run.lease.follows ? 0 : run.offsets.length),
        0,
      );
      const hasBacklog = leaders > (request.max ?? receiveDefaults.max);
      const ackDelayMs =
        queue.kind === 'queue' && !isAwaited ? ackDelayMsOf(queue.settings, hasBacklog) : 0;
      // The setting may have changed while the poll waited.
      const maxResultBytes = maxResultBytesOf(this.access.present(queue));
      const body = response.end({ ackDelayMs, mayPrefetch, maxResultBytes, ...acked });
      return { ...body, undo: () => this.owners.release(queue.uid, leases) };
    }
    await this.owners.release(queue.uid, leases);
    return this.explain(principal, queue, acked);
  }

  /** Waits for a job without leasing it, so that a worker can wait for several queues. */
  private async watch(
    principal: Principal,
    queue: SubscriptionState,
    request: ReceiveRequest,
    worker: Worker,
    acked: SettleReply | undefined,
  ): Promise<Received> {
    for (let leftMs = waitMsOf(request); ;) {
      const ready = await this.owners
        .of(queue.uid)
        .polling(request.partitions ?? undefined, (polls) => polls.watch(CHECK_EVERY_MS));
      this.access.requireStill(principal, queue);
      if (ready) return empty({ ready, ...acked });
      leftMs -= CHECK_EVERY_MS;
      if (leftMs <= 0 || worker.gone.aborted || this.owners.isEnding)
        return this.explain(principal, queue, acked);
    }
  }

  /** The response without jobs, with the reason if some wait. */
  private explain(principal: Principal, queue: SubscriptionState, acked?: SettleReply): Received {
    const { status } = this.access.requireStill(principal, queue);
    const hold = worstHold(this.owners.of(queue.uid).owners.map((owner) => owner.hold));
    return empty({ ...whyEmpty(status, hold), ...acked });
  }

  private async poll(
    principal: Principal,
    queue: SubscriptionState,
    request: ReceiveRequest,
    { gone, maxBytes, isBinary }: Worker,
  ): Promise<LeasedJobs> {
    const { max, waitSeconds, leaseSeconds } = request;
    const until = performance.now() + (max === 0 ? 0 : waitMsOf(request));
    const maxEvents = max ?? receiveDefaults.max;
    const asBatch = request.asBatch || undefined;
    const room = queueLimits.messages.maximum - maxEvents;
    const prefetch = asBatch ? 0 : Math.min(request.prefetch ?? 0, room);
    // Acks with results may reach the owner in another order than their jobs have run. And a
    // transform that fails would take a job out of the middle of a line.
    const hasNone = (keepsResults(queue) && !asBatch) || queue.transform != null;
    const wanted = asBatch ? maxEvents - 1 : Math.min(request.followers ?? 0, room - prefetch);
    const followers = hasNone ? 0 : Math.max(0, wanted);
    const leaseMs = millisecondsOf(leaseSeconds);
    // Postgres cannot look into a stored lease whose JSON has a NUL or half a surrogate pair.
    const worker = request.worker?.replaceAll(/[\p{Cc}\p{Cs}]/gu, '\uFFFD');
    const isShortPoll = waitSeconds === 0;
    for (;;) {
      this.access.requireStill(principal, queue);
      const waitMs = Math.min(Math.max(0, until - performance.now()), CHECK_EVERY_MS);
      const demand = {
        maxEvents,
        prefetch,
        followers,
        asBatch,
        maxBytes,
        isBinary,
        leaseMs,
        waitMs,
        isShortPoll,
        worker,
        partitions: request.partitions ?? undefined,
        inOrder: (request.partitions && request.inOrder) || undefined,
      };
      const jobs = await this.owners.receive(queue.uid, demand, gone, () =>
        this.access.requireStill(principal, queue),
      );
      const isOver = gone.aborted || this.owners.isEnding || performance.now() >= until;
      if (jobs.count > 0 || isOver) return jobs;
    }
  }
}
