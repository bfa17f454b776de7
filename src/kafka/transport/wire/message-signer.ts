import { createHmac, timingSafeEqual } from 'node:crypto';

import { headerNames } from './headers.js';

/** The signed parts of a message, in this order. Undefined and null differ from empty text. */
export type SignedParts = readonly (string | number | null | undefined)[];

/**
 * Proves that a process of this installation created a message: HMAC-SHA256 over the parts as a
 * JSON array (which keeps them apart), with a key derived from the installation's key.
 */
export class MessageSigner {
  private readonly key: Buffer;

  /** @param installationKey 32 bytes, `settings.encryptionKey` */
  constructor(installationKey: Buffer) {
    this.key = createHmac('sha256', installationKey).update('millrace.transport.v1').digest();
  }

  /** Signature as base64url. */
  sign(parts: SignedParts): string {
    return this.hmac(parts).toString('base64url');
  }

  /** Compares in constant time. A missing signature is invalid. */
  isValid(parts: SignedParts, signature: string | undefined): boolean {
    if (signature === undefined) return false;
    const given = Buffer.from(signature, 'base64url');
    const expected = this.hmac(parts);
    return given.length === expected.length && timingSafeEqual(given, expected);
  }

  private hmac(parts: SignedParts): Buffer {
    return createHmac('sha256', this.key).update(JSON.stringify(parts)).digest();
  }
}

/** The signed parts of a module's request, which prevent its repetition with other content. */
export const signedRequestParts = (
  contract: string,
  headers: Readonly<Record<string, string | undefined>>,
  value: string | null,
): SignedParts => [
  'request',
  contract,
  headers[headerNames.correlationId],
  headers[headerNames.deadline],
  value,
];
