import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { keysState } from '#kafka/contracts/access.contracts.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { tenantsState } from '#kafka/contracts/tenants.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { keysConfig } from '#lib/config/keys.config.js';
import { Allowance } from '#lib/quota/allowance.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { KeyState } from '#model/access/key-state.js';
import type { TenantState } from '#model/access/tenant-state.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { bearerToken } from './api-key.js';
import { PortalRateExceeded, PortalReadOnly, PortalTokenInvalid } from './auth.errors.js';
import type { PortalGrant, Principal } from './principal.js';
import { SignedTokens } from './signed-tokens.js';

const WRITING = { name: 'millrace.portal-tokens.v1', prefix: 'mpt_' };
const READING = { name: 'millrace.read-only-portal-tokens.v1', prefix: 'mpr_' };

/** The scope of the portal's routes. No key can have it. */
export const PORTAL_SCOPE = 'portal';

/** Stands for all customers in the audit log. No key can have this id. */
export const PORTAL_ACTOR = { keyUid: 'portal', keyId: '(portal)' } as const;

/** The requests that a tenant may send to one process. It can save up a minute's worth. */
export const portalRates = { readsPerMinute: 1_200, writesPerMinute: 60 } as const;

/** A tenant's `limits.endpoints` replaces it. */
const DEFAULT_MAX_ENDPOINTS = 20;

/** How many webhooks a tenant may have before the portal refuses another. */
export const maxEndpointsOf = (tenant: TenantState | undefined): number =>
  tenant?.limits.endpoints ?? DEFAULT_MAX_ENDPOINTS;

const perMinute = (amount: number): Allowance => new Allowance(amount / 60, amount);

/**
 * The bearer tokens of the portal (ADR 190). A token has none of its issuer's rights, but ends with
 * that key. It also ends with its tenant, and means nothing to a later tenant with the same id.
 */
@Injectable()
export class PortalTokens {
  private readonly writing: SignedTokens;
  private readonly reading: SignedTokens;
  private readonly tenants: StateIndex<TenantState>;
  private readonly topicsByPortal: StateIndex<TopicState>;
  /** An entry ends with its state, so only the operator can renew it. */
  private readonly allowances = new WeakMap<TenantState, Record<'reads' | 'writes', Allowance>>();

  constructor(
    @Inject(keysConfig.KEY) secrets: ConfigType<typeof keysConfig>,
    @Inject(CLOCK) private readonly clock: Clock,
    @InjectStateTable(keysState) keys: StateTable<KeyState>,
    @InjectStateTable(tenantsState) tenants: StateTable<TenantState>,
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
  ) {
    this.writing = new SignedTokens(WRITING, secrets, clock, keys);
    this.reading = new SignedTokens(READING, secrets, clock, keys);
    this.tenants = tenants.indexBy(({ uid }) => uid);
    this.topicsByPortal = topics.indexBy(({ portal }) => String(portal));
  }

  /** @param keyUid of the key that has asked for the link */
  issue(keyUid: string, { tenantUid, readOnly }: PortalGrant, expiresAt: Date): string {
    return (readOnly ? this.reading : this.writing).issue(keyUid, tenantUid, expiresAt);
  }

  /**
   * Checks the token of a request, and counts the request.
   * @param writes how many writes the request counts as; 0: it only reads
   * @throws PortalTokenInvalid, PortalReadOnly, PortalRateExceeded, TransportUnavailable
   */
  async admit(authorization: string | undefined, writes: number): Promise<Principal> {
    const token = bearerToken(authorization);
    const readOnly = token?.startsWith(READING.prefix) === true;
    const content = await (readOnly ? this.reading : this.writing).read(token);
    const tenant = content && (await this.tenants.lookup(content.subjectUid));
    if (tenant?.status !== 'active') throw new PortalTokenInvalid();
    if (readOnly && writes > 0) throw new PortalReadOnly();
    this.count(tenant, writes);
    // The operator may just have opened or closed a topic, through another process.
    if (writes > 0) await this.topics.caughtUp();
    const topics = this.topicsByPortal.all('true').map(({ name }) => name);
    return {
      ...PORTAL_ACTOR,
      scopes: new Set(),
      publishTopics: [],
      topics: topics.sort(),
      subscriptionTopics: topics,
      subscriptions: null,
      tenant: tenant.id,
      portal: { tenantUid: tenant.uid, readOnly },
    };
  }

  private count(tenant: TenantState, writes: number): void {
    const allowances = this.allowances.getOrInsertComputed(tenant, () => ({
      reads: perMinute(portalRates.readsPerMinute),
      writes: perMinute(portalRates.writesPerMinute),
    }));
    const allowance = writes > 0 ? allowances.writes : allowances.reads;
    const nowMs = this.clock.monotonicMs();
    if (allowance.isUsedUp(nowMs)) throw new PortalRateExceeded(allowance.waitMs(nowMs));
    allowance.spend(Math.max(writes, 1), nowMs);
  }
}
