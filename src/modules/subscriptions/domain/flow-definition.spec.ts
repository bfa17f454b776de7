import { settingThatRegroups } from './flow-definition.js';

const LIMIT = { concurrency: 1, maxPerSecond: null };
const GROUP = { ordering: 'key', consumerGroup: 'billing' } as const;

it.each([
  [{ ordering: 'none' }, { ordering: 'key' }, undefined],
  [{ ordering: 'partition' }, { ordering: 'none' }, undefined],
  [{ ordering: 'key' }, { ordering: 'key', perTenant: LIMIT }, undefined],
  [{ ...GROUP, perKey: LIMIT }, { ...GROUP, perTenant: LIMIT }, undefined],
  [{ ordering: 'key' }, { ordering: 'key-or-partition' }, 'ordering'],
  [
    { ordering: 'partition' },
    { ordering: 'none', debounce: { seconds: 1, maxSeconds: 1 } },
    'ordering',
  ],
  [GROUP, { ...GROUP, perTenant: LIMIT }, 'perTenant'],
  [{ ...GROUP, perKey: LIMIT }, GROUP, 'perKey'],
] as const)('a change from %j to %j regroups events by %s', (present, wanted, setting) => {
  expect(settingThatRegroups(present, wanted)).toBe(setting);
});
