import { createCipheriv, createDecipheriv, createHmac, hkdfSync, randomBytes } from 'node:crypto';

import { errorClass } from '#lib/errors/millrace-error.js';
import { fingerprintOf, type KeyRing } from './key-ring.js';

const ALGORITHM = 'aes-256-gcm';
const KEY_BYTES = 32;
/** 96 random bits are safe for 2^32 texts per key (NIST SP 800-38D, 8.2.2). */
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const VERSION = 'v1.';
const KEY_LABEL = 'millrace.encryption.v1';
const NONCE_LABEL = 'millrace.nonces.v1';

/**
 * A stored secret or header cannot be decrypted: it was encrypted with an abandoned key, or changed
 * since. Attempts fail with this code and send nothing, until the circuit breaker opens. The code
 * also appears in attempts and dead letters.
 * @remedy Create the subscription again: see [a lost encryption
 * key](docs/operations/encryption-key.md).
 */
export class DecryptionFailed extends errorClass('ENCRYPTION.DECRYPTION_FAILED', 'internal') {
  constructor(why: string, options?: ErrorOptions) {
    super(
      `Cannot decrypt a stored secret: ${why}. Check that MILLRACE_ENCRYPTION_KEY has not changed.`,
      {},
      options,
    );
  }
}

/** A value whose texts were encrypted anew, as far as they needed it. */
export interface Reencrypted<Value> {
  readonly value: Value;
  /** Whether one of its texts had another key than the writing one. */
  readonly hasChanged: boolean;
  /** Whether no key reads one of its texts. That text is unchanged. */
  readonly isUnreadable: boolean;
}

/**
 * Encrypts secrets for storage and transport with AES-256-GCM. HKDF-SHA256 (RFC 5869) derives a
 * separate key from the installation's, so every process can decrypt the texts. The result is
 * different each time: to compare texts, decrypt them first.
 */
export class Cipher {
  /** Of the key that encrypts. */
  readonly fingerprint: string;
  private readonly keys: readonly Buffer[];
  private readonly nonceKey: Buffer;

  constructor(...ring: KeyRing) {
    this.fingerprint = fingerprintOf(ring[0]);
    this.keys = ring.map((key) => Buffer.from(hkdfSync('sha256', key, '', KEY_LABEL, KEY_BYTES)));
    this.nonceKey = Buffer.from(hkdfSync('sha256', ring[0], '', NONCE_LABEL, KEY_BYTES));
  }

  /**
   * Encrypts a text.
   * @param context the owner of the text (an entity's uid); `decrypt` needs the same
   * @returns `v1.`, then nonce, ciphertext and tag in base64url
   */
  encrypt(text: string, context: string): string {
    return this.seal(text, context, randomBytes(NONCE_BYTES));
  }

  /** Like `encrypt`, for ids: the same text and context give the same result (a synthetic nonce). */
  encryptRepeatably(text: string, context: string): string {
    const hmac = createHmac('sha256', this.nonceKey).update(JSON.stringify([context, text]));
    return this.seal(text, context, hmac.digest().subarray(0, NONCE_BYTES));
  }

  private seal(text: string, context: string, nonce: Buffer): string {
    const aes = createCipheriv(ALGORITHM, this.keys[0]!, nonce, { authTagLength: TAG_BYTES });
    aes.setAAD(Buffer.from(context));
    const encrypted = [nonce, aes.update(text, 'utf8'), aes.final(), aes.getAuthTag()];
    return VERSION + Buffer.concat(encrypted).toString('base64url');
  }

  /** @throws DecryptionFailed if the text was changed, or the key or context differs */
  decrypt(encrypted: string, context: string): string {
    return this.open(encrypted, context).text;
  }

  canDecrypt(encrypted: string, context: string): boolean {
    return this.tryToOpen(encrypted, context) !== undefined;
  }

  /** @param build builds the value, and passes each of its encrypted texts through `each` */
  reencrypt<Value>(
    context: string,
    build: (each: (encrypted: string) => string) => Value,
  ): Reencrypted<Value> {
    const found = { hasChanged: false, isUnreadable: false };
    const value = build((encrypted) => {
      const opened = this.tryToOpen(encrypted, context);
      if (opened === undefined) found.isUnreadable = true;
      if (opened === undefined || opened.key === this.keys[0]) return encrypted;
      found.hasChanged = true;
      return this.encrypt(opened.text, context);
    });
    return { value, ...found };
  }

  private tryToOpen(encrypted: string, context: string): Opened | undefined {
    try {
      return this.open(encrypted, context);
    } catch (error) {
      if (error instanceof DecryptionFailed) return undefined;
      throw error;
    }
  }

  /** A text does not name its key. The tag shows which one fits. */
  private open(encrypted: string, context: string): Opened {
    if (!encrypted.startsWith(VERSION)) throw new DecryptionFailed('its version is unknown');
    const bytes = bytesOf(encrypted.slice(VERSION.length));
    const nonce = bytes.subarray(0, NONCE_BYTES);
    const body = bytes.subarray(NONCE_BYTES, -TAG_BYTES);
    let cause: unknown;
    for (const key of this.keys) {
      const decipher = createDecipheriv(ALGORITHM, key, nonce, { authTagLength: TAG_BYTES });
      decipher.setAAD(Buffer.from(context));
      decipher.setAuthTag(bytes.subarray(-TAG_BYTES));
      try {
        const text = Buffer.concat([decipher.update(body), decipher.final()]).toString('utf8');
        return { key, text };
      } catch (error) {
        cause = error;
      }
    }
    throw new DecryptionFailed('the key, the context or the text has changed', { cause });
  }
}

interface Opened {
  readonly key: Buffer;
  readonly text: string;
}

/** Decodes strictly, because Node's decoder ignores invalid characters. */
function bytesOf(encoded: string): Buffer {
  const bytes = Buffer.from(encoded, 'base64url');
  if (bytes.toString('base64url') !== encoded)
    throw new DecryptionFailed('it is not valid base64url');
  if (bytes.length < NONCE_BYTES + TAG_BYTES) throw new DecryptionFailed('it is too short');
  return bytes;
}
