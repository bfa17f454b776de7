/** Signatures of Standard Webhooks 1.0, symmetric scheme (`v1`). */
import { hash } from 'node:crypto';
import { SigningSecretInvalid } from './webhooks.errors.js';

const prefix = 'whsec_';
const minBytes = 24;
const maxBytes = 64;

const BLOCK_BYTES = 64;
const DIGEST_BYTES = 32;
const INNER_PAD = 0x36;
const OUTER_PAD = 0x5c;

/** Holds what is hashed, unless that is larger. It sees keys, so it is no part of Node's pool. */
const scratch = Buffer.alloc(128 * 1024);

const padded = (key: Buffer, pad: number, bytes: number): Buffer => {
  const block = Buffer.alloc(bytes, pad);
  for (const [index, byte] of key.entries()) block[index] = byte ^ pad;
  return block;
};

/**
 * A key for HMAC-SHA256, which it computes as RFC 2104 defines it: with two hashes. For a small body,
 * `createHmac` takes longer to set up than to hash.
 */
export class SigningKey {
  // Private fields of JavaScript, because no log shows them.
  readonly #inner: Buffer;
  /** Followed by room for the inner hash. */
  readonly #outer: Buffer;

  /** @param key at most one block long */
  constructor(key: Buffer) {
    this.#inner = padded(key, INNER_PAD, BLOCK_BYTES);
    this.#outer = padded(key, OUTER_PAD, BLOCK_BYTES + DIGEST_BYTES);
  }

  /** The HMAC of `head` and `body` together, in base64. */
  sign(head: string, body: Buffer): string {
    const bodyAt = BLOCK_BYTES + Buffer.byteLength(head);
    const bytes = bodyAt + body.length;
    const message = bytes <= scratch.length ? scratch.subarray(0, bytes) : Buffer.alloc(bytes);
    message.set(this.#inner);
    message.write(head, BLOCK_BYTES);
    message.set(body, bodyAt);
    // As latin1 text, because creating a Buffer costs more than the hash.
    this.#outer.write(hash('sha256', message, 'binary'), BLOCK_BYTES, 'latin1');
    return hash('sha256', this.#outer, 'base64');
  }
}

/**
 * Parses a secret into a key.
 * @throws SigningSecretInvalid unless it is `whsec_` and the padded base64 of 24 to 64 bytes
 */
export function parseSecret(text: string): SigningKey {
  const encoded = text.startsWith(prefix) ? text.slice(prefix.length) : '';
  const bytes = Buffer.from(encoded, 'base64');
  // Node skips invalid base64 characters. Other libraries would reject them or get another key.
  const exact = bytes.toString('base64') === encoded;
  if (!exact || bytes.length < minBytes || bytes.length > maxBytes)
    throw new SigningSecretInvalid();
  return new SigningKey(bytes);
}

/**
 * The value of `webhook-signature`: one signature over `id.timestamp.body` per secret, so a
 * receiver can verify with either one during a rotation.
 * @param timestamp of this attempt, Unix seconds
 */
export const sign = (
  secrets: readonly SigningKey[],
  id: string,
  timestamp: number,
  body: Buffer,
): string => {
  const head = `${id}.${timestamp}.`;
  let signatures = '';
  for (const secret of secrets) {
    const signature = secret.sign(head, body);
    signatures += signatures === '' ? `v1,${signature}` : ` v1,${signature}`;
  }
  return signatures;
};
