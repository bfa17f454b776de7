import { useState } from 'react';

/** A UUID that begins with the time. `crypto.randomUUID` has none, and needs HTTPS. */
export function newUuid(): string {
  const random = Array.from(crypto.getRandomValues(new Uint8Array(19)), (byte) => byte % 16);
  const digits = [
    Date.now().toString(16).padStart(12, '0'),
    7,
    ...random.map((n) => n.toString(16)),
  ];
  return digits.join('').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

/** The headers with which all attempts of a form create only one thing. */
export const useOnce = (): Record<string, string> =>
  useState(() => ({ 'idempotency-key': newUuid() }))[0];

const newSecret = () =>
  `whsec_${btoa(String.fromCharCode(...crypto.getRandomValues(new Uint8Array(32))))}`;

const rotationOf = (seconds: string) => ({
  secret: newSecret(),
  previousExpiresInSeconds: Number(seconds),
});

/**
 * The body of a secret's rotation, and the control of its overlap. A repeat with the same secret
 * changes nothing, so another overlap needs another secret.
 */
export function useRotation() {
  const [body, setBody] = useState(() => rotationOf('86400'));
  const value = String(body.previousExpiresInSeconds);
  return { body, overlap: { value, onChange: (seconds: string) => setBody(rotationOf(seconds)) } };
}
