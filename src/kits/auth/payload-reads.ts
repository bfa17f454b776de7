import { Inject, Injectable } from '@nestjs/common';

import { recordReads, type AuditEntry } from '#kafka/contracts/audit.contracts.js';
import { sendItems } from '#kafka/transport/client/request-client.js';
import { TransportCore } from '#kafka/transport/transport-core.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { newUid } from '#lib/entities/ids.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { hasScope } from './permissions.js';
import type { Principal } from './principal.js';

const SUM_UP_MS = 600_000;
const SEND_EVERY_MS = 2_000;
const DRAIN_MS = 1_000;
/** A full sum ends early, so that made-up names cannot push real ones out. */
const MAX_RESOURCES = 20;
const MAX_NAME_LENGTH = 260;
/** In an outage of Kafka, the sums grow instead of this list. */
const MAX_UNSENT = 1_000;

/** One caller's requests since its last entry. */
interface Sum {
  readonly reader: Principal;
  /** Monotonic milliseconds. */
  readonly endsAt: number;
  readonly resources: Set<string>;
  count: number;
  since?: string;
  until?: string;
}

/**
 * Whether the audit log counts a caller's reads: those of a person, a session, or a key for
 * browsing. Workers and other programs read payloads all day.
 */
export const areReadsAudited = (caller: Principal): boolean =>
  (caller.person ?? caller.sessionExpiresAt) === undefined
    ? caller.scopes.has('browse') && !caller.scopes.has('admin')
    : hasScope(caller, 'browse') || hasScope(caller, 'consume') || hasScope(caller, 'manage');

/**
 * Sums up who reads payloads, for the audit log. A caller's first read gets an entry within seconds,
 * and later ones share one every ten minutes. So a crash loses a count, but hardly ever a reader.
 */
@Injectable()
export class PayloadReads {
  /** By the key's uid. */
  private readonly sums = new Map<string, Sum>();
  private readonly unsent: AuditEntry[] = [];
  private readonly task = this.tasks.add({
    name: 'Reporting reads of payloads',
    pauseMs: () => SEND_EVERY_MS,
    run: (stopped) => this.send(stopped.aborted),
    isNeeded: () => this.sums.size + this.unsent.length > 0,
    lastSaveMs: DRAIN_MS,
  });

  constructor(
    private readonly core: TransportCore,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly tasks: TaskRunner,
  ) {}

  /**
   * Counts one request. It never waits and never throws.
   * @param resource such as `topics/orders`
   */
  note(reader: Principal, resource: string): void {
    const sum = this.sums.get(reader.keyUid) ?? this.begin(reader, 0);
    sum.count += 1;
    sum.until = this.clock.now().toISOString();
    sum.since ??= sum.until;
    // The caller chooses the name, and Postgres cannot store every character.
    const name = resource.slice(0, MAX_NAME_LENGTH).replaceAll(/[^!-~]/g, '?');
    if (sum.resources.size < MAX_RESOURCES) sum.resources.add(name);
    if (sum.resources.size === MAX_RESOURCES) this.end(sum);
    this.task.start();
  }

  private begin(reader: Principal, lastsMs: number): Sum {
    const endsAt = this.clock.monotonicMs() + lastsMs;
    const sum = { reader, endsAt, resources: new Set<string>(), count: 0 };
    this.sums.set(reader.keyUid, sum);
    return sum;
  }

  private end({ reader, count, since, until, resources }: Sum): void {
    const { keyUid: uid, keyId: id, tenant, person } = reader;
    if (count === 0) return void this.sums.delete(uid);
    if (this.unsent.length >= MAX_UNSENT) return;
    const subject = { type: 'key', uid, id, topic: null, tenant } as const;
    const details = { count, resources: [...resources], since, until };
    const actor = { keyId: id, keyUid: uid, tenant, person };
    this.unsent.push({
      id: newUid(),
      at: until!,
      action: 'payloads.read',
      actor,
      subject,
      details,
    });
    this.begin(reader, SUM_UP_MS);
  }

  private async send(isLast: boolean): Promise<void> {
    const now = this.clock.monotonicMs();
    for (const sum of this.sums.values()) if (isLast || sum.endsAt <= now) this.end(sum);
    const entries = [...this.unsent];
    // An entry keeps its id, so a repeat is stored only once.
    await sendItems(this.core, recordReads, { entries }, 'entries');
    this.unsent.splice(0, entries.length);
  }
}
