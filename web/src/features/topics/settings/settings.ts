/** A unit's size, in seconds or bytes. A unit with `value` stands for that value and has no count. */
export type Units = Readonly<Record<string, { size: number; value?: number }>>;

/** A number as the form shows it: 7 days. */
export interface Amount {
  count: string;
  unit: string;
}

const TIME = {
  seconds: { size: 1 },
  minutes: { size: 60 },
  hours: { size: 3600 },
  days: { size: 86_400 },
};
const SIZE = { bytes: { size: 1 }, kB: { size: 1e3 }, MB: { size: 1e6 } };

/** The units of the settings that have some, the smallest first. */
export const UNITS = {
  retentionSeconds: { ...TIME, Forever: { size: 0, value: -1 } },
  retentionBytes: { ...SIZE, GB: { size: 1e9 }, 'No limit': { size: 0, value: -1 } },
  deduplicationSeconds: { ...TIME, Off: { size: 0, value: 0 } },
  maxEventBytes: SIZE,
} satisfies Record<string, Units>;

/** The name of a setting with units. */
export type AmountName = keyof typeof UNITS;

const STEPS = ['checkSchemas', 'enforceSchemas', 'requireSchemas'] as const;
const CHECKINGS = ['off', 'check', 'enforce', 'require'];

/** The settings that say where a plain record has an attribute. */
export const PLACES = ['tenantFrom', 'typeFrom'] as const;
type PlaceName = (typeof PLACES)[number];
type Place = { header?: string; field?: string } | null;

/** The settings that can change. */
export type Settings = Record<AmountName | 'partitions', number> &
  Record<PlaceName, Place> &
  Record<(typeof STEPS)[number] | 'requireTenant' | 'openToTenants' | 'portal', boolean> & {
    decode: 'none' | 'registry' | 'registry-values';
    cloudEventsHeaders: 'check' | 'trust' | 'ignore';
    customerTransform: { omit?: string[] | null; keep?: string[] | null } | null;
  };

/** The settings as the form holds them. */
export interface Draft
  extends Record<AmountName, Amount>, Record<PlaceName, [kind: string, name: string]> {
  partitions: string;
  checking: string;
  requireTenant: boolean;
  openToTenants: boolean;
  portal: boolean;
  /** `all`, `omit` or `keep`. */
  customersSee: string;
  /** A path in each line. */
  paths: string;
  decodes: boolean;
  keepsKeys: boolean;
  cloudEventsHeaders: string;
}

/** The largest unit that states the value exactly. */
function amountOf(value: number, units: Units): Amount {
  const all = Object.entries(units);
  const [fixed] = all.find(([, unit]) => unit.value === value) ?? [];
  if (fixed) return { count: '', unit: fixed };
  const [unit, { size }] = all.findLast(([, each]) => value % each.size === 0) ?? all[0]!;
  return { count: String(value / size), unit };
}

function valueOf({ count, unit }: Amount, units: Units): number {
  const { size, value } = units[unit]!;
  return value ?? Math.round(Number(count) * size);
}

const mapAmounts = <Value>(map: (name: AmountName) => Value) =>
  Object.fromEntries(Object.keys(UNITS).map((name) => [name, map(name as AmountName)])) as Record<
    AmountName,
    Value
  >;

function hidingOf({ customerTransform }: Settings) {
  if (!customerTransform) return { customersSee: 'all', paths: '' };
  const customersSee = customerTransform.keep ? 'keep' : 'omit';
  return { customersSee, paths: customerTransform[customersSee]?.join('\n') ?? '' };
}

/** It returns the topic's own object if the form has not changed that. */
function customerTransformOf(topic: Settings, { customersSee, paths }: Draft) {
  const present = hidingOf(topic);
  if (customersSee === present.customersSee && paths === present.paths)
    return topic.customerTransform;
  const lines = paths.split('\n').map((line) => line.trim());
  return customersSee === 'all' ? null : { [customersSee]: lines.filter(Boolean) };
}

const entryOf = (place: Place) =>
  Object.entries(place ?? {})[0] ?? (['none', ''] as Draft[PlaceName]);

/** It returns the topic's own object if the form has not changed that. */
function placeOf(present: Place, [kind, name]: Draft[PlaceName]): Place {
  if (kind === 'none') return null;
  return entryOf(present).join() === [kind, name.trim()].join() ? present : { [kind]: name.trim() };
}

/** The form's values for a topic. */
export const draftOf = (topic: Settings): Draft => ({
  ...mapAmounts((name) => amountOf(topic[name], UNITS[name])),
  partitions: String(topic.partitions),
  checking: CHECKINGS[STEPS.findLastIndex((step) => topic[step]) + 1]!,
  requireTenant: topic.requireTenant,
  openToTenants: topic.openToTenants,
  portal: topic.portal,
  ...hidingOf(topic),
  tenantFrom: entryOf(topic.tenantFrom),
  typeFrom: entryOf(topic.typeFrom),
  decodes: topic.decode !== 'none',
  keepsKeys: topic.decode === 'registry-values',
  cloudEventsHeaders: topic.cloudEventsHeaders,
});

/** The settings in which a draft differs from the topic. */
export function changesOf(topic: Settings, draft: Draft): Partial<Settings> {
  const level = CHECKINGS.indexOf(draft.checking);
  const registry = draft.keepsKeys ? 'registry-values' : 'registry';
  const wanted = {
    ...mapAmounts((name) => valueOf(draft[name], UNITS[name])),
    ...Object.fromEntries(STEPS.map((step, index) => [step, index < level])),
    ...Object.fromEntries(PLACES.map((name) => [name, placeOf(topic[name], draft[name])])),
    partitions: Number(draft.partitions),
    requireTenant: draft.requireTenant,
    openToTenants: draft.openToTenants,
    portal: draft.portal,
    customerTransform: customerTransformOf(topic, draft),
    decode: draft.decodes ? registry : 'none',
    cloudEventsHeaders: draft.cloudEventsHeaders,
  };
  return Object.fromEntries(
    Object.entries(wanted).filter(([name, value]) => value !== topic[name as keyof Settings]),
  );
}

const isTighter = (wanted: number | undefined, now: number) =>
  wanted !== undefined && wanted >= 0 && (now < 0 || wanted < now);

/** What changes do that nobody can undo. */
export const risksOf = (topic: Settings, changes: Partial<Settings>) => ({
  deletes:
    isTighter(changes.retentionSeconds, topic.retentionSeconds) ||
    isTighter(changes.retentionBytes, topic.retentionBytes),
  reorders: (changes.partitions ?? 0) > topic.partitions,
});
