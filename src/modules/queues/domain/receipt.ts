import { createHmac, hash, timingSafeEqual } from 'node:crypto';

import type { LeaseName } from '#kafka/contracts/lease-shapes.js';

/** One signature covers the leased offsets among this many. They are the bits of an integer. */
const BLOCK = 32;
const RADIX = 36;
/** 132 bits in base64url. */
const SIGNATURE_LENGTH = 22;
const SIGNED_FORMAT = /^[!-~]{30,512}$/;

const MARK_LENGTH = 8;
/** Enough for milliseconds until the year 5188. */
const TIME_LENGTH = 9;
const CHECKSUM_LENGTH = 3;
/** A receipt ends with its place in the block, its mark, its timestamp and their checksum. */
const OWN_LENGTH = 1 + MARK_LENGTH + TIME_LENGTH + CHECKSUM_LENGTH;
/** The largest prime with three digits in base 36. */
const CHECKSUM_MODULUS = 46_649;
const DIGITS = '0123456789abcdefghijklmnopqrstuvwxyz';

/** What a receipt says about its own message. */
export interface ReceiptItem {
  readonly offset: number;
  /** The last 8 characters of the message id. */
  readonly mark: string;
  /** Kafka timestamp of the event, Unix milliseconds; -1: unknown, or its age does not matter. */
  readonly timestamp: number;
}

/** The contents of a receipt. */
export interface Receipt extends ReceiptItem {
  readonly lease: LeaseName;
}

/** The signed part of a receipt. */
interface Run {
  readonly lease: LeaseName;
  readonly block: number;
  /** Bit n is set if the offset `block * BLOCK + n` was leased. */
  readonly leased: number;
}

/**
 * Converts between leased offsets and receipts (ADR 153). A receipt has a signed run of offsets that
 * were leased together, and names one of them. So a worker cannot finish an offset that it has never
 * received. The mark and the timestamp only protect a worker from its own mistakes, so they have a
 * checksum instead of a signature.
 */
export class Receipts {
  private readonly key: string;

  /** @param installationKey the same in all processes */
  constructor(installationKey: Buffer) {
    this.key = createHmac('sha256', installationKey).update('millrace.receipt.v2').digest('hex');
  }

  /**
   * @param items all that the worker gets under this lease, and nothing else
   * @returns a receipt for each, in the same order; it needs no escape in JSON
   */
  write(queueUid: string, lease: LeaseName, items: readonly ReceiptItem[]): string[] {
    const blocks = new Map<number, number>();
    for (const { offset } of items) {
      const block = blockOf(offset);
      blocks.set(block, (blocks.get(block) ?? 0) | (1 << (offset % BLOCK)));
    }
    const signed = new Map<number, string>();
    for (const [block, leased] of blocks) {
      const text = runText({ lease, block, leased });
      signed.set(block, text + this.sign(queueUid, text));
    }
    // Neighbours mostly share their timestamp, and formatting it is slow.
    let [last, time] = [Number.NaN, ''];
    return items.map(({ offset, mark, timestamp }) => {
      if (timestamp !== last) time = timeText((last = timestamp));
      const own = DIGITS[offset % BLOCK] + mark + time;
      return signed.get(blockOf(offset))! + own + checksum(own, 0, own.length);
    });
  }

  /**
   * Checks the signature of each run once. Receipts of one run share their `lease`.
   * @returns for each text its contents; undefined: it is cut, changed, or of another queue
   */
  read(queueUid: string, texts: readonly string[]): (Receipt | undefined)[] {
    const runs = new Map<string, Run | undefined>();
    let last: string | undefined;
    let run: Run | undefined;
    return texts.map((text) => {
      const signed = text.slice(0, -OWN_LENGTH);
      // A comparison with the neighbour is cheaper than a look-up.
      if (signed !== last) {
        if (!runs.has(signed)) runs.set(signed, this.verify(queueUid, signed));
        run = runs.get((last = signed));
      }
      return run && receiptOf(run, text);
    });
  }

  private verify(queueUid: string, signed: string): Run | undefined {
    if (!SIGNED_FORMAT.test(signed)) return undefined;
    const text = signed.slice(0, -SIGNATURE_LENGTH);
    const signature = Buffer.from(signed.slice(-SIGNATURE_LENGTH));
    const isSigned = timingSafeEqual(signature, Buffer.from(this.sign(queueUid, text)));
    return isSigned ? parseRun(text) : undefined;
  }

  /**
   * SHA-3 of key and text is a MAC, because SHA-3 has no length extension. An HMAC needs a native
   * object for each call, and a sparse queue signs each message.
   */
  private sign(queueUid: string, text: string): string {
    return hash('sha3-256', `${this.key}${queueUid}~${text}`, 'base64url').slice(
      0,
      SIGNATURE_LENGTH,
    );
  }
}

const blockOf = (offset: number): number => Math.floor(offset / BLOCK);

function runText({ lease, block, leased }: Run): string {
  const { incarnation, partition, seek, ownerEpoch, number } = lease;
  const topicId = lease.topicId === incarnation ? '' : lease.topicId;
  // Inverted, so that a full block takes one character.
  const numbers = [partition, seek, ownerEpoch, number, block, ~leased];
  return `${incarnation}~${topicId}~${numbers.map((each) => each.toString(RADIX)).join('~')}~`;
}

function parseRun(text: string): Run {
  const [incarnation = '', topicId, ...numbers] = text.slice(0, -1).split('~');
  const [partition = 0, seek = 0, ownerEpoch = 0, number = 0, block = 0, missing = -1] =
    numbers.map((each) => Number.parseInt(each, RADIX));
  return {
    lease: { incarnation, topicId: topicId || incarnation, partition, seek, ownerEpoch, number },
    block,
    leased: ~missing,
  };
}

/** A producer may set any timestamp. */
function timeText(timestamp: number): string {
  const limited = Math.min(Math.max(timestamp + 1, 0), RADIX ** TIME_LENGTH - 1);
  return limited.toString(RADIX).padStart(TIME_LENGTH, '0');
}

/** A polynomial modulo a prime, so it notices every change of one ASCII character. */
function checksum(text: string, start: number, end: number): string {
  let sum = 0;
  for (let at = start; at < end; at += 1)
    sum = (sum * 131 + text.charCodeAt(at)) % CHECKSUM_MODULUS;
  const high = (sum / RADIX) | 0;
  return DIGITS[(high / RADIX) | 0]! + DIGITS[high % RADIX] + DIGITS[sum % RADIX];
}

function receiptOf({ lease, block, leased }: Run, text: string): Receipt | undefined {
  const placeAt = text.length - OWN_LENGTH;
  const timeAt = placeAt + 1 + MARK_LENGTH;
  const checksumAt = timeAt + TIME_LENGTH;
  const place = DIGITS.indexOf(text.charAt(placeAt));
  if (place < 0 || place >= BLOCK || (leased & (1 << place)) === 0) return undefined;
  if (text.slice(checksumAt) !== checksum(text, placeAt, checksumAt)) return undefined;
  return {
    lease,
    offset: block * BLOCK + place,
    mark: text.slice(placeAt + 1, timeAt),
    timestamp: Number.parseInt(text.slice(timeAt, checksumAt), RADIX) - 1,
  };
}
