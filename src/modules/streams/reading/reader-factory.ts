import { Inject, Injectable } from '@nestjs/common';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import { DecodingReports } from '#kits/subscriptions/health/decoding-reports.js';
import { DeliveryMetrics } from '#kits/subscriptions/metrics/delivery-metrics.js';
import { Reporter } from '#kits/telemetry/attempt-log/reporter.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { GapStore } from '../persistence/gap.store.js';
import { LeaseProof } from './lease-proof.js';
import { Reader, type ReaderIdentity, type ReaderServices } from './reader.js';
import { STREAM_LIMITS, type StreamLimits } from './stream-limits.js';
import { TopicReader, type TopicReading } from './topic-reader.js';
import { TopicWatch } from './topic-watch.js';

/** Connects new readers to Kafka, to Postgres, to the schema registry and to the metrics. */
@Injectable()
export class ReaderFactory {
  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @Inject(STREAM_LIMITS) private readonly limits: StreamLimits,
    private readonly topics: TopicWatch,
    private readonly gaps: GapStore,
    private readonly leases: LeaseProof,
    private readonly reporter: Reporter,
    private readonly metrics: DeliveryMetrics,
    private readonly decoder: RecordDecoder,
    private readonly decoding: DecodingReports,
  ) {}

  /** @param own services that replace the usual ones, as for a watcher */
  ofSubscription(
    subscription: SubscriptionState,
    topicId: string,
    identity: ReaderIdentity,
    own: Partial<ReaderServices>,
  ): Reader {
    const { log, limits, topics, gaps, leases, reporter, decoder, decoding } = this;
    const counts = this.metrics.of(subscription.topic);
    const usual = { log, limits, topics, gaps, leases, reporter, counts, decoder, decoding };
    return new Reader({ ...usual, ...own }, subscription, identity, topicId);
  }

  /** A reader without a subscription. */
  ofTopic(reading: TopicReading): TopicReader {
    return new TopicReader(this.log, this.limits, this.decoder, reading);
  }
}
