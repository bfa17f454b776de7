import type { LeaseName } from '../../../delivery/engine/leases.js';
import { ReceiptInvalid } from './queues.errors.js';

const VERSION = '1';
const FORMAT = /^1~([0-9a-f-]{36})~([\w#-]{1,100})~((?:[0-9a-z]{1,11}\.){5}[0-9a-z]{1,11})$/;

/**
 * Encodes the name of a lease: version, subscription, topic id, then partition, offset, seek, owner
 * epoch, number and delivery count in base 36. It needs no signature, because its holder may receive
 * all messages of the queue anyway.
 */
export function encodeReceipt(subscriptionUid: string, name: LeaseName): string {
  const { topicId, partition, offset, seek, ownerEpoch, number, deliveryCount } = name;
  const numbers = [partition, offset, seek, ownerEpoch, number, deliveryCount];
  const text = numbers.map((each) => each.toString(36)).join('.');
  return `${VERSION}~${subscriptionUid}~${topicId}~${text}`;
}

/** Parses the text of `encodeReceipt`. @throws ReceiptInvalid for other text, or another queue's */
export function decodeReceipt(subscriptionUid: string, receipt: string): LeaseName {
  const [, uid, topicId, text] = FORMAT.exec(receipt) ?? [];
  if (uid !== subscriptionUid || topicId === undefined || text === undefined)
    throw new ReceiptInvalid();
  const numbers = text.split('.').map((each) => Number.parseInt(each, 36));
  if (!numbers.every(Number.isSafeInteger)) throw new ReceiptInvalid();
  const [partition, offset, seek, ownerEpoch, number, deliveryCount] = numbers as [
    number,
    number,
    number,
    number,
    number,
    number,
  ];
  return { topicId, partition, offset, seek, ownerEpoch, number, deliveryCount };
}
