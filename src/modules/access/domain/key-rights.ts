import { ENTITY_ID } from '#lib/entities/ids.js';
import { FieldInvalid } from '#lib/http/request-errors.js';
import type { KeyState } from '#model/access/key-state.js';
import { TOPIC_NAME } from '#model/topics/topic-state.js';
import { TENANT_ID } from './tenant.js';

/** The scopes of a key and its limits (null: no limit). */
export type KeyRights = Pick<KeyState, 'scopes' | 'topics' | 'subscriptions' | 'tenant'>;

function requireNames(
  path: string,
  names: readonly string[] | null,
  rule: RegExp,
  what: string,
): void {
  const wrong = names?.find((name) => !rule.test(name));
  if (wrong !== undefined) throw new FieldInvalid(path, `"${wrong}" is not a ${what}.`);
}

const isLimited = ({ topics, subscriptions, tenant }: KeyRights): boolean =>
  topics !== null || subscriptions !== null || tenant !== null;

/**
 * Checks rights and removes duplicates.
 * @throws FieldInvalid
 */
export function checkedRights(rights: KeyRights): KeyRights {
  if (rights.scopes.length === 0)
    throw new FieldInvalid('scopes', 'A key needs at least one scope.');
  if (rights.scopes.includes('admin') && isLimited(rights)) {
    throw new FieldInvalid(
      'scopes',
      'A key with the scope "admin" cannot be limited to topics, subscriptions or a tenant.',
    );
  }
  requireNames('topics', rights.topics, TOPIC_NAME, 'topic name');
  requireNames('subscriptions', rights.subscriptions, ENTITY_ID, 'subscription id');
  requireNames('tenant', rights.tenant === null ? null : [rights.tenant], TENANT_ID, 'tenant');
  return {
    scopes: unique(rights.scopes),
    topics: rights.topics && unique(rights.topics),
    subscriptions: rights.subscriptions && unique(rights.subscriptions),
    tenant: rights.tenant,
  };
}

const unique = <T>(values: readonly T[]): readonly T[] => [...new Set(values)];
