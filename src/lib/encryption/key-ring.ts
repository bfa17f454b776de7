import { createHmac } from 'node:crypto';

/** A process's encryption keys, 32 bytes each. It writes with the first, and accepts all (ADR 173). */
export type KeyRing = readonly [writing: Buffer, ...accepted: Buffer[]];

/** The ring in the settings of a process. */
export const keyRingOf = (settings: {
  readonly encryptionKey: Buffer;
  readonly acceptedKeys?: readonly Buffer[];
}): KeyRing => [settings.encryptionKey, ...(settings.acceptedKeys ?? [])];

/** Names a key without revealing it. */
export const fingerprintOf = (key: Buffer): string =>
  createHmac('sha256', key).update('millrace.fingerprint.v1').digest('hex').slice(0, 16);
