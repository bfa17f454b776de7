import * as s from '#lib/json/schema.js';
import { keyStateSchema, type KeyState, type Person } from '#model/access/key-state.js';

/** A stored key, without the key itself. Its rights and its expiry never change. */
export interface ApiKeyRecord extends Omit<
  KeyState,
  'createdAt' | 'expiresAt' | 'encryptedSecretAccessKey' | 'person' | 'publishTopics'
> {
  /** null: `topics` alone says where it may publish. */
  readonly publishTopics: readonly string[] | null;
  readonly createdAt: Date;
  /** A person's name or a key's id; null: not known. */
  readonly createdBy: string | null;
  /** null: an API key. */
  readonly person: Person | null;
  readonly expiresAt: Date | null;
  readonly lastUsedAt: Date | null;
  /** null: the key cannot sign SQS requests. */
  readonly encryptedSecretAccessKey: string | null;
}

/** The published state of a key. */
export const keyStateOf = (key: ApiKeyRecord): KeyState =>
  s.pick(keyStateSchema, {
    ...key,
    person: key.person ?? undefined,
    publishTopics: key.publishTopics ?? undefined,
    isSuspended: key.isSuspended || undefined,
    createdAt: key.createdAt.toISOString(),
    expiresAt: key.expiresAt?.toISOString(),
    encryptedSecretAccessKey: key.encryptedSecretAccessKey ?? undefined,
  });
