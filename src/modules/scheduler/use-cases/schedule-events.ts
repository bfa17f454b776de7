import { Inject, Injectable, Optional } from '@nestjs/common';

import { DeadlinePassed } from '#kafka/transport/transport.errors.js';
import { requirePublishing } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { DiskGuard } from '#kits/publishing/disk-guard.js';
import { acceptEvent, requireBatchSize } from '#kits/publishing/domain/accept-event.js';
import { IdempotencyKeyReused, type Idempotency } from '#kits/publishing/idempotency-key.js';
import { TopicCreator } from '#kits/publishing/topic-creator.js';
import { TopicRules } from '#kits/publishing/topic-rules.js';
import { GroupCommit } from '#lib/async/group-commit.js';
import { translateDatabaseError } from '#lib/database/database.errors.js';
import { MillraceError } from '#lib/errors/millrace-error.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { plainEvent, type CloudEvent } from '#model/events/cloud-event.js';
import { keyedIfUnique } from '#model/events/event-key.js';
import { EventError } from '#model/events/event.errors.js';
import { requireUnreserved } from '#model/events/reserved-sources.js';
import { cappedFor } from '#model/events/retry-options.js';
import { TenantDeleted } from '#model/events/tenant.errors.js';
import {
  asPublished,
  dueListOf,
  eventIdOf,
  isReplacing,
  requireUsableNames,
} from '../domain/scheduled-event.js';
import { TenantFull } from '../domain/scheduler.errors.js';
import { timingOf, type RequestedTime } from '../domain/timing.js';
import type { NewScheduledEvent } from '../persistence/insert-events.js';
import { DispatchEvents, LOOK_EVERY_MS } from './dispatch-events.js';
import {
  isAccepted,
  StoreScheduledEvents,
  type Answers,
  type Entry,
  type Outcome,
} from './store-scheduled-events.js';

/** Events to publish later. */
export interface Scheduling {
  readonly topic: string;
  readonly events: readonly CloudEvent[];
  /** Whether errors contain the event's index. */
  readonly batch: boolean;
  readonly principal: Principal;
  /** The time of the events that have none in `times`. */
  readonly time: RequestedTime;
  /** The events' own times, by index. */
  readonly times?: readonly (RequestedTime | undefined)[];
  /** The ids of the events that came without one. */
  readonly generatedIds?: ReadonlySet<string>;
  /** The key of the whole request. It excludes `keys` and `partial`. */
  readonly idempotency?: Idempotency | undefined;
  /** The events' own idempotency keys, by index. */
  readonly keys?: readonly (Idempotency | undefined)[];
  /** Whether events fail alone. By default, the first error refuses them all. */
  readonly partial?: boolean;
  /** Unix milliseconds, after which the request stores nothing. */
  readonly deadline?: number;
}

/** A request whose events the topic has checked. */
interface Checked {
  readonly request: Scheduling;
  readonly entries: readonly (Entry | EventError)[];
}

/** A larger request gains nothing from a group. */
const MAX_GROUPED_EVENTS = 100;

/**
 * Weighs a request for `GroupCommit`, which closes a group at a weight of 1,000. A group thus has
 * about 500 events or 256 KiB of data.
 */
const weightOf = ({ events }: Scheduling): number =>
  events.reduce((sum, { data }) => sum + 2 + (data?.length ?? 0) / 256, 0);

const isEntry = (entry: Entry | EventError): entry is Entry => !(entry instanceof Error);

/** An idempotency key belongs to the topic, and to the tenant of its first event. */
function entryOf(events: readonly NewScheduledEvent[], given: Idempotency | undefined): Entry {
  if (given === undefined) return { events, idempotency: undefined };
  const { topicUid, event } = events[0]!;
  const key = `${dueListOf(topicUid, event.tenant ?? null)} ${given.key}`;
  return { events, idempotency: { ...given, key } };
}

const outcomesOf = ({ entries }: Checked, answers: Answers): Outcome[] =>
  entries.flatMap((entry) => (isEntry(entry) ? answers.get(entry)! : entry));

/** @throws the reason why nothing of this request may be committed, if there is one */
function approve(checked: Checked, answers: Answers, isAlone: boolean): void {
  const { partial, batch, deadline = Infinity } = checked.request;
  const outcomes = outcomesOf(checked, answers);
  outcomes.forEach((outcome, index) => {
    if (isAccepted(outcome)) return;
    // The request may fit into its tenant's limit without the rest of its group.
    if (outcome instanceof TenantFull && !isAlone) throw outcome;
    if (partial) return;
    if (outcome instanceof IdempotencyKeyReused && outcomes.length > 1)
      throw new IdempotencyKeyReused(index);
    throw batch && outcome instanceof EventError ? outcome.inBatch(index) : outcome;
  });
  // A late command counts as finished, so a cancellation no longer waits for its events.
  if (Date.now() >= deadline && outcomes.some((each) => isAccepted(each) && !each.duplicate))
    throw new DeadlinePassed('The events were not stored in time.');
}

/** Checks events as publishing would, from the state tables alone, and stores them for later. */
@Injectable()
export class ScheduleEvents {
  /** The groups of requests that are being stored, by topic and API key. */
  private readonly groups = new Map<string, GroupCommit<Checked, Answers | undefined>>();

