import { setTimeout as pause } from 'node:timers/promises';

import type { RequestContract } from '#kafka/contracts/contract.js';
import { boundedMap } from '#lib/collections/bounded-map.js';
import { TOPIC_NAME } from '#model/topics/topic-state.js';
import type { TransportCore } from '../transport-core.js';
import { ReplyAddressInvalid } from '../transport.errors.js';
import { headerNames } from '../wire/headers.js';
import type { ConsumedRecord } from './consumed-record.js';

/** Where to send a request's reply. */
export interface ReplyAddress {
  readonly topic: string;
  readonly partition?: number;
  /**
   * The id stays in bytes, because some clients send ids that are not text. It is undefined only in
   * the error reply to a request that has no id.
   */
  readonly correlationId: Buffer | undefined;
  /** Whether the receiver joins a reply that takes several records. */
  readonly joinsParts?: boolean;
}

/** A broker may learn of a new topic a moment after the caller. */
const PAUSES_MS = [100, 400];
/** An older command gets no pause: a flood with a missing topic would hold up all behind it. */
const RECENT_MS = 2_000;
const MAX_KNOWN_TOPICS = 10_000;

/**
 * Decides where replies may go. Millrace may write to many more topics than a caller, so it replies
 * only to topics whose names are reserved for that (docs/design/transport.md).
 */
export class ReplyAddresses {
  /** The partitions of callers' topics. */
  private readonly known = boundedMap<number>(MAX_KNOWN_TOPICS);

  constructor(private readonly core: Pick<TransportCore, 'names' | 'log' | 'topics'>) {}

  /**
   * The address in a request's headers; undefined: nobody waits for a reply.
   * @param isSigned whether a module has sent the request
   * @throws ReplyAddressInvalid if no reply can be sent, LogError if Kafka does not tell
   */
  async of(
    contract: RequestContract<unknown, unknown>,
    { headers, rawHeaders, timestamp }: ConsumedRecord,
    isSigned: boolean,
  ): Promise<ReplyAddress | undefined> {
    const topic = headers[headerNames.replyTopic];
    const id = rawHeaders.findLast(({ name }) => name === headerNames.correlationId)?.value;
    const correlationId = id?.length ? id : undefined;
    if (!topic) {
      if (correlationId === undefined && !contract.needsReply) return undefined;
      throw new ReplyAddressInvalid(`The header ${headerNames.replyTopic} is missing.`);
    }
    const { names } = this.core;
    // A module with another encryption key must learn that from the reply.
    if ((isSigned || contract.access === 'internal') && names.isForModuleReplies(topic)) {
      return { topic, correlationId, joinsParts: contract.broadcast ?? contract.carriesEvents };
    }
    if (!TOPIC_NAME.test(topic) || !names.isForCallerReplies(topic, contract)) {
      throw new ReplyAddressInvalid(
        `The reply topic must be ${names.of(contract)}.reply or start with "${names.callerReplies}", not ${JSON.stringify(topic.slice(0, 249))}.`,
      );
    }
    const named = Number(headers[headerNames.replyPartition] ?? Number.NaN);
    const partition = Number.isSafeInteger(named) && named >= 0 ? named : undefined;
    await this.requirePartition(topic, partition ?? 0, timestamp);
    return { topic, partition, correlationId };
  }

  /** Call this after a failed reply: somebody may have deleted the topic. */
  forget(topic: string): void {
    this.known.delete(topic);
  }

  private async requirePartition(topic: string, partition: number, sentAt: number): Promise<void> {
    const pauses = Date.now() - sentAt < RECENT_MS ? PAUSES_MS : [];
    for (let asked = 0; partition >= (this.known.get(topic) ?? 0); asked += 1) {
      if (asked > pauses.length) {
        const lack = this.known.has(topic) ? `has no partition ${partition}` : 'does not exist';
        throw new ReplyAddressInvalid(`The reply topic ${topic} ${lack}.`);
      }
      if (asked > 0) await pause(pauses[asked - 1]);
      await this.learn(topic);
    }
  }

  private async learn(topic: string): Promise<void> {
    const found = await this.core.log.admin.describeTopic(topic);
    if (found === undefined) return this.forget(topic);
    if (!this.known.has(topic)) void this.core.topics.limitRetention(topic);
    this.known.set(topic, found.partitions.length);
  }
}
