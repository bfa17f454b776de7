import { Injectable } from '@nestjs/common';
import type { EntityManager } from 'typeorm';

import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import type { Principal } from '#kits/auth/principal.js';
import { TenantFence } from '#kits/auth/tenant-fence/tenant-fence.js';
import { IdempotencyKeyReused, type Idempotency } from '#kits/publishing/idempotency-key.js';
import { auditEntry, subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import type { MillraceError } from '#lib/errors/millrace-error.js';
import { MAX_DAILY_BYTES, tenantLimits, type ScheduledEvent } from '../domain/scheduled-event.js';
import { IdTaken, TenantFull } from '../domain/scheduler.errors.js';
import type { NewScheduledEvent } from '../persistence/insert-events.js';
import {
  ScheduledEventStore,
  type Addition,
  type FirstRequest,
} from '../persistence/scheduled-event.store.js';

/** A stored event. `duplicate` says that an earlier request had scheduled it already. */
export type Accepted = ScheduledEvent & {
  readonly duplicate?: true;
  /** The status of the event whose place it has taken. */
  readonly replaced?: ScheduledEvent['status'];
};

/** A stored event, or why it was refused. */
export type Outcome = Accepted | MillraceError;

/** One checked event, or all that share the header `Idempotency-Key`. */
export interface Entry {
  readonly events: readonly NewScheduledEvent[];
  /** Its key includes the topic and the tenant. */
  readonly idempotency: Idempotency | undefined;
}

/** The outcome of each event, by entry. */
export type Answers = ReadonlyMap<Entry, readonly Outcome[]>;

/** Ends a transaction without a commit. Without `answers`, the transaction runs again. */
class Rollback extends Error {
  constructor(readonly answers?: Answers) {
    super('The events were not stored.');
  }
}

/** Whether the event is stored. */
export const isAccepted = (outcome: Outcome): outcome is Accepted => !(outcome instanceof Error);

const asDuplicate = (outcome: Outcome): Outcome =>
  isAccepted(outcome) ? { ...outcome, duplicate: true } : outcome;

function outcomeOf({ outcome, scheduled, replaced }: Addition): Outcome {
  if (outcome === 'added')
    return replaced ? { ...scheduled, replaced: replaced.status } : scheduled;
  if (outcome === 'duplicate') return asDuplicate(scheduled);
  const { id, status, publishAt } = scheduled;
  return new IdTaken(
    `This id belongs to a scheduled event with other content or another time (${status}). Set \`replace\`, or use another id.`,
    { id, status, publishAt },
  );
}

/** Refuses the new events, and their repeats. Repeats of earlier requests keep their answers. */
function withoutNewEvents(answers: Answers, error: MillraceError): Answers {
  const accepted = [...answers.values()].flat().filter(isAccepted);
  const added = new Set(accepted.filter(({ duplicate }) => !duplicate).map(({ uid }) => uid));
  const refuse = (each: Outcome) => (isAccepted(each) && added.has(each.uid) ? error : each);
  return new Map([...answers].map(([entry, outcomes]) => [entry, outcomes.map(refuse)]));
}

/** Stores checked events in one transaction, whose statements do not grow in number with them. */
@Injectable()
export class StoreScheduledEvents {
  constructor(
    private readonly store: ScheduledEventStore,
    private readonly fence: TenantFence,
    @InjectUnitOfWork('scheduler') private readonly unitOfWork: UnitOfWork,
  ) {}

  /**
   * @param principal the caller, whose tenant's limits apply
   * @param approve sees the answers before the commit; if it throws, nothing is stored
   * @throws TenantDeleted, TransportUnavailable, DatabaseUnavailable
   */
  async execute(
    entries: readonly Entry[],
    principal: Principal,
    approve: (answers: Answers) => void,
  ): Promise<Answers> {
    const { tenant } = principal;
    try {
      return await this.unitOfWork.runWithoutWaiting(async (transaction) => {
        const { manager } = transaction;
        // This refuses a deleted tenant, and makes sure that a concurrent deletion finds the new rows.
        await this.fence.pass(
          manager,
          entries.flatMap(({ events }) => events.map(({ event }) => event.tenant)),
        );
        const { answers, remembered, additions } = await this.insert(manager, entries);
        const full = tenant === null ? undefined : await this.charge(manager, tenant, remembered);
        const final = full ? withoutNewEvents(answers, full) : answers;
        approve(final);
        if (full) throw new Rollback(final);
        for (const { replaced } of additions) {
          if (replaced?.status !== 'failed') continue;
          const subject = subjectOf('scheduled-event', replaced);
          recordAction(transaction, auditEntry(principal, 'scheduled-event.deleted', subject));
        }
        return final;
      });
    } catch (error) {
      if (!(error instanceof Rollback)) throw error;
      return error.answers ?? this.execute(entries, principal, approve);
    }
  }

  /**
   * Stores a single new event without a transaction. Nothing can refuse it after the insert, unless
   * it has an idempotency key, or a tenant with its fence and limits.
   * @returns undefined if nothing was stored, because the entries need `execute`
   */
  async tryAlone(entries: readonly Entry[]): Promise<Answers | undefined> {
    const [entry] = entries;
    if (entries.length !== 1 || entry?.events.length !== 1 || entry.idempotency) return undefined;
    const given = entry.events[0]!;
    if (given.event.tenant !== undefined) return undefined;
    const added = await this.store.addIfFree(given);
    return added && new Map([[entry, [added]]]);
  }

  /** Inserts the events. An entry with a known idempotency key gets the first answer instead. */
  private async insert(manager: EntityManager, entries: readonly Entry[]) {
    const keys = entries.flatMap(({ idempotency }) => idempotency?.key ?? []);
    const firsts: Map<string, { fingerprint: string; answer: readonly Outcome[] }> =
      await this.store.firstRequests(manager, keys);
    const used = new Set(firsts.keys());
    const fresh = entries.filter(
      ({ idempotency }) =>
        !idempotency || (!used.has(idempotency.key) && used.add(idempotency.key)),
    );
    const additions = await this.store.add(
      manager,
      fresh.flatMap(({ events }) => events),
    );
    const answers = new Map<Entry, readonly Outcome[]>();
    const toSave = new Map<string, FirstRequest>();
    const remembered: Accepted[] = [];
    let at = 0;
    for (const entry of fresh) {
      const answer = entry.events.map(() => outcomeOf(additions[at++]!));
      answers.set(entry, answer);
      const { key, fingerprint = '' } = entry.idempotency ?? {};
      if (key !== undefined) firsts.set(key, { fingerprint, answer });
      if (!answer.every(isAccepted)) continue;
      if (key !== undefined) toSave.set(key, { fingerprint, answer });
      if (key !== undefined || !answer[0]!.duplicate) remembered.push(...answer);
    }
    // A concurrent request has committed one of the keys. The next try finds its answer.
    if (!(await this.store.saveAnswers(manager, toSave))) throw new Rollback();
    for (const entry of entries.filter((each) => !answers.has(each))) {
      const { fingerprint, answer } = firsts.get(entry.idempotency!.key)!;
      const isRepeat = entry.idempotency!.fingerprint === fingerprint;
      answers.set(entry, isRepeat ? answer.map(asDuplicate) : [new IdempotencyKeyReused()]);
    }
    return { answers, remembered, additions };
  }

  /** Counts what a tenant's keys have added. @returns an error if that exceeds a limit */
  private async charge(
    manager: EntityManager,
    tenant: string,
    events: readonly Accepted[],
  ): Promise<TenantFull | undefined> {
    if (events.length === 0) return undefined;
    // Published events and saved answers stay for a day. The answer's size estimates their space.
    const answerBytes = Buffer.byteLength(JSON.stringify(events));
    if ((await this.store.countToday(manager, tenant, answerBytes)) > MAX_DAILY_BYTES)
      return new TenantFull(
        'This tenant has scheduled too many events today. Try again after 00:00 UTC.',
      );
    const usage = await this.store.usageOf(manager, tenant);
    if (usage.events <= tenantLimits.events && usage.bytes <= tenantLimits.bytes) return undefined;
    return new TenantFull(
      `A tenant may have ${tenantLimits.events} waiting and failed events, with ${tenantLimits.bytes} bytes in all. Delete some, or wait until they are published.`,
      { maxEvents: tenantLimits.events, maxBytes: tenantLimits.bytes },
    );
  }
}
