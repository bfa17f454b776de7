import { Injectable, Logger, Module } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { HealthRegistry, type HealthState } from '#lib/health/health-registry.js';
import { compileTransform, type Transform } from '#model/events/transform/transform.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { TopicState } from '#model/topics/topic-state.js';

/** Events may lack a field, so a few without it prove nothing. */
const MIN_USES = 20;
const CHECK_EVERY_MS = 2_000;

/**
 * Warns the operator of transforms with a near miss, or with a path that never matches
 * (docs/design/topics.md#a-path-that-nearly-matches). It does not look at idle subscriptions.
 */
@Injectable()
export class TransformWatch {
  private readonly logger = new Logger('Transforms');
  /** The uids of the subscriptions to check next. */
  private readonly due = new Set<string>();
  /** The logged doubts, by the uid of a topic or a subscription. */
  private readonly doubts = new Map<string, readonly string[]>();
  private readonly loggedTenants = new Set<string>();

  constructor(
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
    @InjectStateTable(subscriptionsState)
    private readonly subscriptions: StateTable<SubscriptionState>,
    health: HealthRegistry,
    tasks: TaskRunner,
  ) {
    topics.onChange((uid, topic) => topic ?? this.doubts.delete(uid));
    subscriptions.onChange((uid) => this.doubts.has(uid) && this.used(uid));
    tasks.add({ name: 'Checking transforms', everyMs: CHECK_EVERY_MS, run: () => this.check() });
    health.register('transforms', async () => this.health());
  }

  /** Includes a subscription in the next check. */
  used(uid: string): void {
    this.due.add(uid);
  }

  private check(): void {
    for (const { uid, name, customerTransform } of this.topics.values())
      this.assess(uid, `The customerTransform of the topic "${name}"`, customerTransform);
    for (const uid of this.due) {
      const { id, transform, tenant } = this.subscriptions.get(uid) ?? {};
      this.assess(uid, `The transform of the subscription "${id}"`, transform, tenant);
    }
    this.due.clear();
  }

  private assess(
    uid: string,
    subject: string,
    transform?: Transform | null,
    tenant?: string | null,
  ): void {
    if (!transform) return void this.doubts.delete(uid);
    const { nearMisses, unmatched } = compileTransform(transform);
    const faults = nearMisses.map(({ message }) => message);
    const all = faults.concat(
      unmatched(MIN_USES).map(
        (text) => `"${text}" has matched nothing so far. Check its spelling.`,
      ),
    );
    // A tenant can write unmatched paths at will. They get one line, and no warning in `/readyz`.
    const doubts = tenant ? faults : all;
    const isFirst = tenant && all.length > faults.length && !this.loggedTenants.has(tenant);
    if (isFirst) this.loggedTenants.add(tenant);
    if (isFirst || doubts.some((each) => !this.doubts.get(uid)?.includes(each)))
      // A path must not forge a line of the log.
      this.logger.warn(`${subject} may not work: ${all.join(' ').replaceAll(/\p{Cc}/gu, ' ')}`);
    if (doubts.length > 0) this.doubts.set(uid, doubts);
    else this.doubts.delete(uid);
  }

  /** `/readyz` needs no key, so it names no hidden field. */
  private health(): HealthState {
    this.check();
    if (this.doubts.size === 0) return { ok: true };
    const detail = `Warning: A path is miswritten or has never matched in ${this.doubts.size} of the transforms. Search the log for "may not work".`;
    return { ok: true, detail };
  }
}

/** Provides the `TransformWatch`, which all delivery kinds of a process share. */
@Module({ providers: [TransformWatch], exports: [TransformWatch] })
export class TransformWatchModule {}
