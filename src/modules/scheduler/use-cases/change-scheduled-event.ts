import { Inject, Injectable } from '@nestjs/common';

import type { AuditAction } from '#kafka/contracts/audit.contracts.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable, InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { hasAnyScope, requireAnyScope } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { auditEntry, subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { requireIfMatch } from '#lib/entities/etag.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
import type { TopicState } from '#model/topics/topic-state.js';
import {
  requireChangeable,
  theOnly,
  type ScheduledEvent,
  type ScheduledEventName,
} from '../domain/scheduled-event.js';
import { newTimingOf, type RequestedTime } from '../domain/timing.js';
import { ScheduledEventStore } from '../persistence/scheduled-event.store.js';
import { DispatchEvents } from './dispatch-events.js';
import { permitted } from './find-scheduled-events.js';

/** A request to change an event. */
export interface Change {
  readonly principal: Principal;
  readonly name: ScheduledEventName;
  readonly ifMatch: string | undefined;
}

/** Moves or cancels an event. Either that wins against the dispatcher, or it fails with `TooLate`. */
@Injectable()
export class ChangeScheduledEvent {
  private readonly topics: StateIndex<TopicState>;

  constructor(
    private readonly store: ScheduledEventStore,
    private readonly dispatcher: DispatchEvents,
    @InjectUnitOfWork('scheduler') private readonly unitOfWork: UnitOfWork,
    @InjectStateTable(topicsState) topics: StateTable<TopicState>,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {
    this.topics = topics.indexBy(({ name }) => name);
  }

  /**
   * Gives an event another time. A failed event waits again.
   * @throws TimeInvalid, TopicNotFound, and the errors of `cancel`
   */
  async move(change: Change, time: RequestedTime): Promise<ScheduledEvent> {
    const name = permitted(change.principal, change.name);
    const timing = newTimingOf(time, this.clock.now());
    const topic = await this.topics.lookup(name.topic);
    if (topic === undefined) throw new TopicNotFound(name.topic);
    const moved = await this.unitOfWork.runWithoutWaiting(async (transaction) => {
      const event = await this.lock(transaction, { ...change, name }, 'scheduled-event.retried');
      // `operate` only retries, and chooses no time.
      if (event.status !== 'failed' || time.delaySeconds !== 0)
        requireAnyScope(change.principal, 'publish', 'manage');
      await this.store.move(transaction.manager, event, timing, topic.uid);
      return theOnly(await this.store.find(event, transaction.manager));
    });
    this.dispatcher.wake();
    return moved;
  }

  /**
   * Deletes an event that waits or has failed.
   * @throws TopicForbidden, TenantForbidden, ScheduledEventNotFound, IdAmbiguous
   * @throws TooLate, PreconditionFailed
   */
  async cancel(change: Change): Promise<void> {
    const name = permitted(change.principal, change.name);
    await this.unitOfWork.runWithoutWaiting(async (transaction) => {
      const event = await this.lock(transaction, { ...change, name }, 'scheduled-event.deleted');
      await this.store.remove(transaction.manager, event);
    });
  }

  /** Repairs and what staff does are audited. The rest is daily traffic, like publishing. */
  private async lock(
    transaction: UnitOfWorkTransaction,
    { principal, name, ifMatch }: Change,
    action: AuditAction,
  ): Promise<ScheduledEvent> {
    const event = theOnly(await this.store.lock(transaction.manager, name));
    requireChangeable(event);
    requireIfMatch(ifMatch, event);
    const isStaff = principal.person !== undefined || !hasAnyScope(principal, 'publish', 'manage');
    if (event.status === 'failed' || isStaff)
      recordAction(transaction, auditEntry(principal, action, subjectOf('scheduled-event', event)));
    return event;
  }
}
