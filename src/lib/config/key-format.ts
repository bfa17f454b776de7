import { randomBytes } from 'node:crypto';

/** The format of API keys, including the admin key. */
export const apiKeyPattern = /^mr_[A-Za-z0-9_-]{20,200}$/;

/** A new admin key with 192 random bits. */
export const newAdminKey = (): string => `mr_${randomBytes(24).toString('base64url')}`;

/** A new encryption key: 32 random bytes in hexadecimal. */
export const newEncryptionKey = (): string => randomBytes(32).toString('hex');

/** Decodes 32 bytes from 64 hexadecimal digits or base64 (either alphabet); else undefined. */
function parseEncryptionKey(text: string): Buffer | undefined {
  if (/^[0-9A-Fa-f]{64}$/.test(text)) return Buffer.from(text, 'hex');
  if (!/^[A-Za-z0-9+/_-]{43}=?$/.test(text)) return undefined;
  return Buffer.from(text, 'base64');
}

/** The encryption keys of a process. */
export interface EncryptionKeys {
  /** 32 bytes; signs key records, internal requests, receipts and tokens, and encrypts secrets. */
  readonly encryptionKey: Buffer;
  /** Further keys during a rotation. The process reads with them, but writes nothing. */
  readonly acceptedKeys?: readonly Buffer[];
}

/** Decodes different keys, separated by commas or white space; else undefined. The first writes. */
export function parseEncryptionKeys(text: string): EncryptionKeys | undefined {
  const parts = text.match(/[^\s,]+/g) ?? [];
  const keys = parts.flatMap((part) => parseEncryptionKey(part) ?? []);
  const [encryptionKey, ...acceptedKeys] = keys;
  const different = new Set(keys.map((key) => key.toString('hex')));
  return encryptionKey && different.size === parts.length
    ? { encryptionKey, acceptedKeys }
    : undefined;
}
