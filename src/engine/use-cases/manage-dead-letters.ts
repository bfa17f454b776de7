import { Injectable } from '@nestjs/common';
import type {
  DeadLetterPage,
  DeadLettersRequest,
  DeadLetterRequest,
  DeadLetterDeletion,
} from '#kafka/contracts/delivery-requests.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import { shapeFor } from '#kits/subscriptions/domain/shape-for.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import { recording } from '#kits/telemetry/audit/record-action.js';
import { decodePageCursor, readPage, type PageOrder } from '#lib/collections/paging.js';
import { CursorInvalid } from '#lib/http/request-errors.js';
import type { DeadLetterSummary, DeadLetterWithEvent } from '#model/deliveries/delivery-shapes.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { toJsonEvent } from '#model/events/codec/json-event.js';
import { applicationHeaders, showHeaders } from '#model/events/record-headers.js';
import { DeliveryDeadLetterNotFound, DeadLetterTooLarge } from '../delivery.errors.js';
import {
  DeadLetterStore,
  isRowId,
  type DeadLetterPosition,
} from '../persistence/dead-letter.store.js';
import { asDelivered } from '../runtime/decoding.js';
import { ReadEvent } from '../runtime/read-event.js';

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

/** Callers identify a dead letter by its message id, not by the id of its row. */
const shown = (letter: DeadLetterSummary) => ({ ...letter, id: letter.messageId });

/** Lists, shows and deletes a subscription's dead letters. */
@Injectable()
export class ManageDeadLetters {
  constructor(
    private readonly deadLetters: DeadLetterStore,
    private readonly directory: SubscriptionDirectory,
    private readonly decoder: RecordDecoder,
    private readonly unitOfWork: UnitOfWork,
  ) {}

  /**
   * Returns a page of a subscription's dead letters, the earliest first, without payloads.
   * @throws CursorInvalid, DatabaseUnavailable
   */
  async list(request: DeadLettersRequest): Promise<DeadLetterPage> {
    const { subscriptionUid, limit, after: cursor, name } = request;
    const { data, nextCursor } = await readPage({ limit, cursor }, ORDER, (count, after) =>
      this.deadLetters.list(subscriptionUid, count, after, this.namesTopics(subscriptionUid), name),
    );
    return { deadLetters: data.map(shown), next: nextCursor };
  }

  /**
   * Returns a dead letter with its event, as a manual retry would deliver it.
   * @throws DeliveryDeadLetterNotFound, DeadLetterTooLarge, SubscriptionNotFound,
   *   RegistryUnavailable, DatabaseUnavailable
   */
  async find({ subscriptionUid, id, at }: DeadLetterRequest): Promise<DeadLetterWithEvent> {
    const [rowId] = await this.deadLetters.rowIds(subscriptionUid, [id], at);
    const found = rowId && (await this.deadLetters.find(subscriptionUid, rowId));
    if (!found) throw new DeliveryDeadLetterNotFound(id);
    const { summary, position, record, debug } = found;
    const delivered = await this.asDelivered(subscriptionUid, ReadEvent.at(record, position));
    const event = toJsonEvent(delivered);
    const headers = showHeaders(applicationHeaders(record));
    if (!fitsReply({ event, headers })) throw new DeadLetterTooLarge(id, position);
    const topic = this.namesTopics(subscriptionUid) && { topic: position.topic };
    return { deadLetter: { ...shown(summary), ...topic }, event, headers, debug };
  }

  private namesTopics(subscriptionUid: string): boolean {
    return this.directory.find(subscriptionUid)?.topics !== undefined;
  }

  /**
   * Decodes and shapes a dead letter's event as its subscription would get it, for showing it or
   * for publishing it to a dead-letter topic.
   * @throws SubscriptionNotFound, RegistryUnavailable
   */
  async asDelivered(subscriptionUid: string, read: ReadEvent): Promise<CloudEvent> {
    // Dead letters must stay readable while Kafka is down. `require` may wait for Kafka, so it is
    // called only if the subscription is not known yet.
    const { directory, decoder } = this;
    const subscription =
      directory.find(subscriptionUid) ?? (await directory.require(subscriptionUid));
    const { event, topic } = await asDelivered(decoder, subscription, read);
    return shapeFor(subscription, event, undefined, topic);
  }

  /**
   * Deletes a dead letter for good.
   * @throws DeliveryDeadLetterNotFound, DeadLetterAmbiguous, DatabaseUnavailable
   */
  async delete({ subscriptionUid, id, at, audit }: DeadLetterDeletion): Promise<void> {
    const onRemoved = audit && recording(this.unitOfWork, audit);
    const [rowId] = await this.deadLetters.exactRowIds(subscriptionUid, [id], at);
    if (!rowId || !(await this.deadLetters.remove(subscriptionUid, rowId, onRemoved)))
      throw new DeliveryDeadLetterNotFound(id);
  }
}

const ORDER: PageOrder<{ deadAt: string; id: string }, DeadLetterPosition> = {
  keyOf: ({ deadAt, id }) => [Date.parse(deadAt), id],
  positionOf: (cursor) => {
    const [diedMs, id] = decodePageCursor(cursor, 2);
    const deadAt = new Date(Number(diedMs));
    if (Number.isNaN(deadAt.getTime()) || !isRowId(String(id))) throw new CursorInvalid();
    return { deadAt, id: String(id) };
  },
};
