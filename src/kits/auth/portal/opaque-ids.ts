import { Injectable } from '@nestjs/common';

import { Cipher } from '#lib/encryption/cipher.js';
import { errorClass } from '#lib/errors/millrace-error.js';
import { CursorInvalid } from '#lib/http/request-errors.js';
import type { EventInTopic } from '#model/deliveries/delivery-shapes.js';

/** The subscription has no attempt of this event. */
export class DeliveryIdInvalid extends errorClass('DELIVERIES.NOT_FOUND', 'not-found') {}

/** An event that was attempted. Its message id is null if the log no longer knows it. */
export interface AttemptedEvent extends EventInTopic {
  readonly messageId: string | null;
}

/** Texts are padded, because their length would tell the size of their numbers. */
const ID_LENGTH = 64;
const CURSOR_LENGTH = 80;

/**
 * Hides positions from customers: the distance between two of them counts the events of all
 * tenants. An id also proves that the portal has listed its event for that endpoint.
 */
@Injectable()
export class OpaqueIds {
  constructor(private readonly cipher: Cipher) {}

  /** The same event and endpoint give the same id. */
  deliveryId(endpoint: string, { topic, partition, offset, messageId }: AttemptedEvent): string {
    const named = topic === undefined ? [] : [topic];
    const length = ID_LENGTH + (topic === undefined ? 0 : `,"${topic}"`.length);
    const text = JSON.stringify([partition, offset, messageId, ...named]).padEnd(length);
    return this.cipher.encryptRepeatably(text, `delivery of ${endpoint}`);
  }

  /** @throws DeliveryIdInvalid */
  eventOf(endpoint: string, deliveryId: string): AttemptedEvent {
    const text = this.open(deliveryId, `delivery of ${endpoint}`);
    if (text === undefined) throw new DeliveryIdInvalid('No delivery has this id.');
    const [partition, offset, messageId, topic] = JSON.parse(text) as [
      number,
      number,
      string | null,
      string?,
    ];
    return { topic, partition, offset, messageId };
  }

  hideCursor(cursor: string): string {
    const length = Math.ceil(cursor.length / CURSOR_LENGTH) * CURSOR_LENGTH;
    return this.cipher.encrypt(cursor.padEnd(length), 'cursor');
  }

  /** @throws CursorInvalid */
  openCursor(hidden: string): string {
    const cursor = this.open(hidden, 'cursor');
    if (cursor === undefined) throw new CursorInvalid();
    return cursor.trimEnd();
  }

  private open(text: string, context: string): string | undefined {
    return this.cipher.canDecrypt(text, context) ? this.cipher.decrypt(text, context) : undefined;
  }
}
