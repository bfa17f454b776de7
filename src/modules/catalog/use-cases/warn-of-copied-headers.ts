import { Inject, Injectable, Logger } from '@nestjs/common';

import { keysState } from '#kafka/contracts/access.contracts.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { incidentReported } from '#kafka/contracts/incidents.contracts.js';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable, InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { HealthRegistry, type HealthState } from '#lib/health/health-registry.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { KeyState } from '#model/access/key-state.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { subscribedTopics } from '#model/subscriptions/subscription-topics.js';
import { describeCopiedHeaders } from '#model/topics/describe-copied-headers.js';
import type { CopiedHeaders, TopicState } from '#model/topics/topic-state.js';
import { topicStateOf } from '../domain/topic.js';
import { TopicStore } from '../persistence/topic.store.js';

type Access = Pick<TopicState, 'name' | 'portal' | 'openToTenants'>;

/** Warns that a topic's headers look copied: once in the log and by a notification, and in `/readyz`. */
@Injectable()
export class WarnOfCopiedHeaders {
  private readonly logger = new Logger('Catalog');
  /** The topics that have the warning, by uid. */
  private readonly warned = new Map<string, TopicState>();

  constructor(
    private readonly store: TopicStore,
    @InjectUnitOfWork('catalog') private readonly unitOfWork: UnitOfWork,
    @Inject(CLOCK) private readonly clock: Clock,
    @InjectStateTable(subscriptionsState)
    private readonly subscriptions: StateTable<SubscriptionState>,
    @InjectStateTable(keysState) private readonly keys: StateTable<KeyState>,
    @InjectStateTable(topicsState) topics: StateTable<TopicState>,
    health: HealthRegistry,
  ) {
    let removeCheck: (() => void) | undefined;
    topics.onChange((uid, topic) => {
      if (topic?.copiedHeaders) this.warned.set(uid, topic);
      else if (!this.warned.delete(uid)) return;
      removeCheck?.();
      if (this.warned.size > 0)
        removeCheck = health.register('copied-headers', async () => this.health());
    });
  }

  /** Does nothing if the topic has the warning already, or is not checked any more. */
  async execute(uid: string, sign: Omit<CopiedHeaders, 'foundAt'>): Promise<void> {
    const at = this.clock.now().toISOString();
    const incident = await this.unitOfWork.run(async (tx) => {
      const topic = await this.store.lock(tx.manager, uid);
      if (topic?.status !== 'active' || topic.cloudEventsHeaders !== 'check') return undefined;
      if (topic.copiedHeaders) return undefined;
      const copiedHeaders = { ...sign, foundAt: at };
      const stored = { ...topic, copiedHeaders, version: topic.version + 1 };
      await this.store.update(tx.manager, stored);
      tx.publishState(topicsState, uid, stored.version, topicStateOf(stored));
      const subject = { uid, id: topic.name, topic: topic.name, tenant: null };
      const found = { ...subject, at, readByTenants: this.tenantsReadAny([topic]) };
      tx.publishEvent(incidentReported, uid, { type: 'topic.headers-copied', ...found });
      return found;
    });
    if (incident === undefined) return;
    this.logger[incident.readByTenants ? 'error' : 'warn'](
      `${describeCopiedHeaders(incident)} The sign is ce_${sign.attribute} in partition ${sign.partition} at offset ${sign.offset}.`,
    );
  }

  private tenantsReadAny(topics: readonly Access[]): boolean {
    if (topics.some(({ portal, openToTenants }) => portal || openToTenants)) return true;
    const names = new Set(topics.map(({ name }) => name));
    const hasOne = (list: readonly string[] | null) => list?.some((name) => names.has(name));
    for (const each of this.subscriptions.values())
      if (each.tenant !== null && hasOne(subscribedTopics(each))) return true;
    for (const key of this.keys.values())
      if (key.tenant !== null && hasOne(key.topics)) return true;
    return false;
  }

  /** `/readyz` needs no key, so it names no topic. */
  private health(): HealthState {
    const danger = this.tenantsReadAny([...this.warned.values()])
      ? "Tenants may be getting each other's data. "
      : '';
    const detail = `Warning: ${danger}The records of ${this.warned.size} of the topics seem to have other events' headers. GET /v1/topics shows them in "copiedHeaders".`;
    return { ok: true, detail };
  }
}
