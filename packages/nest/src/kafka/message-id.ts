import type { CloudEvent } from '@millrace/client';
import { hash } from 'node:crypto';

const BASE32 = 'abcdefghijklmnopqrstuvwxyz234567';

/** The message id that Millrace gives an event. A record does not carry it. */
export function messageIdOf(topic: string, { tenant = '', source, id }: CloudEvent): string {
  const scope = [topic, tenant, source].map((part) => `${part.length}:${part}`).join('');
  const first130Bits = BigInt(`0x${hash('sha256', scope + id)}`) >> 126n;
  const digits = first130Bits.toString(32).padStart(26, '0');
  return `msg_${digits.replaceAll(/./g, (digit) => BASE32[Number.parseInt(digit, 32)]!)}`;
}
