import type { Subscription } from '../../queries';
import { BATCH } from './batch-settings';
import {
  ALL_TENANTS,
  FILTER,
  IDENTITY,
  NAME,
  RAW,
  RECORD_HEADERS,
  TOPICS,
  TRANSFORM,
} from './common-settings';
import { filterPatch, isObject, replacing, transformPatch } from './filter-patch';
import { QUEUE } from './queue-settings';
import { textOf, valueOf, type Group, type Setting, type Texts } from './setting';
import { WEBHOOK } from './webhook-settings';

/** The delivery settings of each kind. */
export const GROUPS: Record<Subscription['kind'], readonly Group[]> = {
  webhook: WEBHOOK,
  queue: QUEUE,
  stream: [{ settings: [RECORD_HEADERS, RAW] }],
  batch: BATCH,
};

/** The user's input. It holds only changes, so it also applies to a newer version. */
export interface Draft {
  readonly kind: Subscription['kind'];
  readonly edits: Texts;
  /** New values of stored headers. Null removes a header, and an empty text keeps it. */
  readonly storedHeaders: ReadonlyMap<string, string | null>;
  readonly addedHeaders: readonly { readonly name: string; readonly value: string }[];
}

/** A draft without changes of headers. */
export const newDraft = (kind: Draft['kind'], edits: Texts = {}): Draft => ({
  kind,
  edits,
  storedHeaders: new Map(),
  addedHeaders: [],
});

/** The settings of a kind, apart from its identity. */
export const settingsOf = (kind: Draft['kind']): Setting[] => [
  NAME,
  TOPICS,
  ALL_TENANTS,
  FILTER,
  TRANSFORM,
  ...GROUPS[kind].flatMap(({ settings }) => settings),
];

/** The content of the controls: the stored values with the user's changes. */
export function textsOf({ kind, edits }: Draft, stored?: Subscription): Texts {
  const texts = settingsOf(kind).map((setting) => [
    setting.path,
    edits[setting.path] ?? textOf(setting, stored),
  ]);
  return {
    ...edits,
    kind,
    ...(stored?.tenant && { tenant: stored.tenant }),
    ...Object.fromEntries(texts),
  };
}

/** The settings that the draft can set in its present state. */
export function applicable(draft: Draft, stored?: Subscription): Setting[] {
  const texts = textsOf(draft, stored);
  const own = settingsOf(draft.kind);
  const settings = stored ? own.filter(({ fixed }) => !fixed) : [...IDENTITY, ...own];
  return settings.filter(({ when }) => when?.(texts) ?? true);
}

function put(body: Record<string, unknown>, path: string, value: unknown): void {
  const [name = '', ...rest] = path.split('.');
  if (rest.length === 0) return void (body[name] = value);
  const inner = isObject(body[name]) ? body[name] : (body[name] = {});
  put(inner, rest.join('.'), value);
}

/** The headers that the draft sets or removes. */
const headerChanges = ({ storedHeaders, addedHeaders }: Draft): [string, string | null][] => [
  ...[...storedHeaders].filter(([, value]) => value !== ''),
  ...addedHeaders
    .filter(({ name, value }) => name || value)
    .map(({ name, value }): [string, string] => [name.trim().toLowerCase(), value]),
];

const PATCHES = new Map([
  [FILTER, filterPatch],
  [TRANSFORM, transformPatch],
]);

/** The definition of a new subscription, or the merge patch with the changes of a stored one. */
export function bodyOf(draft: Draft, stored?: Subscription): Record<string, unknown> {
  const body = stored ? {} : { kind: draft.kind };
  const texts = textsOf(draft, stored);
  for (const setting of applicable(draft, stored)) {
    const present = valueOf(setting, textOf(setting, stored));
    const wanted = valueOf(setting, texts[setting.path]);
    if (JSON.stringify(wanted) === JSON.stringify(present)) continue;
    const replaces = stored && setting.type === 'json';
    const patch = PATCHES.get(setting) ?? replacing;
    put(body, setting.path, replaces ? patch(present, wanted) : wanted);
  }
  const headers = draft.kind === 'webhook' ? headerChanges(draft) : [];
  if (headers.length > 0) put(body, 'webhook.headers', Object.fromEntries(headers));
  return body;
}

/** An added header that would replace another one unnoticed. A request cannot show that. */
export function repeatedHeader(draft: Draft, stored?: Subscription): string | undefined {
  if (draft.kind !== 'webhook') return undefined;
  const names = [
    ...Object.keys(stored?.webhook?.headers ?? {}).filter(
      (name) => draft.storedHeaders.get(name) !== null,
    ),
    ...draft.addedHeaders.map(({ name }) => name.trim().toLowerCase()),
  ];
  return names.find((name, index) => name && names.indexOf(name) < index);
}
