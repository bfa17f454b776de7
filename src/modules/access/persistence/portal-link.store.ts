import { Injectable } from '@nestjs/common';
import type { EntityManager } from 'typeorm';

import type { PortalLink } from '../domain/portal-link.js';
import type { Tenant } from '../domain/tenant.js';

/** More than each new link adds, so expired links need no timer. */
const SWEPT_AT_ONCE = 20;

/** A link that has just been used, with its tenant. */
export interface UsedLink extends Pick<PortalLink, 'readOnly' | 'branding'> {
  readonly tenant: Pick<Tenant, 'uid' | 'id' | 'name'>;
}

/** Portal links in Postgres. A row holds no secret: only a signed code can name it. */
@Injectable()
export class PortalLinkStore {
  /** Stores a link, and removes some that have expired. */
  async insert(manager: EntityManager, link: PortalLink, now: Date): Promise<void> {
    await manager.query(
      `WITH swept AS (
         DELETE FROM portal_links WHERE uid IN (
           SELECT uid FROM portal_links WHERE expires_at < $6
           LIMIT ${SWEPT_AT_ONCE} FOR UPDATE SKIP LOCKED)
       )
       INSERT INTO portal_links (uid, tenant_uid, read_only, branding, expires_at)
       VALUES ($1, $2, $3, $4, $5)`,
      [link.uid, link.tenantUid, link.readOnly, JSON.stringify(link.branding), link.expiresAt, now],
    );
  }

  /**
   * Removes a link. Of concurrent callers, only one gets it.
   * @returns undefined if it is used, or its tenant is deleted
   */
  async take(manager: EntityManager, uid: string): Promise<UsedLink | undefined> {
    const [[link]] = await manager.query<[UsedLink[], number]>(
      `DELETE FROM portal_links l USING tenants t
       WHERE l.uid = $1 AND t.uid = l.tenant_uid AND t.status = 'active'
       RETURNING l.read_only AS "readOnly", l.branding,
         json_build_object('uid', t.uid, 'id', t.id, 'name', t.name) AS tenant`,
      [uid],
    );
    return link;
  }
}
