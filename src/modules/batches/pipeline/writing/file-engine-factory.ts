import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { decodesFor } from '#kits/schema-registry/read-once.js';
import { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import { DecodingReports } from '#kits/subscriptions/health/decoding-reports.js';
import { DeliveryMetrics } from '#kits/subscriptions/metrics/delivery-metrics.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import { Reporter } from '#kits/telemetry/attempt-log/reporter.js';
import { kafkaConfig } from '#lib/config/kafka.config.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { DESTINATIONS, SPOOL, type Destinations, type Spool } from '../../domain/ports.js';
import { PostgresProgressStore } from '../../persistence/progress.store.js';
import { FileEngine } from './file-engine.js';
import type { WriterTimes } from './writer-ports.js';

const times: WriterTimes = {
  lingerMs: 50,
  saveMs: 5_000,
  backOffMs: 200,
  registryRetryMs: 2_000,
  handOverMs: 5_000,
};

/** Connects the file engine to Kafka, to Postgres, to the spool and to the destinations. */
@Injectable()
export class FileEngineFactory {
  constructor(
    @Inject(kafkaConfig.KEY) private readonly kafka: ConfigType<typeof kafkaConfig>,
    @Inject(EVENT_LOG) private readonly eventLog: EventLog,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(SPOOL) private readonly spool: Spool,
    @Inject(DESTINATIONS) private readonly destinations: Destinations,
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
    private readonly store: PostgresProgressStore,
    private readonly reporter: Reporter,
    private readonly metrics: DeliveryMetrics,
    private readonly decodingReports: DecodingReports,
    private readonly decoder: RecordDecoder,
    private readonly directory: SubscriptionDirectory<'batch'>,
  ) {}

  /** Returns an engine that has no subscriptions yet. */
  create(warn: (message: string) => void): FileEngine {
    const { eventLog, clock, spool, destinations, store, decoder, decodingReports } = this;
    return new FileEngine({
      groupId: `${this.kafka.prefix}batches.delivery`,
      eventLog,
      clock,
      spool,
      destinations,
      store,
      recorder: this.reporter.recorder,
      times,
      decoder,
      decodingReports,
      decodes: (subscription) => decodesFor(decoder, subscription),
      countsOf: (topic) => this.metrics.of(topic),
      retentionOf: (topicUid) => this.topics.get(topicUid),
      awaitChanges: () => this.directory.caughtUp(),
      warn,
    });
  }
}
