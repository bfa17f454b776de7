import { Inject, Injectable } from '@nestjs/common';

import { groupBy } from '#common/collections/group-by.js';
import type { MillraceError } from '#common/errors/millrace-error.js';
import { delayProblem } from '#common/events/delay.js';
import { problemOf } from '#common/http/problem.js';
import { CLOCK, type Clock } from '#common/time/clock.js';
import { topicsState, type TopicState } from '#kafka/contracts/catalog.contracts.js';
import type {
  AckResult,
  LeasedOffsets,
  LeaseName,
  Settlement,
  SettleResult,
} from '#kafka/contracts/lease-shapes.js';
import type { SettleReply, SettleRequest } from '#kafka/contracts/queues.contracts.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import type { Principal } from '#shared/auth/principal.js';
import { OwnerUnavailable } from '#shared/subscriptions/queue-owners/owner.js';
import { pauseProblem, settlementOf, ownSettlementsOf } from '../domain/queue-policy.js';
import {
  DelayInvalid,
  LeasedAgain,
  LeaseEnded,
  MessageDead,
  ReceiptInvalid,
  ReceiptOutdated,
  ResultsNotSaved,
} from '../domain/queues.errors.js';
import { Receipts, type Receipt } from '../domain/receipt.js';
import { bytesOf, keepsResults, resultsOf } from '../domain/results.js';
import { QueueAccess } from '../leasing/owners/queue-access.js';
import { QueueOwners, settleAt } from '../leasing/owners/queue-owners.js';
import { SweepResults } from './sweep-results.js';

/** A call to the owner must fit into a Kafka record, where escapes can double a result's size. */
const CALL_BYTES = 256_000;

/** The outcome of a request for each of its receipts, in the same order. */
export interface Settled {
  /** Why the settlement does not count; undefined: it does, and that is saved. */
  readonly errors: readonly (MillraceError | undefined)[];
  /** The indexes of the extensions whose messages are cancelled. */
  readonly cancelled: ReadonlySet<number>;
  readonly ackResults?: readonly (AckResult | null)[];
}

type ReceiptWithResult = Receipt & { readonly result?: AckResult | null };

const errorOfResult: Readonly<
  Record<Exclude<SettleResult, 'done' | 'cancelled'>, new () => MillraceError>
> = {
  dead: MessageDead,
  ended: LeaseEnded,
  'leased-again': LeasedAgain,
  outdated: ReceiptOutdated,
  'not-saved': ResultsNotSaved,
  elsewhere: OwnerUnavailable,
};

/** Applies what a worker says about messages that it has received. */
@Injectable()
export class SettleMessages {
  constructor(
    private readonly access: QueueAccess,
    private readonly owners: QueueOwners,
    private readonly receipts: Receipts,
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly sweep: SweepResults,
  ) {}

  /** @throws SubscriptionNotFound, SubscriptionBroken, DelayInvalid, RequestInvalid, DatabaseUnavailable */
  async execute(principal: Principal, id: string, request: SettleRequest): Promise<Settled> {
    return this.apply(await this.access.require(principal, id), request);
  }

