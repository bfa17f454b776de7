import { createHmac, hash, timingSafeEqual } from 'node:crypto';

import type { KeyRing } from '#lib/encryption/key-ring.js';
import { headerNames } from './headers.js';

/** The signed parts of a message, in this order. Undefined and null differ from empty text. */
export type SignedParts = readonly (string | number | null | undefined)[];

interface RequestRecord {
  readonly headers: Readonly<Record<string, string | undefined>>;
  readonly value: Buffer | null;
}

/**
 * Proves that a process of this installation created a message: HMAC-SHA256 over the parts as a
 * JSON array (which keeps them apart), with a key derived from the installation's key.
 */
export class MessageSigner {
  private readonly keys: readonly Buffer[];

  constructor(...ring: KeyRing) {
    this.keys = ring.map((key) =>
      createHmac('sha256', key).update('millrace.transport.v1').digest(),
    );
  }

  /** Signature as base64url. */
  sign(parts: SignedParts): string {
    return hmac(this.keys[0]!, parts).toString('base64url');
  }

  /** Accepts every key of the ring, and compares in constant time. A missing signature is invalid. */
  isValid(parts: SignedParts, signature: string | undefined): boolean {
    if (signature === undefined) return false;
    const given = Buffer.from(signature, 'base64url');
    return this.keys.some((key) => {
      const expected = hmac(key, parts);
      return given.length === expected.length && timingSafeEqual(given, expected);
    });
  }

  /** Whether a process of this installation has signed the record as a request of this contract. */
  isSignedRequest(contract: string, { headers, value }: RequestRecord): boolean {
    const signature = headers[headerNames.signature];
    if (signature === undefined) return false;
    return this.isValid(signedRequestParts(contract, headers, value), signature);
  }
}

const hmac = (key: Buffer, parts: SignedParts): Buffer =>
  createHmac('sha256', key).update(JSON.stringify(parts)).digest();

/**
 * The signed parts of a module's request, which prevent its repetition with other content. They
 * contain the value's hash, because an attachment is no text.
 */
export const signedRequestParts = (
  contract: string,
  headers: Readonly<Record<string, string | undefined>>,
  value: Buffer | string | null,
): SignedParts => [
  'request',
  contract,
  headers[headerNames.correlationId],
  headers[headerNames.deadline],
  value === null ? null : hash('sha256', value, 'base64url'),
  ...(headers[headerNames.onBehalfOf] === undefined ? [] : [headers[headerNames.onBehalfOf]]),
];
