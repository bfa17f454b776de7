import { Injectable, Logger } from '@nestjs/common';

import { callOwner } from '#kafka/contracts/queues.contracts.js';
import { ModuleOverloaded } from '#kafka/transport/transport.errors.js';
import { ownedBy } from '#lib/quota/quota.js';
import { Quotas } from '#lib/quota/quotas.js';
import type { Demand, LeasedMessage } from '#model/deliveries/lease-shapes.js';
import type { LocalOwner } from '../leasing/owners/local-owner.js';
import { SettleMessages } from './settle-messages.js';

/** A reply with fewer characters needs no turn. */
const SMALL_REPLY = 128 * 1024;
/** A large reply waits for its turn until this long before its deadline. */
const TIME_TO_REPLY_MS = 3_000;

/** The request that waits for the messages. */
export interface OpenReply {
  /** Unix milliseconds. */
  readonly deadline: number | undefined;
  /** Resolves later: whether the result may have been sent. */
  readonly replied: Promise<boolean>;
}

function lengthOf(messages: readonly LeasedMessage[]): number {
  let length = 0;
  for (const { data = '', attributes } of messages) {
    length += data.length;
    for (const name in attributes) length += name.length + String(attributes[name]).length;
  }
  return length;
}

/**
 * Leases messages for a reply over Kafka. Large replies take turns: together they would all arrive
 * too late, and their messages would stay leased to nobody. Unsent messages return uncounted.
 */
@Injectable()
export class LeaseForModule {
  private readonly logger = new Logger(LeaseForModule.name);

  constructor(
    private readonly quotas: Quotas,
    private readonly settling: SettleMessages,
  ) {}

  /** @throws ResultsNotSaved, ModuleOverloaded */
  async execute(
    owner: LocalOwner,
    demand: Demand,
    { deadline = 0, replied }: OpenReply,
  ): Promise<readonly LeasedMessage[]> {
    const messages = await owner.lease(demand);
    if (messages.length > 0) void this.releaseUnless(replied, owner, messages);
    if (lengthOf(messages) < SMALL_REPLY) return messages;
    const holder = ownedBy(owner.queue.tenant, `subscription ${owner.queue.id}`);
    const leftMs = deadline - Date.now();
    const waitMs = Math.max(0, leftMs - TIME_TO_REPLY_MS);
    const leave = leftMs > 0 && (await this.quotas.of('large_replies').wait(holder, waitMs));
    if (!leave) throw new ModuleOverloaded('queues', callOwner.name);
    void replied.then(leave);
    return messages;
  }

  private async releaseUnless(
    replied: Promise<boolean>,
    { queue }: LocalOwner,
    messages: readonly LeasedMessage[],
  ): Promise<void> {
    if (await replied) return;
    try {
      await this.settling.apply(queue, {
        verb: 'release',
        receipts: messages.map(({ receipt }) => receipt),
      });
    } catch (error) {
      this.logger.warn(
        `${queue.id}: unsent messages return when their leases end: ${String(error)}`,
      );
    }
  }
}
