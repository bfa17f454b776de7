/** An API key as every module knows it: its scopes and its limits. */
import * as s from '#lib/json/schema.js';

/** The scopes of an API key. `admin` includes all others; `browse` and `operate` include `inspect`. */
export const scopes = [
  'publish',
  'read',
  'inspect',
  'browse',
  'operate',
  'consume',
  'manage',
  'admin',
] as const;

/** One scope of an API key. */
export type Scope = (typeof scopes)[number];

/** The roles of people who sign in. */
export const roles = ['viewer', 'support', 'developer', 'admin'] as const;

const person = s.object({
  name: s.string(),
  role: s.choice(roles),
  mapping: s.string('A digest of the settings that have given the role.'),
  signedInAt: s.time(),
  expiresAt: s.time('The end of the latest session.'),
});
/** The person for whom a key stands. */
export type Person = s.Infer<typeof person>;

/** An API key as every process knows it: the hash, never the key. */
export const keyStateSchema = s.object({
  uid: s.string(),
  id: s.string(),
  hash: s.string({ pattern: '^[0-9a-f]{64}$', description: 'SHA-256 of the whole key.' }),
  scopes: s.array(s.choice(scopes)),
  topics: s.nullable(s.array(s.string()), 'Names that the key is limited to; null: all.'),
  subscriptions: s.nullable(s.array(s.string()), 'Like `topics`.'),
  publishTopics: s.optional(
    s.array(s.string(), 'With `subscriptions`: where it may also publish.'),
  ),
  tenant: s.nullable(s.string("If set, the key sees and creates only this tenant's data.")),
  createdAt: s.time(),
  expiresAt: s.optional(s.time('From this time, every process rejects the key.')),
  encryptedSecretAccessKey: s.optional(s.string('Signs SQS requests. Its context is `uid`.')),
  person: s.optional(person),
  isSuspended: s.optional(s.boolean('A restore has brought it back, so it may only publish.')),
});
export type KeyState = s.Infer<typeof keyStateSchema>;

/** A key that will soon expire. */
export const expiringKey = s.object({
  uid: s.string(),
  id: s.string(),
  tenant: s.nullable(s.string()),
  expiresAt: s.time(),
  lastUsedAt: s.time(),
  at: s.time(),
});
export type ExpiringKey = s.Infer<typeof expiringKey>;
