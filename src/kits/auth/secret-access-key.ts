import { randomBytes } from 'node:crypto';

import type { Cipher } from '#lib/encryption/cipher.js';
import type { KeyState } from '#model/access/key-state.js';

/** A new secret with 256 random bits. In hex, it needs no escaping in a URL such as Celery's. */
export const newSecretAccessKey = (): string => randomBytes(32).toString('hex');

/**
 * Decrypts the secret with which a key signs SQS requests. Cache the result on a hot path.
 * @returns undefined if the key has none, or if its encryption key was abandoned
 */
export function secretAccessKeyOf(cipher: Cipher, key: KeyState): string | undefined {
  const { uid, encryptedSecretAccessKey: encrypted } = key;
  if (encrypted === undefined || !cipher.canDecrypt(encrypted, uid)) return undefined;
  return cipher.decrypt(encrypted, uid);
}
