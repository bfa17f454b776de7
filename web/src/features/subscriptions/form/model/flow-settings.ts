import type { Group, Setting, Texts } from './setting';

/** A switch, and the numbers that it shows. Their paths continue that of the switch. */
const switched = (setting: Setting, ...numbers: Setting[]): Setting[] => [
  { ...setting, type: 'switch', choices: { '': 'Off', on: 'On' } },
  ...numbers.map((each): Setting => ({
    ...each,
    path: `${setting.path}.${each.path}`,
    type: 'number',
    when: (texts: Texts) => Boolean(texts[setting.path]),
  })),
];

const limits = (path: string, group: 'tenant' | 'key') =>
  switched(
    { path, label: `Limit each ${group}`, hint: `Events without a ${group} have no limit.` },
    { path: 'concurrency', label: `At once, for each ${group}`, hint: 'Empty: no limit.' },
    { path: 'maxPerSecond', label: `Per second, for each ${group}`, hint: 'Empty: no limit.' },
  );

/** The limits by tenant and key, and the debounce. */
export const flowGroups = (kind: 'queue' | 'webhook'): readonly Group[] => [
  { title: 'Limits for each tenant', settings: limits(`${kind}.perTenant`, 'tenant') },
  { title: 'Limits for each key', settings: limits(`${kind}.perKey`, 'key') },
  {
    title: 'Debounce',
    settings: switched(
      {
        path: `${kind}.debounce`,
        label: 'Only the newest event per key',
        hint: 'Events without a key are all delivered.',
      },
      { path: 'seconds', label: 'Quiet time (seconds)', required: true },
      {
        path: 'maxSeconds',
        label: 'At the latest after (seconds)',
        hint: 'Empty: ten times the quiet time.',
      },
    ),
  },
];
