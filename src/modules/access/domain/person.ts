import { createHash } from 'node:crypto';

import type { OidcSettings, RoleRule } from '#lib/config/sign-in.config.js';
import type { Person } from '#model/access/key-state.js';
import { NoRole } from './access.errors.js';
import type { ApiKeyRecord } from './api-key-record.js';

/** The provider's claims about a person. */
export interface Claims extends Readonly<Record<string, unknown>> {
  readonly iss: string;
  readonly sub: string;
}

/** The key that stands for a person. It has no secret, so only a session can use it. */
export type PersonKey = ApiKeyRecord & { readonly person: Person };

const MAX_NAME_LENGTH = 200;

const digestOf = (...parts: unknown[]): string =>
  createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 32);

/** The same at each sign-in. The colon keeps it apart from the ids of API keys. */
export const personIdOf = ({ iss, sub }: Claims): string => `person:${digestOf(iss, sub)}`;

/** Changes with each setting that decides who has which role. */
export const mappingOf = ({ issuer, clientId, rules }: OidcSettings): string =>
  digestOf(issuer, clientId, rules);

/** A claim's value, or the items of its list. Each name in its path may have dots, as a URL does. */
function itemsOf(claims: unknown, path: string): readonly unknown[] {
  if (typeof claims !== 'object' || claims === null) return [];
  return Object.entries(claims).flatMap(([name, value]: [string, unknown]) => {
    if (path.startsWith(`${name}.`)) return itemsOf(value, path.slice(name.length + 1));
    return path === name ? [value ?? []].flat() : [];
  });
}

/** The values of a claim, as texts. */
const valuesOf = (claims: Claims, path: string): readonly string[] =>
  itemsOf(claims, path).flatMap((item) => (typeof item === 'object' ? [] : String(item)));

/** `{ "admin": false }` and `{ "admin": { "granted": false } }` must not make an admin. */
const affirms = (value: unknown): boolean =>
  typeof value === 'object'
    ? Object.values(value ?? {}).some(affirms)
    : !/^(false|0|)$/i.test(String(value));

/** Lists the values of a claim that a rule can match. Some providers send roles as the keys of an object. */
const matchableOf = (claims: Claims, path: string): readonly string[] =>
  itemsOf(claims, path).flatMap((item) =>
    typeof item === 'object'
      ? Object.entries(item ?? {}).flatMap(([key, value]) => (affirms(value) ? key : []))
      : String(item),
  );

/** Whether userinfo could add this claim. It never replaces one that the ID token has. */
export const lacks = (token: Claims, claim: string): boolean =>
  claim === 'email'
    ? !(claim in token && 'email_verified' in token)
    : !Object.keys(token).some((name) => claim === name || claim.startsWith(`${name}.`));

/** Adds the claims of userinfo. One source must not vouch for the other's address. */
export function withUserInfo(token: Claims, info: Readonly<Record<string, unknown>>): Claims {
  const hasBoth = 'email' in token && 'email_verified' in token;
  const source = hasBoth || !('email' in info) ? token : info;
  return { ...info, ...token, email: source['email'], email_verified: source['email_verified'] };
}

/** Many providers let a user enter any address. */
const verifiedEmailOf = (claims: Claims): string | undefined =>
  valuesOf(claims, 'email_verified')[0] === 'true' ? valuesOf(claims, 'email')[0] : undefined;

/**
 * The verified address. Any other name gets the end of the person's id, because its owner may have
 * chosen it to look like somebody else in the audit log.
 */
export function nameOf(claims: Claims): string {
  const email = verifiedEmailOf(claims);
  const others = ['preferred_username', 'name'].flatMap((claim) => valuesOf(claims, claim));
  const name = [email, ...others].find(Boolean) ?? claims.sub;
  const plain = name.slice(0, MAX_NAME_LENGTH).replaceAll(/\p{C}/gu, '\ufffd');
  return plain === email ? plain : `${plain} (${personIdOf(claims).slice(-8)})`;
}

/** `toLowerCase` alone would turn the Kelvin sign into a "k". */
const lowerAscii = (text: string): string =>
  text.replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase());

function matches({ claim, value }: RoleRule, claims: Claims): boolean {
  if (claim !== 'email') return matchableOf(claims, claim).includes(value);
  const [email, wanted] = [lowerAscii(verifiedEmailOf(claims) ?? ''), lowerAscii(value)];
  return wanted.startsWith('*@') ? email.endsWith(wanted.slice(1)) : email === wanted;
}

/** Whether userinfo could change the role that the ID token gives, or its lack of one. */
export function needsUserInfo(rules: readonly RoleRule[], token: Claims): boolean {
  const first = rules.find((rule) => matches(rule, token) || lacks(token, rule.claim));
  return first !== undefined && !matches(first, token);
}

/** Shows the person their own claims, but not the values that would have matched. */
function refusalOf(rules: readonly RoleRule[], claims: Claims): NoRole {
  const arrived = Object.fromEntries(rules.map(({ claim }) => [claim, matchableOf(claims, claim)]));
  const sentences = [`${nameOf(claims)} has no role in this Millrace.`];
  if (arrived['email']?.length && verifiedEmailOf(claims) === undefined)
    sentences.push('The provider has not verified the email address, so it does not count.');
  if (valuesOf(claims, '_claim_names.groups').length > 0)
    sentences.push('The provider has left out the groups, as there are too many. Use app roles.');
  const claimNames = Object.keys(claims).filter((name) => claims[name] !== undefined);
  return new NoRole(sentences.join(' '), { arrived, claimNames: claimNames.toSorted() });
}

/**
 * The role of the first matching rule. Roles never add up, because a key has one list of topics for
 * all its scopes. An admin could create a key without limits, so a limited one is a developer.
 * @throws NoRole
 */
export function roleOf(
  rules: readonly RoleRule[],
  claims: Claims,
): Pick<RoleRule, 'role' | 'topics'> {
  const rule = rules.find((each) => matches(each, claims));
  if (rule === undefined) throw refusalOf(rules, claims);
  const { role, topics } = rule;
  return { role: role === 'admin' && topics !== null ? 'developer' : role, topics };
}

const rightsOf = ({ scopes, topics }: PersonKey): string => JSON.stringify([scopes, topics]);

/** Whether a new sign-in can keep the key, and so the person's other sessions. */
export const hasSameRights = (present: PersonKey, next: PersonKey): boolean =>
  rightsOf(present) === rightsOf(next);

/** Whether the person's last session has expired. */
export const isOver = ({ expiresAt }: Person, now: Date): boolean => new Date(expiresAt) <= now;
