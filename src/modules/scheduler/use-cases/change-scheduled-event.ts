import { Inject, Injectable } from '@nestjs/common';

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
import { batched } from '#lib/async/group-commit.js';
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
import { ScheduledEventStore, type Move } from '../persistence/scheduled-event.store.js';
import { DispatchEvents } from './dispatch-events.js';
import { permitted } from './find-scheduled-events.js';

/** A request to change an event. */
export interface Change {
  readonly principal: Principal;
  readonly name: ScheduledEventName;
  readonly ifMatch: string | undefined;
}

/** A permitted change. Without `to`, it cancels the event. */
interface Wish extends Change {
  readonly to?: Omit<Move, 'event'> & { readonly isRetry: boolean };
}

/** Undefined: the change needs another transaction. */
type Outcome = { readonly event: ScheduledEvent } | { readonly error: unknown } | undefined;

/** Checks a change. Repairs and what staff does are audited. The rest is daily traffic, like publishing. */
function admit(
  transaction: UnitOfWorkTransaction,
  { principal, ifMatch, to }: Wish,
  found: readonly ScheduledEvent[],
): Outcome {
  try {
    const event = theOnly(found);
    requireChangeable(event);
    requireIfMatch(ifMatch, event);
    // `operate` only retries, and chooses no time.
    if (to && (event.status !== 'failed' || !to.isRetry))
      requireAnyScope(principal, 'publish', 'manage');
    const isStaff = principal.person !== undefined || !hasAnyScope(principal, 'publish', 'manage');
    const action = to ? 'scheduled-event.retried' : 'scheduled-event.deleted';
    if (event.status === 'failed' || isStaff)
      recordAction(transaction, auditEntry(principal, action, subjectOf('scheduled-event', event)));
    return { event };
  } catch (error) {
    return { error };
  }
}

/**
 * Moves or cancels an event. Either that wins against the dispatcher, or it fails with `TooLate`.
 * Concurrent changes of one due list share a transaction, because each needs the list's lock.
 */
@Injectable()
export class ChangeScheduledEvent {
  private readonly topics: StateIndex<TopicState>;
  private readonly together = batched((wishes: readonly Wish[]) => this.commit(wishes));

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
    const to = { timing, topicUid: topic.uid, isRetry: time.delaySeconds === 0 };
    const moved = await this.apply({ ...change, name, to });
    this.dispatcher.wake();
    return moved;
  }

  /**
   * Deletes an event that waits or has failed.
   * @throws TopicForbidden, TenantForbidden, ScheduledEventNotFound, IdAmbiguous
   * @throws TooLate, PreconditionFailed
   */
  async cancel(change: Change): Promise<void> {
    await this.apply({ ...change, name: permitted(change.principal, change.name) });
  }

  private async apply(wish: Wish): Promise<ScheduledEvent> {
    // Not by `dueListOf`: a caller's topic is unchecked, and with a slash it could name another's list.
    let outcome = await this.together(JSON.stringify([wish.name.topic, wish.name.tenant]), wish);
    while (outcome === undefined) [outcome] = await this.commit([wish]);
    if ('error' in outcome) throw outcome.error;
    return outcome.event;
  }

  /** Of several changes with one id, it makes only the first, because the others must see its result. */
  private commit(wishes: readonly Wish[]): Promise<Outcome[]> {
    const firsts = [...Map.groupBy(wishes, ({ name }) => name.id).values()].map((all) => all[0]!);
    return this.unitOfWork.runWithoutWaiting(async (transaction) => {
      const { manager } = transaction;
      const locked = await this.store.lock(
        manager,
        firsts.map(({ name }) => name),
      );
      const outcomes = new Map<Wish, Outcome>();
      const [cancelled, moves]: [ScheduledEvent[], Move[]] = [[], []];
      for (const [at, wish] of firsts.entries()) {
        const outcome = locked[at] && admit(transaction, wish, locked[at]);
        outcomes.set(wish, outcome);
        if (outcome === undefined || 'error' in outcome) continue;
        if (wish.to) moves.push({ ...wish.to, ...outcome });
        else cancelled.push(outcome.event);
      }
      await this.store.remove(manager, cancelled);
      const moved = Map.groupBy(await this.store.move(manager, moves), ({ id }) => id);
      for (const wish of firsts) {
        const [event] = moved.get(wish.name.id) ?? [];
        if (event) outcomes.set(wish, { event });
      }
      return wishes.map((wish) => outcomes.get(wish));
    });
  }
}
