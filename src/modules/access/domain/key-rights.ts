import { ENTITY_ID } from '#lib/entities/ids.js';
import { FieldInvalid } from '#lib/http/request-errors.js';
import { TOPIC_NAME } from '#model/topics/topic-state.js';
import type { ApiKeyRecord } from './api-key-record.js';
import { TENANT_ID } from './tenant.js';

/** The scopes of a key and its limits (null: no limit). */
export type KeyRights = Pick<
  ApiKeyRecord,
  'scopes' | 'topics' | 'subscriptions' | 'publishTopics' | 'tenant'
>;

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

/** The topics of a subscription; undefined: it does not exist. */
export type TopicsOf = (subscription: string) => readonly string[] | undefined;

/** A key that is limited to subscriptions publishes to their present topics, and to those it names. */
function publishTopicsOf(
  { scopes, topics, subscriptions, publishTopics }: KeyRights,
  topicsOf: TopicsOf,
): readonly string[] | null {
  if (subscriptions === null && publishTopics !== null)
    throw new FieldInvalid('publishTopics', 'This needs `subscriptions`. Otherwise set `topics`.');
  if (subscriptions === null || topics !== null) return publishTopics && unique(publishTopics);
  const missing = subscriptions.find((id) => topicsOf(id) === undefined);
  if (missing !== undefined && publishTopics === null && scopes.includes('publish'))
    throw new FieldInvalid(
      'subscriptions',
      `"${missing}" does not exist, so the key could not publish to its topic. Create it first, or name that topic in \`publishTopics\`.`,
    );
  return unique([...subscriptions.flatMap((id) => topicsOf(id) ?? []), ...(publishTopics ?? [])]);
}

/**
 * Checks rights and removes duplicates.
 * @throws FieldInvalid
 */
export function checkedRights(rights: KeyRights, topicsOf: TopicsOf): KeyRights {
  if (rights.scopes.length === 0)
    throw new FieldInvalid('scopes', 'A key needs at least one scope.');
  if (rights.scopes.includes('admin') && isLimited(rights)) {
    throw new FieldInvalid(
      'scopes',
      'A key with the scope "admin" cannot be limited to topics, subscriptions or a tenant.',
    );
  }
  requireNames('topics', rights.topics, TOPIC_NAME, 'topic name');
  requireNames('publishTopics', rights.publishTopics, TOPIC_NAME, 'topic name');
  requireNames('subscriptions', rights.subscriptions, ENTITY_ID, 'subscription id');
  requireNames('tenant', rights.tenant === null ? null : [rights.tenant], TENANT_ID, 'tenant');
  return {
    scopes: unique(rights.scopes),
    topics: rights.topics && unique(rights.topics),
    subscriptions: rights.subscriptions && unique(rights.subscriptions),
    publishTopics: publishTopicsOf(rights, topicsOf),
    tenant: rights.tenant,
  };
}

const unique = <T>(values: readonly T[]): readonly T[] => [...new Set(values)];
