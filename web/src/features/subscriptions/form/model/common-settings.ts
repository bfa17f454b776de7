import type { Setting } from './setting';

/** The settings that no subscription can change. */
export const IDENTITY: readonly Setting[] = [
  { path: 'id', label: 'Id', hint: 'Appears in URLs, such as billing-orders. Empty: generated.' },
  {
    path: 'topic',
    label: 'Topic',
    required: true,
    when: ({ kind, topics }) => kind !== 'webhook' || !topics?.trim(),
  },
  { path: 'tenant', label: 'Tenant', hint: "Only this tenant's events. Empty: all." },
  {
    path: 'start',
    label: 'Start',
    choices: {
      '': 'New events only',
      earliest: 'The oldest event',
      time: 'A time',
      offsets: 'Offsets',
    },
  },
  {
    path: 'start.time',
    label: 'Start time',
    type: 'time',
    required: true,
    when: ({ start }) => start === 'time',
  },
  {
    path: 'start.offsets',
    label: 'Offsets by partition',
    hint: 'Such as {"0": 41}. Other partitions start at their oldest event.',
    type: 'json',
    required: true,
    when: ({ start }) => start === 'offsets',
  },
];

/** The topics of a webhook, which can change. */
export const TOPICS: Setting = {
  path: 'topics',
  label: 'Several topics',
  hint: 'In place of one topic: all of them, separated by commas. Or "portal" for those of the portal.',
  type: 'topics',
  when: ({ kind }) => kind === 'webhook',
};

/** Confirms a subscription without a tenant. */
export const ALL_TENANTS: Setting = {
  path: 'allTenants',
  label: 'It gets the events of all tenants',
  hint: 'A topic with customers needs this confirmation.',
  type: 'flag',
  when: ({ tenant }) => !tenant?.trim(),
};

/** The name, which can change. */
export const NAME: Setting = {
  path: 'name',
  label: 'Name',
  hint: 'A display name. You can change it later.',
};

/** The filter, which has its own panel. */
export const FILTER: Setting = { path: 'filter', label: 'Filter', type: 'json' };

/** The transform, which stands below the filter. */
export const TRANSFORM: Setting = { path: 'transform', label: 'Transform', type: 'json' };

/** Turns decoding off, for every kind. */
export const RAW: Setting = {
  path: 'raw',
  label: 'Raw bytes',
  hint: 'Skips the decoding of a topic that uses the schema registry. The filter then sees bytes too.',
  type: 'flag',
};

/** The record headers, which every kind can deliver. */
export const RECORD_HEADERS: Setting = {
  path: 'recordHeaders',
  label: 'Kafka headers to forward',
  hint: 'Names of record headers, separated by commas.',
  type: 'words',
};

/** The retention of a queue's or webhook's dead letters. */
export const RETENTION: Setting = {
  path: 'deadLetterRetentionSeconds',
  label: 'Keep dead letters (seconds)',
  hint: 'Older ones are deleted, including existing ones. Empty: they are kept.',
  type: 'number',
};

/** The choices of `ordering`. */
export const ORDERINGS = {
  none: 'Any order',
  key: 'In order for each key',
  partition: 'In order for each partition',
  'key-or-partition': 'By key, or else by partition',
};
