import { Injectable } from '@nestjs/common';
import { isUUID } from 'class-validator';

import type { AuditEntry } from '#kafka/contracts/audit.contracts.js';
import { seesTenant } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import {
  decodePageCursor,
  mapPage,
  readPage,
  type Page,
  type PageOrder,
} from '#lib/collections/paging.js';
import { CursorInvalid } from '#lib/http/request-errors.js';
import { parseTimestamp } from '#lib/time/timestamp.js';
import { AuditStore, type AuditFilter, type AuditPosition } from '../persistence/audit.store.js';

/** An entry as a key sees it. */
export interface VisibleEntry extends Omit<AuditEntry, 'actor'> {
  /** Null: a tenant sees that the operator has acted, but not with which key. */
  readonly actor: AuditEntry['actor'] | null;
}

const ORDER: PageOrder<AuditEntry, AuditPosition> = {
  keyOf: ({ at, id }) => [at, id],
  positionOf: (cursor) => {
    const [time, id] = decodePageCursor(cursor, 2).map(String) as [string, string];
    const at = parseTimestamp(time);
    if (at === undefined || !isUUID(id)) throw new CursorInvalid();
    return { at: new Date(at), id };
  },
};

/** Lists the entries of the audit log that a key may see, newest first. */
@Injectable()
export class ListAuditEntries {
  constructor(private readonly store: AuditStore) {}

  /** @throws CursorInvalid */
  async execute(
    viewer: Principal,
    filter: AuditFilter,
    limit: number,
    cursor: string | undefined,
  ): Promise<Page<VisibleEntry>> {
    const page = await readPage({ limit, cursor }, ORDER, (count, after) =>
      this.store.list(viewer, filter, count, after),
    );
    return mapPage(page, (entry) =>
      seesTenant(viewer, entry.actor.tenant) ? entry : { ...entry, actor: null },
    );
  }
}
