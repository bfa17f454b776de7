import { Injectable } from '@nestjs/common';

import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { requireUnlimited } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { auditEntry } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { shortened } from '#lib/text/shortened.js';
import { GroupNotWatched, uidOfGroup } from '../domain/watched-group.js';
import { GroupStore } from '../persistence/group.store.js';

/** Silences a consumer group's alarms in all of its topics, or lets it raise them again. */
@Injectable()
export class MuteGroup {
  constructor(
    private readonly store: GroupStore,
    @InjectUnitOfWork('activity') private readonly unitOfWork: UnitOfWork,
  ) {}

  /** A repeat changes nothing. @throws KeyLimited, GroupNotWatched, DatabaseUnavailable */
  async execute(principal: Principal, id: string, isMuted: boolean): Promise<void> {
    requireUnlimited(principal);
    const uid = uidOfGroup(id);
    if (!(await this.store.knows(uid))) throw new GroupNotWatched(id);
    const name = shortened(id, 255);
    const subject = { type: 'group', uid, id: name, topic: null, tenant: null } as const;
    await this.unitOfWork.run(async (tx) => {
      if (await this.store.setMuted(tx.manager, uid, isMuted))
        recordAction(tx, auditEntry(principal, isMuted ? 'group.muted' : 'group.unmuted', subject));
    });
  }
}
