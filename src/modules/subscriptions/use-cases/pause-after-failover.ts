import { FAILOVER_ACTOR } from '#kafka/contracts/audit.contracts.js';
import { subscriptionPaused } from '#kafka/contracts/subscriptions.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import type { LostChange } from '#kafka/transport/state/table-source.js';
import { auditEntry, subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { recordLostChange } from '#kits/telemetry/audit/lost-changes.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { systemClock } from '#lib/time/clock.js';
import {
  PAUSED_BY_FAILOVER,
  type SubscriptionState,
} from '#model/subscriptions/subscription-state.js';
import { lifecycleOf, pause } from '../domain/subscription.js';
import { SubscriptionStore } from '../persistence/subscription.store.js';

/**
 * Pauses a subscription whose change or deletion Postgres has lost: its former definition may send
 * events where they must no longer go. Kafka's record is not signed, so Millrace does not obey it.
 */
export async function pauseAfterFailover(
  tx: UnitOfWorkTransaction,
  change: LostChange<SubscriptionState>,
): Promise<void> {
  const subject = subjectOf('subscription', change.state);
  recordLostChange(tx, change, subject);
  if (change.kind === 'created') return;
  const store = new SubscriptionStore(tx.manager.dataSource);
  const present = await store.lockByUid(tx.manager, subject.uid);
  if (present?.status !== 'active') return;
  const at = systemClock.now();
  const paused = pause(present, at, PAUSED_BY_FAILOVER);
  await store.update(tx.manager, paused);
  tx.publishEvent(subscriptionPaused, paused.uid, lifecycleOf(paused, at));
  recordAction(tx, auditEntry(FAILOVER_ACTOR, 'subscription.paused', subject));
}
