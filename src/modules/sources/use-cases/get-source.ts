import { Injectable } from '@nestjs/common';

import { seesTenant, seesTopic } from '#shared/auth/permissions.js';
import type { Principal } from '#shared/auth/principal.js';
import { SourceNotFound } from '../domain/source.errors.js';
import type { Source } from '../domain/source.js';
import { SourceStore } from '../persistence/source.store.js';

/** A source of another tenant or topic than the key's looks like a missing one. @throws SourceNotFound */
export function requireVisible(principal: Principal, source: Source | undefined): Source {
  const isVisible =
    source !== undefined &&
    seesTenant(principal, source.tenant) &&
    seesTopic(principal, source.topic);
  if (!isVisible) throw new SourceNotFound();
  return source;
}

/** Returns a source. */
@Injectable()
export class GetSource {
  constructor(private readonly store: SourceStore) {}

  /** @throws SourceNotFound */
  async execute(principal: Principal, id: string): Promise<Source> {
    return requireVisible(principal, await this.store.find(id));
  }
}
