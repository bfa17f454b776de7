import { matchWarningOf } from './match-warning.js';

const lacking = { name: 'orders', sampledAttributes: { tenant: false, type: false } };
const ofType = (type: string) => ({ exact: { type } });

it.each([
  ['acme', null, 'tenantFrom'],
  ['acme', ofType('order.shipped'), 'tenantFrom and typeFrom'],
  [null, { all: [{ prefix: { type: 'order.' } }, { exact: { subject: 'a' } }] }, 'typeFrom'],
  [null, { any: [ofType('order.shipped'), { exact: { subject: 'a' } }] }, undefined],
  [null, { not: ofType('order.shipped') }, undefined],
  [null, ofType('orders'), undefined],
  [null, null, undefined],
])('tells tenant %j with the filter %j to set %s', (tenant, filter, settings) => {
  const warning = matchWarningOf({ tenant, filter }, lacking);
  expect(warning?.split("topic's ")[1]).toBe(settings && `${settings}.`);
  const found = { ...lacking, sampledAttributes: { tenant: true, type: true } };
  expect(matchWarningOf({ tenant, filter }, found)).toBeUndefined();
});
