import { createHmac, createSecretKey, timingSafeEqual, type KeyObject } from 'node:crypto';

import type { LeaseName } from '../../../kafka/contracts/lease-shapes.js';

/** 132 bits in base64url. */
const SIGNATURE_LENGTH = 22;
const FORMAT = /^[!-~]{30,512}$/;

/**
 * Converts between the names of leases and receipts. A receipt is signed with HMAC-SHA256 for its
 * queue, so a worker cannot finish an offset that it has never received.
 */
export class Receipts {
  private readonly key: KeyObject;

  /** @param installationKey the same in all processes */
  constructor(installationKey: Buffer) {
    this.key = createSecretKey(
      createHmac('sha256', installationKey).update('millrace.receipt.v1').digest(),
    );
  }

  write(queueUid: string, name: LeaseName): string {
    const { incarnation, partition, offset, seek, ownerEpoch, number, mark } = name;
    const topicId = name.topicId === incarnation ? '' : name.topicId;
    const text = `${incarnation}~${topicId}~${mark}~${partition}~${offset}~${seek}~${ownerEpoch}~${number}~`;
    return text + this.sign(queueUid, text);
  }

  /** @returns undefined for any text that `write` has not returned for this queue */
  read(queueUid: string, receipt: string): LeaseName | undefined {
    if (!FORMAT.test(receipt)) return undefined;
    const text = receipt.slice(0, -SIGNATURE_LENGTH);
    const signature = Buffer.from(receipt.slice(-SIGNATURE_LENGTH));
    if (!timingSafeEqual(signature, Buffer.from(this.sign(queueUid, text)))) return undefined;
    const [incarnation = '', topicId, mark = '', ...numbers] = text.split('~');
    const [partition = 0, offset = 0, seek = 0, ownerEpoch = 0, number = 0] = numbers.map(Number);
    return {
      incarnation,
      topicId: topicId || incarnation,
      partition,
      offset,
      seek,
      ownerEpoch,
      number,
      mark,
    };
  }

  private sign(queueUid: string, text: string): string {
    const hmac = createHmac('sha256', this.key).update(`${queueUid}~${text}`);
    return hmac.digest('base64url').slice(0, SIGNATURE_LENGTH);
  }
}
