import { createHash, randomBytes } from 'node:crypto';

const BEARER = /^bearer +(\S+) *$/i;

/** A new API key with 256 random bits. */
export const newApiKey = (): string => `mr_${randomBytes(32).toString('base64url')}`;

/**
 * The stored form of a key: SHA-256 in hex. A slow hash is not necessary, because nobody can guess
 * 256 random bits.
 */
export const hashOf = (apiKey: string): string =>
  createHash('sha256').update(apiKey, 'utf8').digest('hex');

/** The token of `Bearer …` (RFC 6750); undefined if there is none. */
export const bearerToken = (header: string | undefined): string | undefined =>
  header === undefined ? undefined : BEARER.exec(header)?.[1];
