import { Injectable, Logger } from '@nestjs/common';

import { callOwner } from '#kafka/contracts/queues.contracts.js';
import { ModuleOverloaded } from '#kafka/transport/transport.errors.js';
import { ownedBy } from '#lib/quota/quota.js';
import { Quotas } from '#lib/quota/quotas.js';
import type { Demand, LeasedJob } from '#model/deliveries/lease-shapes.js';
import type { LocalOwner } from '../leasing/owners/local-owner.js';
import { SettleJobs } from './settle-jobs.js';

/** A reply with fewer characters needs no turn. */
const SMALL_REPLY = 128 * 1024;
/** A large reply waits for its turn until this long before its deadline. */
const TIME_TO_REPLY_MS = 3_000;

/** The request that waits for the jobs. */
export interface OpenReply {
  /** Unix milliseconds. */
  readonly deadline: number | undefined;
  /** Resolves later: whether the result may have been sent. */
  readonly replied: Promise<boolean>;
}

function lengthOf(jobs: readonly LeasedJob[]): number {
  let length = 0;
  for (const { data = '', attributes } of jobs) {
    length += data.length;
    for (const name in attributes) length += name.length + String(attributes[name]).length;
  }
  return length;
}

/**
 * Leases jobs for a reply over Kafka. Large replies take turns: together they would all arrive
 * too late, and their jobs would stay leased to nobody. Unsent jobs return uncounted.
 */
@Injectable()
export class LeaseForModule {
  private readonly logger = new Logger(LeaseForModule.name);

  constructor(
    private readonly quotas: Quotas,
    private readonly settling: SettleJobs,
  ) {}

  /** @throws ResultsNotSaved, ModuleOverloaded */
  async execute(
    owner: LocalOwner,
    demand: Demand,
    { deadline = 0, replied }: OpenReply,
  ): Promise<readonly LeasedJob[]> {
    const jobs = await owner.lease(demand);
    if (jobs.length > 0) void this.releaseUnless(replied, owner, jobs);
    if (lengthOf(jobs) < SMALL_REPLY) return jobs;
    const holder = ownedBy(owner.queue.tenant, `subscription ${owner.queue.id}`);
    const leftMs = deadline - Date.now();
    const waitMs = Math.max(0, leftMs - TIME_TO_REPLY_MS);
    const leave = leftMs > 0 && (await this.quotas.of('large_replies').wait(holder, waitMs));
    if (!leave) throw new ModuleOverloaded('queues', callOwner.name);
    void replied.then(leave);
    return jobs;
  }

  private async releaseUnless(
    replied: Promise<boolean>,
    { queue }: LocalOwner,
    jobs: readonly LeasedJob[],
  ): Promise<void> {
    if (await replied) return;
    try {
      await this.settling.apply(queue, {
        verb: 'release',
        receipts: jobs.map(({ receipt }) => receipt),
      });
    } catch (error) {
      this.logger.warn(
        `${queue.id}: unsent messages return when their leases end: ${String(error)}`,
      );
    }
  }
}