  constructor(
    private readonly storing: StoreScheduledEvents,
    private readonly rules: TopicRules,
    private readonly disk: DiskGuard,
    private readonly dispatcher: DispatchEvents,
    @Inject(CLOCK) private readonly clock: Clock,
    @Optional() private readonly topicCreator?: TopicCreator,
  ) {}

  /**
   * Resolves when Postgres has the events. A repeat adds nothing.
   * @returns the outcome of each event; only with `partial` can it be an error
   * @throws EventError, TenantFull, IdempotencyKeyReused, unless the request is `partial`
   * @throws TimeInvalid, TopicForbidden, TopicNotFound, BatchTooLarge, DeadlinePassed, LogDiskFull,
   * DatabaseUnavailable, TransportUnavailable
   */
  async execute(request: Scheduling): Promise<readonly Outcome[]> {
    const checked = { request, entries: await this.check(request) };
    await this.disk.requireSpace();
    const mayShare = request.deadline === undefined && request.events.length <= MAX_GROUPED_EVENTS;
    try {
      const shared = mayShare ? await this.storeInGroup(checked) : undefined;
      return outcomesOf(checked, shared ?? (await this.store([checked])));
    } catch (error) {
      // This process has now learned of the deletion, so the next check refuses only those events.
      if (request.partial && error instanceof TenantDeleted) return this.execute(request);
      throw error;
    }
  }

  private async check(request: Scheduling): Promise<Checked['entries']> {
    const { topic, events, principal, time, times = [], keys, idempotency } = request;
    const now = this.clock.now();
    const hasDefault = (time.publishAt ?? time.delaySeconds) !== undefined;
    const usual =
      hasDefault || (times.length === 0 && !request.partial) ? timingOf(time, now) : undefined;
    requirePublishing(principal, topic);
    requireBatchSize(events.length);
    await this.topicCreator?.ensure(topic);
    const state = await this.rules.topicFor(topic, events);
    const admission = this.rules.admission(state, principal.tenant);
    const entries = events.map((sent, index) => {
      try {
        const given = keyedIfUnique(cappedFor(principal.tenant, sent));
        const timing = times[index] || !usual ? timingOf(times[index] ?? {}, now) : usual;
        requireUsableNames(given);
        requireUnreserved(given);
        const { replace } = times[index] ?? time;
        const hasOwnId = !request.generatedIds?.has(given.id);
        const replaces = isReplacing(replace, given, hasOwnId);
        const key = keys?.[index];
        const eventId = hasOwnId ? eventIdOf(given.id, timing, key ?? idempotency) : undefined;
        acceptEvent(asPublished(given, eventId), admission);
        const event = { ...plainEvent(given), tenant: principal.tenant ?? given.tenant };
        const { keyId } = principal;
        return entryOf(
          [{ topic, topicUid: state.uid, event, eventId, replaces, timing, keyId }],
          key,
        );
      } catch (error) {
        if (!(error instanceof EventError)) throw error;
        if (request.partial) return error;
        throw request.batch ? error.inBatch(index) : error;
      }
    });
    if (idempotency === undefined) return entries;
    const all = entries.filter(isEntry).flatMap((entry) => entry.events);
    return [entryOf(all, idempotency)];
  }

  /**
   * Lets concurrent requests with the same topic and API key share one transaction. Separate
   * transactions would wait for each other, because each locks the due list: the scheduled events
   * of one topic and tenant.
   * @returns undefined if the group was refused; the caller then tries its request alone
   */
  private async storeInGroup(checked: Checked): Promise<Answers | undefined> {
    const { topic, principal } = checked.request;
    const name = `${topic} ${principal.keyUid} ${principal.tenant}`;
    const group = this.groups.get(name) ?? new GroupCommit(this.tryToStore.bind(this));
    this.groups.set(name, group);
    try {
      return await group.run(checked, weightOf(checked.request));
    } finally {
      if (group.isIdle) this.groups.delete(name);
    }
  }

  private async tryToStore(group: readonly Checked[]): Promise<Answers | undefined> {
    try {
      return await this.store(group);
    } catch (cause) {
      const error = translateDatabaseError(cause);
      if (error instanceof MillraceError && error.kind === 'unavailable') throw error;
      // Each request now runs alone, and the one at fault gets this error.
      return undefined;
    }
  }

  private async store(group: readonly Checked[]): Promise<Answers> {
    const startedAt = this.clock.monotonicMs();
    const all = group.flatMap(({ entries }) => entries.filter(isEntry));
    const { principal, deadline } = group[0]!.request;
    // A deadline is checked between the insert and the commit. Such a request joins no group.
    const alone = deadline === undefined ? await this.storing.tryAlone(all) : undefined;
    const answers =
      alone ??
      (await this.storing.execute(all, principal, (proposed) =>
        group.forEach((checked) => approve(checked, proposed, group.length === 1)),
      ));
    // The dispatcher's next regular look would be too late for an event that is due before it.
    const soonMs = LOOK_EVERY_MS + this.clock.monotonicMs() - startedAt;
    const isSoon = (each: Outcome) =>
      isAccepted(each) &&
      !each.duplicate &&
      each.publishAt.getTime() - each.createdAt.getTime() < soonMs;
    if ([...answers.values()].some((outcomes) => outcomes.some(isSoon))) this.dispatcher.wake();
    return answers;
  }
}
