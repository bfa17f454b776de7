import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { keysState } from '#kafka/contracts/access.contracts.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable, InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { PortalLinkInvalid } from '#kits/auth/auth.errors.js';
import { expiryOfToken } from '#kits/auth/expiry.js';
import { requireUnlimited } from '#kits/auth/permissions.js';
import { PORTAL_ACTOR, PortalTokens } from '#kits/auth/portal-tokens.js';
import type { Principal } from '#kits/auth/principal.js';
import { SignedTokens } from '#kits/auth/signed-tokens.js';
import { auditEntry, tenantSubject } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { keysConfig } from '#lib/config/keys.config.js';
import { newUid } from '#lib/entities/ids.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { KeyState } from '#model/access/key-state.js';
import { SESSION_SECONDS, type PortalLink } from '../domain/portal-link.js';
import { requireTenantId } from '../domain/tenant.js';
import { PortalLinkStore, type UsedLink } from '../persistence/portal-link.store.js';
import { PutTenant } from './put-tenant.js';

const CODES = { name: 'millrace.portal-codes.v1', prefix: 'mpc_' };

/** The operator's request for a link. */
export interface LinkRequest extends Pick<PortalLink, 'readOnly' | 'branding'> {
  readonly expiresInSeconds: number;
}

/** A secret, and its end. */
interface Issued {
  readonly token: string;
  readonly expiresAt: Date;
}

/** The session that a customer gets for a link. */
export interface PortalSession extends UsedLink, Issued {}

/**
 * Creates links to the portal, and exchanges each for one token. A link's code is signed, so a
 * stranger's guess costs no query, and the code ends with the key that has asked for it.
 */
@Injectable()
export class PortalLinks {
  private readonly codes: SignedTokens;

  constructor(
    @Inject(keysConfig.KEY) secrets: ConfigType<typeof keysConfig>,
    @InjectStateTable(keysState) keys: StateTable<KeyState>,
    @InjectUnitOfWork('access') private readonly unitOfWork: UnitOfWork,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly store: PortalLinkStore,
    private readonly putTenant: PutTenant,
    private readonly tokens: PortalTokens,
  ) {
    this.codes = new SignedTokens(CODES, secrets, clock, keys);
  }

  /**
   * Registers the tenant if it is only named. A link opens all topics of the portal, so a key with
   * any limit cannot have one.
   * @returns the link's code
   * @throws KeyLimited, FieldInvalid, TenantDeleted
   */
  async create(principal: Principal, id: string, request: LinkRequest): Promise<Issued> {
    requireUnlimited(principal);
    requireTenantId(id);
    const { readOnly, branding, expiresInSeconds } = request;
    const [uid, now] = [newUid(), this.clock.now()];
    const expiresAt = expiryOfToken(principal, now, expiresInSeconds);
    await this.unitOfWork.run(async (tx) => {
      const tenant = await this.putTenant.findOrRegister(tx, principal, id);
      const link = { uid, tenantUid: tenant.uid, readOnly, branding, expiresAt };
      await this.store.insert(tx.manager, link, now);
      const details = { linkId: uid, readOnly, expiresAt: expiresAt.toISOString() };
      recordAction(
        tx,
        auditEntry(principal, 'portal-link.created', tenantSubject(tenant), details),
      );
    });
    return { token: this.codes.issue(principal.keyUid, uid, expiresAt), expiresAt };
  }

  /** @throws PortalLinkInvalid, TransportUnavailable */
  async exchange(code: string): Promise<PortalSession> {
    const content = await this.codes.read(code);
    if (content === undefined) throw new PortalLinkInvalid();
    const { holder, subjectUid: linkId } = content;
    const link = await this.unitOfWork.runWithoutWaiting(async (tx) => {
      const used = await this.store.take(tx.manager, linkId);
      if (used === undefined) throw new PortalLinkInvalid();
      const actor = { ...PORTAL_ACTOR, tenant: used.tenant.id };
      const subject = tenantSubject(used.tenant);
      recordAction(tx, auditEntry(actor, 'portal-link.used', subject, { linkId }));
      return used;
    });
    const expiresAt = expiryOfToken(holder, this.clock.now(), SESSION_SECONDS);
    const grant = { tenantUid: link.tenant.uid, readOnly: link.readOnly };
    return { ...link, token: this.tokens.issue(holder.keyUid, grant, expiresAt), expiresAt };
  }
}
