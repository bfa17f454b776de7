import { Inject, Injectable } from '@nestjs/common';

import type { MillraceError } from '#common/errors/millrace-error.js';
import { delayProblem } from '#common/events/delay.js';
import { problemOf } from '#common/http/problem.js';
import { CLOCK, type Clock } from '#common/time/clock.js';
import { topicsState, type TopicState } from '#kafka/contracts/catalog.contracts.js';
import type { LeasedOffsets, Settlement, SettleResult } from '#kafka/contracts/lease-shapes.js';
import type { SettleReply, SettleRequest } from '#kafka/contracts/queues.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import type { Principal } from '#shared/auth/principal.js';
import { pauseProblem, settlementOf } from '../domain/queue-policy.js';
import {
  DelayInvalid,
  LeasedAgain,
  LeaseEnded,
  MessageDead,
  OwnerUnavailable,
  ReceiptInvalid,
  ReceiptOutdated,
  ResultsNotSaved,
} from '../domain/queues.errors.js';
import { Receipts } from '../domain/receipt.js';
import { QueueAccess } from '../owners/queue-access.js';
import { QueueOwners } from '../owners/queue-owners.js';

const errorOfResult: Readonly<Record<Exclude<SettleResult, 'done'>, new () => MillraceError>> = {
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
  ) {}

  /**
   * @returns for each receipt, in the same order, why the settlement does not count; undefined: it does,
   *   and that is saved
   * @throws SubscriptionNotFound, SubscriptionBroken, DelayInvalid, DatabaseUnavailable
   */
  async execute(
    principal: Principal,
    id: string,
    request: SettleRequest,
  ): Promise<readonly (MillraceError | undefined)[]> {
    const { uid, topicUid } = await this.access.require(principal, id);
    const retentionSeconds = this.topics.get(topicUid)?.retentionSeconds;
    const delaySeconds = request.delaySeconds ?? 0;
    const problem = delayProblem(delaySeconds, retentionSeconds);
    if (problem !== undefined) throw new DelayInvalid(`\`delaySeconds\` ${problem}`);
    const now = this.clock.now().getTime();
    const leases = request.receipts.map((text): LeasedOffsets | MillraceError => {
      const receipt = this.receipts.read(uid, text);
      if (receipt === undefined) return new ReceiptInvalid();
      const ageMs = now - (receipt.timestamp ?? now);
      const tooLong = pauseProblem(delaySeconds, ageMs, retentionSeconds);
      return tooLong === undefined ? receipt.lease : new DelayInvalid(tooLong);
    });
    const valid = leases.filter((lease): lease is LeasedOffsets => !(lease instanceof Error));
    const results = await this.settle(uid, valid, settlementOf(request));
    return leases.map((lease) => {
      if (lease instanceof Error) return lease;
      const result = results.get(lease) ?? 'elsewhere';
      return result === 'done' ? undefined : new errorOfResult[result]();
    });
  }

  /** Follows the queue to its next owner. Leases that no owner has answered for have no result. */
  private async settle(
    uid: string,
    leases: readonly LeasedOffsets[],
    settlement: Settlement,
  ): Promise<ReadonlyMap<LeasedOffsets, SettleResult>> {
    const results = new Map<LeasedOffsets, SettleResult>();
    if (leases.length === 0) return results;
    try {
      await this.owners.with(uid, async (owner) => {
        const open = leases.filter((lease) => !results.has(lease));
        for (const [index, result] of (await owner.settle(open, settlement)).entries()) {
          if (result !== 'elsewhere') results.set(open[index]!, result);
        }
        if (results.size < leases.length) throw new OwnerUnavailable();
      });
    } catch (error) {
      if (!(error instanceof OwnerUnavailable)) throw error;
    }
    return results;
  }
}

/** The results of a settlement, the same over REST and Kafka. @param errors undefined: it counts */
export const settleReply = (errors: readonly (MillraceError | undefined)[]): SettleReply => ({
  results: errors.map((error, index) =>
    error === undefined ? { index, ok: true } : { index, problem: problemOf(error).body },
  ),
});
