import { Controller } from '@nestjs/common';
import { Ctx, Payload } from '@nestjs/microservices';

import { actionRecorded, recordReads, type AuditEntry } from '#kafka/contracts/audit.contracts.js';
import { HandlesEvent, HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { MessageContext } from '#kafka/transport/server/message-context.js';
import { AnnounceFailover } from '../../notifications/use-cases/announce-failover.js';
import { AuditStore } from '../persistence/audit.store.js';
import { ExpireAuditEntries } from '../use-cases/expire-audit-entries.js';
import { SaveReads } from '../use-cases/save-reads.js';

/** Stores the entries of the audit log that the modules publish. */
@Controller()
export class AuditHandlers {
  constructor(
    private readonly store: AuditStore,
    private readonly expiry: ExpireAuditEntries,
    private readonly announceFailover: AnnounceFailover,
    private readonly saveReads: SaveReads,
  ) {}

  @HandlesRequest(recordReads)
  async onReads(
    @Payload() { entries }: { readonly entries: readonly AuditEntry[] },
  ): Promise<object> {
    await this.saveReads.execute(entries);
    return {};
  }

  @HandlesEvent(actionRecorded, 'activity')
  onAction(@Payload() entry: AuditEntry, @Ctx() context: MessageContext): Promise<void> {
    this.expiry.noteEntry();
    if (entry.action === 'database.failed-over')
      return this.announceFailover.execute(
        entry,
        context.hasTransaction ? context.transaction : undefined,
      );
    // A repeated attempt runs alone, so that a bad entry cannot make dead letters of others.
    return context.hasTransaction
      ? this.store.add(context.manager, entry)
      : this.store.addWithOthers(entry);
  }
}
