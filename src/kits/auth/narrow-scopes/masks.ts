/** Takes out of a response what its caller may not see. Pure. */
import { LongNumber, parseKeepingDigits } from '#lib/json/long-numbers.js';
import type { Scope } from '#model/access/key-state.js';
import { HIDDEN_PATH } from '#model/subscriptions/stored-url.js';
import { hasAnyScope, hasScope } from '../permissions.js';
import type { Principal } from '../principal.js';

/** A function replaces a value. An object masks the fields of a value, or of each item of an array. */
export type Mask = ((value: never) => unknown) | { readonly [field: string]: Mask };

/** A part of a response that only some scopes show. */
export interface HiddenPart {
  readonly mask: Mask;
  /** Each of them is enough. */
  readonly shownTo: readonly Scope[];
}

/** Stands for a value whose own fields are not Millrace's, such as a filter or a payload. */
export const WHOLE = 'whole';

/** The decided fields of an object, or of each item of an array. A plain value has none. */
export interface Fields {
  readonly [name: string]: Fields | typeof WHOLE;
}

/** @param names those with plain values or lists of them, separated by white space */
export const fields = (names: string, ...others: Fields[]): Fields =>
  Object.assign(
    Object.fromEntries((names.match(/\S+/g) ?? []).map((name) => [name, {}])),
    ...others,
  ) as Fields;

function onlyDecided(value: unknown, decided: Fields[string]): unknown {
  const isPlain = typeof value !== 'object' || value === null || value instanceof LongNumber;
  if (isPlain || decided === WHOLE) return value;
  if (Array.isArray(value)) return value.map((item) => onlyDecided(item, decided));
  const kept = Object.entries(value).filter(([name]) => Object.hasOwn(decided, name));
  return Object.fromEntries(
    kept.map(([name, inner]) => [name, onlyDecided(inner, decided[name]!)]),
  );
}

/**
 * All fields on which nobody has decided. `read` sees none of them, because it is only for figures.
 * @param wide the scopes of the route's `@RequireScope`
 */
export const undecidedPart = (decided: Fields, wide: readonly Scope[]): HiddenPart => ({
  mask: (whole: unknown) => onlyDecided(whole, decided),
  shownTo: ['admin', ...wide.filter((scope) => scope !== 'read')],
});

/** A narrow scope sees the decided fields of a response, without the hidden parts. */
export interface Decision {
  readonly decided: Fields;
  readonly hidden: readonly HiddenPart[];
}

/** Replaces a text that may quote a payload. */
export const NEEDS_BROWSE = 'Hidden. It needs the scope browse.';

/** In the JSON of a webhook's error. A redirect often repeats the secret path of the URL. */
const REDIRECT_TARGET = /(?<=Millrace does not follow redirects) \(to (?:[^"\\]|\\.){0,2000}/g;

/** The JSON of a response as a key with a narrow scope, or `read`, sees it. @throws SyntaxError */
export function maskJson(json: string, principal: Principal, parts: readonly HiddenPart[]): string {
  const text = hasScope(principal, 'manage') ? json : json.replace(REDIRECT_TARGET, '.');
  const hidden = parts.filter(({ shownTo }) => !hasAnyScope(principal, ...shownTo));
  if (hidden.length === 0) return text;
  const whole = parseKeepingDigits(text);
  return JSON.stringify(hidden.reduce((rest, { mask }) => masked(rest, mask), whole));
}

/** A masked copy. A missing value and null stay as they are. */
export function masked(value: unknown, mask: Mask): unknown {
  if (value === undefined || value === null) return value;
  if (typeof mask === 'function') return mask(value as never);
  if (Array.isArray(value)) return value.map((item) => masked(item, mask));
  const copy: Record<string, unknown> = { ...value };
  for (const [field, inner] of Object.entries(mask)) copy[field] = masked(copy[field], inner);
  return copy;
}

/** Like `hideUrl`, but also for `s3:` and `file:`, whose origin the URL standard leaves open. */
export function onlyOrigin(url: string): string {
  if (!URL.canParse(url)) return HIDDEN_PATH;
  const { protocol, host } = new URL(url);
  const origin = `${protocol}//${host}`;
  return url === origin || url === `${origin}/` ? url : origin + HIDDEN_PATH;
}
