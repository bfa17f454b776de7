import { actionRecorded, type AuditEntry } from '#kafka/contracts/audit.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import type { InTransaction } from '#lib/database/in-transaction.js';

/** Publishes an entry of the audit log with a change: both are stored, or neither. */
export const recordAction = (transaction: UnitOfWorkTransaction, entry: AuditEntry): void =>
  transaction.publishEvent(actionRecorded, entry.subject.uid, entry);

/** Like `recordAction`, for a store that opens its own transaction. */
export const recording =
  (unitOfWork: UnitOfWork, entry: AuditEntry): InTransaction =>
  (manager) =>
    unitOfWork.join(manager, (transaction) => recordAction(transaction, entry));
