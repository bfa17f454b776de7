import { withLabels } from './labels';

it.each([
  ['For long work, raise leaseSeconds.', 'any', 'For long work, raise “Lease (seconds)”.'],
  ['It keeps to its maxPerSecond.', 'webhook', 'It keeps to its “Requests per second”.'],
  ['It keeps to its maxPerSecond.', 'queue', 'It keeps to its “Jobs per second”.'],
  ['Set `files.s3.accessKeyId`.', 'batch', 'Set “Access key id”.'],
  ['It is above `perTenant.concurrency`.', 'queue', 'It is above “At once, for each tenant”.'],
  ['Lower its debounce.seconds.', 'queue', 'Lower its “Quiet time (seconds)”.'],
  [
    'Set "allTenants": true to go on.',
    undefined,
    'Set “It gets the events of all tenants” to go on.',
  ],
  ["The topic's maxEventBytes is 9.", undefined, "The topic's “Largest event” is 9."],
  [
    "Set the topic's tenantFrom and typeFrom.",
    'webhook',
    "Set the topic's “Tenant of plain records” and “Type of plain records”.",
  ],
  ['To do it anyway, confirm with force.', undefined, 'To do it anyway, confirm here.'],
] as const)('puts labels into "%s" about %s', (message, about, expected) => {
  expect(withLabels(message, about)).toBe(expected);
});

it.each([
  ['It keeps to its maxPerSecond.', 'any'],
  ['typeFrom must begin with body: or header:.', undefined],
  ['timeoutSeconds must be a number.', undefined],
  ['The topic "shop.maxEventBytes" has no partitions, and no toString.', 'queue'],
] as const)('leaves "%s" about %s as it is', (message, about) => {
  expect(withLabels(message, about)).toBe(message);
});
