import { createHmac, hash, timingSafeEqual } from 'node:crypto';

import type { KeyRing } from '#lib/encryption/key-ring.js';
import type { JsonWriter } from '#lib/json/json-writer.js';
import type { LeaseName } from '#model/deliveries/lease-shapes.js';

/** One signature covers the leased offsets among this many. They are the bits of an integer. */
const BLOCK = 32;
const RADIX = 36;
/** 132 bits in base64url. */
const SIGNATURE_LENGTH = 22;
const SIGNED_FORMAT = /^[!-~]{30,512}$/;

const MARK_LENGTH = 8;
/** Enough for milliseconds until the year 5188. */
const TIME_LENGTH = 9;
const CHECKSUM_LENGTH = 2;
/**
 * A receipt ends with its offset's index in the block, its mark, its timestamp and their checksum.
 */
const OWN_LENGTH = 1 + MARK_LENGTH + TIME_LENGTH + CHECKSUM_LENGTH;
/** The largest prime with two digits in base 36. */
const CHECKSUM_MODULUS = 1_291;
const DIGITS = '0123456789abcdefghijklmnopqrstuvwxyz';

/** The contents of a receipt. */
export interface Receipt {
  readonly lease: LeaseName;
  readonly offset: number;
  /** The last 8 characters of the message id. */
  readonly mark: string;
  /** Kafka timestamp of the event, Unix milliseconds; -1: unknown, or its age does not matter. */
  readonly timestamp: number;
}

/** Writes the receipt of one offset of a run, without quotes. It needs no escape in JSON. */
export type ReceiptWriter = (
  out: JsonWriter,
  offset: number,
  mark: string,
  timestamp: number,
) => void;

/** The signed part of a receipt. */
interface Run {
  readonly lease: LeaseName;
  readonly block: number;
  /** Bit n is set if the offset `block * BLOCK + n` was leased. */
  readonly leased: number;
}

/**
 * Converts between leased offsets and receipts (docs/design/engine.md). A receipt has a signed run
 * of offsets that were leased together, and names one of them. So a worker cannot finish an offset
 * that it has never received. The mark and the timestamp only protect a worker from its own
 * mistakes, so they have a checksum instead of a signature.
 */
export class Receipts {
  private readonly keys: readonly string[];

  constructor(...ring: KeyRing) {
    this.keys = ring.map((key) =>
      createHmac('sha256', key).update('millrace.receipt.v2').digest('hex'),
    );
  }

  /** @param offsets all that the worker gets under this lease, and no others */
  writer(queueUid: string, lease: LeaseName, offsets: readonly number[]): ReceiptWriter {
    const blocks = new Map<number, number>();
    for (const offset of offsets) {
      const block = blockOf(offset);
      blocks.set(block, (blocks.get(block) ?? 0) | (1 << (offset % BLOCK)));
    }
    const signed = new Map<number, Buffer>();
    for (const [block, leased] of blocks) {
      const text = runText({ lease, block, leased });
      signed.set(block, Buffer.from(text + this.sign(this.keys[0]!, queueUid, text)));
    }
    // Neighbours mostly share their timestamp, and formatting it is slow.
    let [last, time] = [Number.NaN, ''];
    return (out, offset, mark, timestamp) => {
      if (timestamp !== last) time = timeText((last = timestamp));
      const index = offset % BLOCK;
      const sum = checksum(index, mark, time);
      out.raw(signed.get(blockOf(offset))!);
      out.byte(DIGITS.charCodeAt(index));
      out.ascii(mark);
      out.ascii(time);
      out.byte(DIGITS.charCodeAt((sum / RADIX) | 0));
      out.byte(DIGITS.charCodeAt(sum % RADIX));
    };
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
    const isSigned = this.keys.some((key) =>
      timingSafeEqual(signature, Buffer.from(this.sign(key, queueUid, text))),
    );
    return isSigned ? parseRun(text) : undefined;
  }

  /**
   * SHA-3 of key and text is a MAC, because SHA-3 has no length extension. An HMAC needs a native
   * object for each call, and a sparse queue signs each job.
   */
  private sign(key: string, queueUid: string, text: string): string {
    return hash('sha3-256', `${key}${queueUid}~${text}`, 'base64url').slice(0, SIGNATURE_LENGTH);
  }
}

const blockOf = (offset: number): number => Math.floor(offset / BLOCK);

function runText({ lease, block, leased }: Run): string {
  const { incarnation, partition, seek, ownerEpoch, number } = lease;
  const topicId = lease.topicId === incarnation ? '' : lease.topicId;
  // Inverted, so that a full block takes one character.
  const numbers = [partition, seek, ownerEpoch, number, block, ~leased];
  if (lease.follows) numbers.push(1);
  return `${incarnation}~${topicId}~${numbers.map((each) => each.toString(RADIX)).join('~')}~`;
}

function parseRun(text: string): Run {
  const [incarnation = '', topicId, ...numbers] = text.slice(0, -1).split('~');
  const [partition = 0, seek = 0, ownerEpoch = 0, number = 0, block = 0, missing = -1, follows] =
    numbers.map((each) => Number.parseInt(each, RADIX));
  const lease = {
    incarnation,
    topicId: topicId || incarnation,
    partition,
    seek,
    ownerEpoch,
    number,
  };
  return { lease: follows ? { ...lease, follows: true } : lease, block, leased: ~missing };
}

/** A producer may set any timestamp. */
function timeText(timestamp: number): string {
  const limited = Math.min(Math.max(timestamp + 1, 0), RADIX ** TIME_LENGTH - 1);
  return limited.toString(RADIX).padStart(TIME_LENGTH, '0');
}

/** A polynomial modulo a prime, so it notices every change of one ASCII character. */
function checksum(index: number, mark: string, time: string): number {
  let sum = index;
  for (let at = 0; at < MARK_LENGTH; at += 1)
    sum = (sum * 131 + mark.charCodeAt(at)) % CHECKSUM_MODULUS;
  for (let at = 0; at < TIME_LENGTH; at += 1)
    sum = (sum * 131 + time.charCodeAt(at)) % CHECKSUM_MODULUS;
  return sum;
}

/** The value of each digit, by its character code. */
const VALUES = Array.from({ length: 128 }, (_, code) => DIGITS.indexOf(String.fromCharCode(code)));

/** The number that some digits of a text spell. NaN if one of them is no digit. */
function numberAt(text: string, start: number, length: number): number {
  let number = 0;
  for (let at = start; at < start + length; at += 1) {
    const digit = VALUES[text.charCodeAt(at)] ?? -1;
    if (digit < 0) return Number.NaN;
    number = number * RADIX + digit;
  }
  return number;
}

function receiptOf({ lease, block, leased }: Run, text: string): Receipt | undefined {
  const indexAt = text.length - OWN_LENGTH;
  const timeAt = indexAt + 1 + MARK_LENGTH;
  const checksumAt = timeAt + TIME_LENGTH;
  const index = numberAt(text, indexAt, 1);
  const isLeased = index < BLOCK && (leased & (1 << index)) !== 0;
  if (!isLeased) return undefined;
  const mark = text.slice(indexAt + 1, timeAt);
  const sum = checksum(index, mark, text.slice(timeAt, checksumAt));
  if (numberAt(text, checksumAt, CHECKSUM_LENGTH) !== sum) return undefined;
  const timestamp = numberAt(text, timeAt, TIME_LENGTH) - 1;
  if (Number.isNaN(timestamp)) return undefined;
  return { lease, offset: block * BLOCK + index, mark, timestamp };
}
