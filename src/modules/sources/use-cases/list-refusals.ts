import { Injectable } from '@nestjs/common';

import { afterId, pageOf, type Page } from '#common/collections/paging.js';
import type { Principal } from '#shared/auth/principal.js';
import type { Refusal } from '../domain/source-activity.js';
import { ActivityStore } from '../persistence/activity.store.js';
import { GetSource } from './get-source.js';

/** Returns a page of the last refusals of a source, from all processes, newest first. */
@Injectable()
export class ListRefusals {
  constructor(
    private readonly getSource: GetSource,
    private readonly store: ActivityStore,
  ) {}

  /** @throws SourceNotFound, CursorInvalid */
  async execute(
    principal: Principal,
    id: string,
    { limit, cursor }: { readonly limit: number; readonly cursor?: string },
  ): Promise<Page<Refusal>> {
    const { uid } = await this.getSource.execute(principal, id);
    const rows = await this.store.refusalsOf(uid, afterId(cursor ?? null), limit + 1);
    return pageOf(rows, limit, (row) => [row.id]);
  }
}
