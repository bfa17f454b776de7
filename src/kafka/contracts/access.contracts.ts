import * as s from '#common/json/schema.js';
import { defineChange, defineState } from './contract.js';
import { urlText } from './request-schemas.js';

/** The scopes of an API key. `admin` includes all others, `manage` includes reading definitions. */
export const scopes = ['publish', 'read', 'consume', 'manage', 'admin'] as const;

/** One scope of an API key. */
export type Scope = (typeof scopes)[number];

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
});
export type KeyState = s.Infer<typeof keyStateSchema>;

/** Valid keys. The record of a revoked key is a tombstone. */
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
