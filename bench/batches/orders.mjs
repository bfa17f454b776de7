import { randomUUID } from 'node:crypto';
import { dataOf } from '../webhooks/events.mjs';

/** A payload of about 300 bytes. Its random part keeps compression from being unusually cheap. */
export const orderOf = (number) =>
  `${dataOf(number).slice(0, -1)},"paymentReference":"${randomUUID()}"}`;
