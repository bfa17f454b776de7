/** Signatures that a provider makes with its private key. The source's "secret" is the public one. */
import { createPublicKey, verify, type KeyObject } from 'node:crypto';
import type { SignatureMethod } from './verify-signature.js';

/** The DER that precedes a raw Ed25519 key in SubjectPublicKeyInfo (RFC 8410), in hex. */
const ED25519_PREFIX = '302a300506032b6570032100';

const publicKeyOf = (der: Buffer): KeyObject =>
  createPublicKey({ key: der, format: 'der', type: 'spki' });

/** It tries only a request's first signature, because each one costs far more than an HMAC. */
const checkerWith =
  (hash: 'sha256' | null): SignatureMethod['checker'] =>
  (keys) => {
    const publicKeys = keys.map(publicKeyOf);
    return (text, [signature]) => {
      const bytes = Buffer.concat(text);
      return publicKeys.some((key) => verify(hash, bytes, key, signature!));
    };
  };

/** Ed25519 (RFC 8032), with keys from `ed25519Keys`. */
export const ed25519: SignatureMethod = {
  name: 'Ed25519',
  isWellFormed: ({ length }) => length === 64,
  checker: checkerWith(null),
};

/** Reads a raw Ed25519 public key in hex. */
export const ed25519Keys = (hex: string): readonly Buffer[] => [
  Buffer.from(ED25519_PREFIX + hex, 'hex'),
];

/** ECDSA on P-256 with SHA-256. Keys and signatures are in DER. */
export const ecdsa: SignatureMethod = {
  name: 'ECDSA',
  isWellFormed: (signature) => signature[0] === 0x30 && signature[1] === signature.length - 2,
  checker: checkerWith('sha256'),
};

/** Whether a text is a public key for `ecdsa`, in base64. */
export function isEcdsaKey(base64: string): boolean {
  try {
    const key = publicKeyOf(Buffer.from(base64, 'base64'));
    return key.asymmetricKeyDetails?.namedCurve === 'prime256v1';
  } catch {
    return false;
  }
}
