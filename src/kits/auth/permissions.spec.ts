import type { KeyState, Scope } from '#model/access/key-state.js';
import {
  ScopeMissing,
  SubscriptionForbidden,
  TenantForbidden,
  TopicForbidden,
} from './auth.errors.js';
import {
  hasScope,
  requirePublishing,
  requireScope,
  requireSubscription,
  requireTopic,
  seesSubscription,
  seesTenant,
  tenantFor,
} from './permissions.js';
import { ADMIN, principalOf, type Principal } from './principal.js';

const principal = (rights: Partial<Principal> = {}, ...scopes: Scope[]): Principal => ({
  ...ADMIN,
  ...rights,
  scopes: new Set(scopes),
});

const limited = (limits: Partial<KeyState>): Principal =>
  principalOf({
    uid: 'uid',
    id: 'key',
    hash: '',
    scopes: ['publish', 'consume', 'manage'],
    topics: null,
    subscriptions: null,
    tenant: null,
    createdAt: '',
    ...limits,
  });

describe('permissions', () => {
  it('include all other scopes only for admin', () => {
    for (const scope of ['publish', 'consume', 'manage', 'admin'] as const) {
      expect(hasScope(ADMIN, scope)).toBe(true);
      expect(hasScope(principal({}, 'admin'), scope)).toBe(true);
      expect(hasScope(principal({}, 'manage'), scope)).toBe(scope === 'manage');
    }
    expect(() => requireScope(principal({}, 'publish'), 'consume')).toThrow(ScopeMissing);
  });

  it('respect the topics and subscriptions that a key is limited to', () => {
    const key = limited({ topics: ['a'], subscriptions: ['s'] });
    expect(() => requireTopic(key, 'a')).not.toThrow();
    expect(() => requireTopic(key, 'b')).toThrow(TopicForbidden);
    expect(() => requireSubscription(key, 's')).not.toThrow();
    expect(() => requireSubscription(key, 't')).toThrow(SubscriptionForbidden);
    expect(() => requireTopic(ADMIN, 'anything')).not.toThrow();
    expect(seesSubscription(key, { id: 's', topic: 'a', tenant: null, kind: 'queue' })).toBe(true);
    expect(seesSubscription(key, { id: 's', topic: 'b', tenant: null, kind: 'queue' })).toBe(false);
    expect(seesSubscription(key, { id: 't', topic: 'a', tenant: null, kind: 'queue' })).toBe(false);
  });

  it.each([null, []])('for subscriptions only (topics: %j) include no topic', (topics) => {
    const key = limited({ topics, subscriptions: ['s'] });
    expect(() => requireTopic(key, 'a')).toThrow(TopicForbidden);
    expect(seesSubscription(key, { id: 's', topic: 'a', tenant: null, kind: 'queue' })).toBe(true);
    expect(seesSubscription(key, { id: 't', topic: 'a', tenant: null, kind: 'queue' })).toBe(false);
  });

  it('for no topics include no subscription either', () => {
    const key = limited({ topics: [] });
    expect(() => requireTopic(key, 'a')).toThrow(TopicForbidden);
    expect(seesSubscription(key, { id: 's', topic: 'a', tenant: null, kind: 'queue' })).toBe(false);
  });

  it('to publish depend only on the topics', () => {
    expect(() => requirePublishing(limited({ subscriptions: ['s'] }), 'a')).not.toThrow();
    const key = limited({ topics: ['a'], subscriptions: ['s'] });
    expect(() => requirePublishing(key, 'a')).not.toThrow();
    expect(() => requirePublishing(key, 'b')).toThrow(TopicForbidden);
    expect(() => requirePublishing(limited({ topics: [] }), 'a')).toThrow(TopicForbidden);
  });

  it('limit a tenant to its own entities, but not the operator', () => {
    const tenant = principal({ tenant: 'acme' });
    expect(seesTenant(tenant, 'acme')).toBe(true);
    expect(seesTenant(tenant, 'other')).toBe(false);
    expect(seesTenant(tenant, null)).toBe(false);
    expect(seesTenant(ADMIN, 'acme')).toBe(true);
    expect(seesTenant(ADMIN, null)).toBe(true);
  });

  it("set the tenant of entities that a tenant's key creates", () => {
    const tenant = principal({ tenant: 'acme' });
    expect(tenantFor(tenant, undefined)).toBe('acme');
    expect(tenantFor(tenant, null)).toBe('acme');
    expect(tenantFor(tenant, 'acme')).toBe('acme');
    expect(() => tenantFor(tenant, 'other')).toThrow(TenantForbidden);
    expect(tenantFor(ADMIN, 'other')).toBe('other');
    expect(tenantFor(ADMIN, undefined)).toBeNull();
  });
});
