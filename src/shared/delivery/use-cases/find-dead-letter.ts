import { Injectable } from '@nestjs/common';
import { toJsonEvent } from '#common/events/codec/json-event.js';
import { applicationHeaders, showHeaders } from '#common/events/record-headers.js';
import type { DeadLetterRequest } from '#kafka/contracts/delivery-requests.js';
import type { DeadLetterWithEvent } from '#kafka/contracts/delivery-shapes.js';
import { RecordDecoder } from '#shared/schema-registry/record-decoder.js';
import { SubscriptionDirectory } from '#shared/subscriptions/subscription-directory.js';
import { DeliveryDeadLetterNotFound, DeadLetterTooLarge } from '../delivery.errors.js';
import { asDelivered } from '../engine/decoding.js';
import { ReadEvent } from '../engine/read-event.js';
import { DeadLetterStore } from '../persistence/dead-letter.store.js';

/** A reply travels in a Kafka record of at most 2 MiB. The rest is for its other fields. */
const LARGEST_EVENT_BYTES = 2_000_000;

function fitsReply(value: object): boolean {
  try {
    return Buffer.byteLength(JSON.stringify(value)) <= LARGEST_EVENT_BYTES;
  } catch (error) {
    // A payload may be nested more deeply than the call stack lets `JSON.stringify` follow.
    if (error instanceof RangeError) return false;
    throw error;
  }
}

/** Returns a dead letter with its event, as a redrive would deliver it. */
@Injectable()
export class FindDeadLetter {
  constructor(
    private readonly deadLetters: DeadLetterStore,
    private readonly directory: SubscriptionDirectory,
    private readonly decoder: RecordDecoder,
  ) {}

  /**
   * @throws DeliveryDeadLetterNotFound, DeadLetterTooLarge, SubscriptionNotFound, RegistryUnavailable,
   *   DatabaseUnavailable
   */
  async execute({ subscriptionUid, id }: DeadLetterRequest): Promise<DeadLetterWithEvent> {
    const found = await this.deadLetters.find(subscriptionUid, id);
    if (found === undefined) throw new DeliveryDeadLetterNotFound(id);
    const { summary, position, record } = found;
    const read = await this.asDelivered(subscriptionUid, ReadEvent.at(record, position));
    const event = toJsonEvent(read.event);
    const headers = showHeaders(applicationHeaders(record));
    if (!fitsReply({ event, headers })) throw new DeadLetterTooLarge(id, position);
    return { deadLetter: summary, event, headers };
  }

  /** An event in the form that its subscription gets. @throws SubscriptionNotFound, RegistryUnavailable */
  async asDelivered(subscriptionUid: string, read: ReadEvent): Promise<ReadEvent> {
    // A dead letter can be read while Kafka is away, so this waits only for an unknown subscription.
    const { directory, decoder } = this;
    const subscription =
      directory.find(subscriptionUid) ?? (await directory.require(subscriptionUid));
    return asDelivered(decoder, subscription, read);
  }
}
