import { Inject, Injectable } from '@nestjs/common';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import type { BacklogFacts, TopicBounds } from '../domain/backlog.js';
import { DecodingStore } from '../persistence/decoding.store.js';
import { HealthStore, type StoredHealth } from '../persistence/health.store.js';
import { KindStore } from '../persistence/kind.store.js';

/** Subscriptions per call. Their backlogs with the longest messages still fit into one reply. */
export const PAGE_SIZE = 1_000;

/** What Postgres and Kafka know about the progress of a subscription. */
export interface BacklogReading {
  readonly state: SubscriptionState;
  readonly facts: BacklogFacts;
  readonly bounds: TopicBounds;
  readonly stored: StoredHealth | undefined;
}

/** Reads the progress of many subscriptions, with a fixed number of requests. */
@Injectable()
export class ReadBacklogs {
  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly store: KindStore,
    private readonly health: HealthStore,
    private readonly decoding: DecodingStore,
  ) {}

  /** @throws LogUnavailable, DatabaseUnavailable */
  async execute(page: readonly SubscriptionState[]): Promise<readonly BacklogReading[]> {
    const topics = [...new Set(page.map(({ topic }) => topic))];
    const uids = page.map(({ uid }) => uid);
    // The health comes first, so that an assessment of older facts cannot replace a newer one.
    const health = await this.health.find(uids);
    // The log comes before the positions, so that events which arrive meanwhile are no lag.
    const [starts, ends] = await Promise.all([
      this.log.admin.offsetsOfTopics(topics, 'earliest'),
      this.log.admin.offsetsOfTopics(topics, 'latest'),
    ]);
    const byUid = new Map((await this.store.backlogs(uids)).map((facts) => [facts.uid, facts]));
    const decoding = await this.decoding.facts(uids);
    return page.map((state) => ({
      state,
      facts: { uid: state.uid, ...byUid.get(state.uid), ...decoding.get(state.uid) },
      bounds: { starts: starts.get(state.topic), ends: ends.get(state.topic) },
      stored: health.get(state.uid),
    }));
  }
}
