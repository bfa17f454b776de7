import { scopes, type KeyState, type Scope } from '#model/access/key-state.js';
import type { Role } from './roles.js';

/** The stream or message that a read token gives access to, and its expiry. */
export interface ReadGrant {
  /** The key that issued the token. Revoking it also ends the token. */
  readonly keyUid: string;
  /** The only subscription that the token can read. */
  readonly subscriptionUid: string;
  /** For a queue: the only message whose state the token can read. */
  readonly message?: Readonly<{ partition: number; offset: number; messageId: string }>;
  readonly expiresAt: Date;
}

/** The rights of a portal token. */
export interface PortalGrant {
  readonly tenantUid: string;
  readonly readOnly: boolean;
}

/** The caller: a valid key and its rights. */
export interface Principal {
  /** `admin` for the installation's admin key. */
  readonly keyUid: string;
  readonly keyId: string;
  /** The name of the person who has signed in, such as an email address. A plain key has none. */
  readonly person?: string;
  /** The person's role, to show. Only the scopes and limits decide. */
  readonly role?: Role;
  readonly scopes: ReadonlySet<Scope>;
  /** Topics that the key may publish to; null: all. */
  readonly publishTopics: readonly string[] | null;
  /** Topics that the key may read, change and subscribe to; null: all. */
  readonly topics: readonly string[] | null;
  /** Topics whose subscriptions the key may use; null: all. */
  readonly subscriptionTopics: readonly string[] | null;
  /** Subscriptions that the key may use; null: all. */
  readonly subscriptions: readonly string[] | null;
  /** If set, the key can access and create only this tenant's events and subscriptions. */
  readonly tenant: string | null;
  /** Set for a tenant's key that names no topics. `OpenTopics` fills its lists of topics. */
  readonly usesOpenTopics?: boolean;
  /** For such a key: it may publish only to those of the open topics. */
  readonly publishLimit?: readonly string[];
  /** Set after a restore that nobody has confirmed. The key then keeps only the scope `publish`. */
  readonly isSuspended?: boolean;
  /** Set if the key expires. */
  readonly keyExpiresAt?: Date;
  /** Set if the request has a read token instead of a key. */
  readonly grant?: ReadGrant;
  /** Set if the request has a portal token instead of a key. It reaches only webhooks. */
  readonly portal?: PortalGrant;
  /** Set if the request has a session instead of a key. */
  readonly sessionExpiresAt?: Date;
}

/** The installation's admin key, which has all rights. */
export const ADMIN: Principal = {
  keyUid: 'admin',
  keyId: 'admin',
  scopes: new Set(scopes),
  publishTopics: null,
  topics: null,
  subscriptionTopics: null,
  subscriptions: null,
  tenant: null,
};

/**
 * The rights of a stored key. A key that is limited to subscriptions has no access to other topics,
 * because there it could read events that its subscriptions filter out. A tenant's key never has all
 * topics.
 */
export function principalOf(key: KeyState): Principal {
  const { subscriptions, publishTopics, isSuspended } = key;
  const mayPublish = key.scopes.includes('publish') || key.scopes.includes('admin');
  const usesOpenTopics = key.tenant !== null && key.topics === null;
  const topics = usesOpenTopics ? [] : key.topics;
  const namesTopics = topics !== null && topics.length > 0;
  const subscriptionsAlone = subscriptions !== null && !namesTopics;
  return {
    keyUid: key.uid,
    keyId: key.id,
    person: key.person?.name,
    role: key.person?.role,
    scopes: new Set<Scope>(isSuspended ? (mayPublish ? ['publish'] : []) : key.scopes),
    isSuspended,
    publishTopics:
      publishTopics && !usesOpenTopics ? [...(topics ?? []), ...publishTopics] : topics,
    publishLimit: publishTopics,
    topics: subscriptionsAlone ? [] : topics,
    subscriptionTopics: subscriptionsAlone ? null : topics,
    subscriptions,
    tenant: key.tenant,
    usesOpenTopics,
    keyExpiresAt: key.expiresAt === undefined ? undefined : new Date(key.expiresAt),
  };
}
