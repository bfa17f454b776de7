import * as s from '#common/json/schema.js';
import { defineChange, defineEvent, defineRequest, defineState } from './contract.js';
import { urlText } from './request-schemas.js';
import * as sample from './samples.js';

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

/** The scopes that let staff look and repair, without a right to define or delete. */
export type NarrowScope = Extract<Scope, 'inspect' | 'browse' | 'operate'>;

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
  tenant: s.nullable(s.string("If set, the key sees and creates only this tenant's data.")),
  createdAt: s.time(),
  expiresAt: s.optional(s.time('From this time, every process rejects the key.')),
  encryptedSecretAccessKey: s.optional(s.string('Signs SQS requests. Its context is `uid`.')),
  person: s.optional(person),
});
export type KeyState = s.Infer<typeof keyStateSchema>;

/** The keys that are not revoked. The record of a revoked key is a tombstone. */
export const keysState = defineState({
  name: 'access.keys.v1',
  owner: 'access',
  description: 'API keys by uid: hash, scopes and limits. A revoked key is a tombstone.',
  authenticated: true,
  schema: keyStateSchema,
});

/** Revokes a key. There is no command to create one: its secret would travel through Kafka. */
export const revokeKey = defineChange({
  name: 'access.key.revoke.v1',
  owner: 'access',
  description: 'Revokes an API key.',
  schema: s.closed({ id: urlText("The key's id.") }),
  replySchema: s.object({ revoked: s.boolean() }),
  twin: ['DELETE /v1/keys/{id}'],
  scopes: ['admin'],
  errors: ['ACCESS.KEY_NOT_FOUND'],
  example: { request: { id: 'checkout' }, reply: { revoked: true } },
});

const keyUse = s.object({ uid: s.string(), at: s.time() });
export type KeyUse = s.Infer<typeof keyUse>;

/** Every process sends this without waiting for a reply. It may wait while `access` is down. */
export const noteKeyUses = defineRequest({
  name: 'access.uses.note.v1',
  owner: 'access',
  access: 'internal',
  description: 'Notes when a process has seen keys in use.',
  schema: s.closed({ uses: s.array(keyUse) }),
  replySchema: s.object({}),
  timeoutMs: 3_600_000,
});

const expiringKey = s.object({
  uid: s.string(),
  id: s.string(),
  tenant: s.nullable(s.string()),
  expiresAt: s.time(),
  lastUsedAt: s.time(),
  at: s.time(),
});
export type ExpiringKey = s.Infer<typeof expiringKey>;

/** Announced once for each key. */
export const keyExpiring = defineEvent({
  name: 'access.key.expiring.v1',
  owner: 'access',
  description: 'An API key that has been used will expire soon.',
  schema: expiringKey,
  example: {
    uid: sample.uid,
    id: 'checkout',
    tenant: null,
    expiresAt: sample.nextWeek,
    lastUsedAt: sample.at,
    at: sample.later,
  },
});