  /** Like `execute`, for a caller whose rights are checked. */
  async apply(queue: SubscriptionState, request: SettleRequest): Promise<Settled> {
    const { uid, topicUid } = queue;
    const ackResults = resultsOf(request, keepsResults(queue));
    const kept = keepsResults(queue) ? ackResults : undefined;
    const retentionSeconds = this.topics.get(topicUid)?.retentionSeconds;
    const delaySeconds = request.delaySeconds ?? 0;
    const problem = delayProblem(delaySeconds, retentionSeconds);
    if (problem !== undefined) throw new DelayInvalid(`\`delaySeconds\` ${problem}`);
    const now = this.clock.now().getTime();
    const checked = this.receipts.read(uid, request.receipts).map((receipt, index) => {
      if (receipt === undefined) return new ReceiptInvalid();
      const ageMs = receipt.timestamp < 0 ? 0 : now - receipt.timestamp;
      const tooLong = pauseProblem(delaySeconds, ageMs, retentionSeconds);
      if (tooLong !== undefined) return new DelayInvalid(tooLong);
      return kept ? { ...receipt, result: kept[index] } : receipt;
    });
    const valid = checked.filter((each): each is Receipt => !(each instanceof Error));
    const settlement = settlementOf(request);
    const own = ownSettlementsOf(request)?.filter((_, at) => !(checked[at] instanceof Error));
    const results = await (kept
      ? this.ackInParts(uid, valid)
      : own
        ? this.settleEach(uid, valid, own)
        : this.settle(uid, valid, settlement));
    let next = 0;
    const cancelled = new Set<number>();
    const errors = checked.map((each, index) => {
      if (each instanceof Error) return each;
      const result = results[next++]!;
      if (result === 'cancelled') return void cancelled.add(index);
      return result === 'done' ? undefined : new errorOfResult[result]();
    });
    return { errors, ackResults, cancelled };
  }

  /** The settlements run side by side, so they share a checkpoint. */
  private async settleEach(
    uid: string,
    receipts: readonly Receipt[],
    settlements: readonly Settlement[],
  ): Promise<readonly SettleResult[]> {
    const settling = receipts.map((receipt, at) => this.settle(uid, [receipt], settlements[at]!));
    return (await Promise.all(settling)).flat();
  }

  private async ackInParts(
    uid: string,
    receipts: readonly ReceiptWithResult[],
  ): Promise<readonly SettleResult[]> {
    let bytes = 0;
    const parts = groupBy(receipts, ({ result = null }) =>
      String(Math.floor((bytes += bytesOf(result)) / CALL_BYTES)),
    );
    const acking = [...parts.values()].map((part) => this.settle(uid, part, { verb: 'ack' }));
    const results = (await Promise.all(acking)).flat();
    if (results.includes('done')) this.sweep.added(bytes);
    return results;
  }

  /**
   * Follows each partition to its next owner.
   * @returns a result for each receipt; `elsewhere` if no owner has answered for it
   */
  private async settle(
    uid: string,
    receipts: readonly ReceiptWithResult[],
    settlement: Settlement,
  ): Promise<readonly SettleResult[]> {
    const results = receipts.map((): SettleResult => 'elsewhere');
    if (receipts.length === 0) return results;
    await this.owners.of(uid).divide(
      receipts.map((_, index) => index),
      (index) => receipts[index]!.lease.partition,
      async (owner, indexes) => {
        const runs = runsOf(indexes.map((index) => receipts[index]!));
        const answers = await settleAt(owner, runs, settlement);
        indexes.forEach((index, at) => (results[index] = answers[at]!));
        return indexes.filter((index) => results[index] === 'elsewhere');
      },
    );
    return results;
  }
}

/** Joins neighbours that have the same lease. Keeps their order, in which released messages return. */
function runsOf(receipts: readonly ReceiptWithResult[]): LeasedOffsets[] {
  const runs: LeasedOffsets[] = [];
  let run:
    | { lease: LeaseName; offsets: number[]; marks: string[]; results?: (AckResult | null)[] }
    | undefined;
  for (const { lease, offset, mark, result } of receipts) {
    if (run?.lease !== lease) runs.push((run = { lease, offsets: [], marks: [] }));
    run.offsets.push(offset);
    run.marks.push(mark);
    if (result !== undefined) (run.results ??= []).push(result);
  }
  return runs;
}

/** The results of a settlement, the same over REST and Kafka. */
export const settleReply = ({ errors, ackResults, cancelled }: Settled): SettleReply => ({
  results: errors.map((error, index) =>
    error === undefined
      ? {
          index,
          ok: true,
          cancelled: cancelled.has(index) || undefined,
          resultError: ackResults?.[index]?.error,
        }
      : { index, problem: problemOf(error).body },
  ),
});
