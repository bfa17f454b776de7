import type { DataSource, EntityManager } from 'typeorm';
import type { InTransaction } from '#lib/database/in-transaction.js';
import type { OperationStep } from '../domain/operation.js';

import type { OperationRequest } from '#kafka/contracts/delivery-requests.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { recording } from '#kits/telemetry/audit/record-action.js';
import { columnsOf } from '#lib/database/columns-of.js';
import type { OperationState } from '#model/deliveries/delivery-shapes.js';
import { OF_KNOWN_SUBSCRIPTION, withSubscriptionsKept } from './deleted-subscriptions.js';
import { OperationEntity } from './kit.entity.js';

/** An operation to start. The caller chooses its id. */
export interface NewOperation extends Pick<OperationEntity, 'id' | 'subscriptionUid' | 'type'> {
  /** Does not run for a repeated id. */
  readonly onStart?: InTransaction;
}

/** The operation that a request starts, together with its entry of the audit log. */
export const requestedOperation = (
  type: NewOperation['type'],
  { operationId: id, subscriptionUid, audit }: OperationRequest,
  unitOfWork: UnitOfWork,
): NewOperation => ({ id, subscriptionUid, type, onStart: audit && recording(unitOfWork, audit) });

/** Operations on subscriptions: resends, retries, seeks and purges. */
export class OperationStore {
  constructor(private readonly dataSource: DataSource) {}

  async find(id: string): Promise<OperationState | undefined> {
    return findOperation(this.dataSource.manager, id);
  }

  /** Deletes some operations that finished more than `days` ago. @returns how many */
  async deleteOld(days: number): Promise<number> {
    const [, count] = await this.dataSource.query<[unknown, number]>(
      `DELETE FROM operations WHERE id IN (
         SELECT id FROM operations WHERE finished_at < now() - make_interval(days => $1)
         LIMIT 10000 FOR UPDATE SKIP LOCKED)`,
      [days],
    );
    return count;
  }
}

/** An operation and its present progress. */
export async function findOperation(
  manager: EntityManager,
  id: string,
): Promise<OperationState | undefined> {
  const row = await manager.findOneBy(OperationEntity, { id });
  if (row === null) return undefined;
  const finishedAt = row.finishedAt?.toISOString() ?? null;
  const status = finishedAt === null ? 'running' : 'done';
  const type = row.type === 'retry-dead' ? 'retry' : row.type;
  return { ...row, type, status, createdAt: row.createdAt.toISOString(), finishedAt };
}

/**
 * Starts an operation in its own transaction, unless it exists.
 * @param work creates the operation's rows and returns its total; it finishes if nothing is left
 * @returns undefined if the subscription was deleted
 */
export async function runOnce(
  dataSource: DataSource,
  operation: NewOperation,
  work: (manager: EntityManager) => Promise<number>,
): Promise<OperationState | undefined> {
  return withSubscriptionsKept(dataSource, async (manager) => {
    if (!(await begin(manager, operation))) return findOperation(manager, operation.id);
    await setTotal(manager, operation.id, await work(manager));
    await operation.onStart?.(manager);
    return findOperation(manager, operation.id);
  });
}

/** Waits for another transaction with the same id. @returns whether this one starts it */
async function begin(manager: EntityManager, operation: NewOperation): Promise<boolean> {
  const rows = await manager.query<unknown[]>(
    `INSERT INTO operations (id, subscription_uid, type)
     SELECT w.* FROM (VALUES ($1, $2::uuid, $3)) AS w (id, subscription_uid, type)
     WHERE ${OF_KNOWN_SUBSCRIPTION}
     ON CONFLICT DO NOTHING RETURNING id`,
    [operation.id, operation.subscriptionUid, operation.type],
  );
  return rows.length > 0;
}

async function setTotal(manager: EntityManager, id: string, total: number): Promise<void> {
  await manager.query(
    `UPDATE operations SET total = $2,
       finished_at = CASE WHEN $2 = delivered THEN clock_timestamp() END
     WHERE id = $1`,
    [id, total],
  );
}

/**
 * Adds steps to their operations, and finishes the complete ones. All callers lock operations in
 * the same order.
 */
export async function stepOperations(
  manager: EntityManager,
  steps: readonly OperationStep[],
): Promise<void> {
  if (steps.length === 0) return;
  await manager.query(
    `WITH steps AS (
       SELECT id, sum(delivered)::int AS delivered, sum(failed)::int AS failed
       FROM unnest($1::text[], $2::int[], $3::int[]) AS given (id, delivered, failed) GROUP BY id
     ), locked AS (
       SELECT id FROM operations WHERE id = ANY ($1) ORDER BY id FOR NO KEY UPDATE
     )
     UPDATE operations o SET delivered = o.delivered + s.delivered, failed = o.failed + s.failed,
       finished_at = CASE
         WHEN o.delivered + s.delivered + o.failed + s.failed >= o.total
         THEN coalesce(o.finished_at, clock_timestamp()) END
     FROM steps s JOIN locked USING (id) WHERE o.id = s.id`,
    columnsOf(steps, 'operationId', 'delivered', 'failed'),
  );
}
