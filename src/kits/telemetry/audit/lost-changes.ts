import { Logger } from '@nestjs/common';

import {
  FAILOVER_ACTOR,
  type AuditDetails,
  type AuditSubject,
} from '#kafka/contracts/audit.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import type { LostChange } from '#kafka/transport/state/table-source.js';
import { auditEntry } from './audit-entry.js';
import { recordAction } from './record-action.js';

const logger = new Logger('Database');

const WORDS: Readonly<Record<LostChange<unknown>['kind'], string>> = {
  created: 'has lost the creation',
  changed: 'has lost a change',
  deleted: 'has lost the deletion',
  missing: 'may have lost the deletion',
};

/** Names a change that a failover of Postgres has lost, in the audit log and in the process's log. */
export function recordLostChange(
  transaction: UnitOfWorkTransaction,
  { kind }: LostChange<unknown>,
  subject: AuditSubject,
  details: AuditDetails = {},
): void {
  logger.warn(`Postgres ${WORDS[kind]} of the ${subject.type} ${subject.id}.`);
  recordAction(
    transaction,
    auditEntry(FAILOVER_ACTOR, 'change.lost', subject, { ...details, change: kind }),
  );
}
