import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';
import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { RecordSchemas } from '#kits/publishing/record-schemas.js';
import { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import { DecodingReports } from '#kits/subscriptions/health/decoding-reports.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import { AwaitedEvents } from '#kits/subscriptions/waits/awaited-events.js';
import { kafkaConfig } from '#lib/config/kafka.config.js';
import { Quotas } from '#lib/quota/quotas.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import {
  DELIVERY_LIMITS,
  DELIVERY_MODE,
  type DeliveryMode,
  type DeliveryModuleOptions,
} from './delivery-module.options.js';
import { PostgresCheckpointStore } from './persistence/checkpoint.store.js';
import { DelayedStore } from './persistence/delayed.store.js';
import { RateBucketStore } from './persistence/rate-buckets.js';
import { DeliveryEngine, type DeliveryLimits } from './runtime/delivery-engine.js';
import type { DeliveryLog } from './runtime/ports.js';

/** Connects a module's delivery engine to Kafka, to Postgres and to the schema registry. */
@Injectable()
export class EngineFactory {
  constructor(
    @Inject(DELIVERY_MODE) private readonly mode: DeliveryMode,
    @Inject(DELIVERY_LIMITS) private readonly limits: DeliveryLimits,
    @Inject(kafkaConfig.KEY) private readonly kafka: ConfigType<typeof kafkaConfig>,
    @Inject(EVENT_LOG) private readonly eventLog: EventLog,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly store: PostgresCheckpointStore,
    private readonly delayedRows: DelayedStore,
    private readonly buckets: RateBucketStore,
    private readonly subscriptions: SubscriptionDirectory,
    private readonly quotas: Quotas,
    private readonly decoder: RecordDecoder,
    private readonly decodingListener: DecodingReports,
    private readonly awaited: AwaitedEvents,
    private readonly schemas: RecordSchemas,
  ) {}

  /** Returns an engine that has not started yet. */
  create(module: DeliveryModuleOptions['module'], log: DeliveryLog): DeliveryEngine {
    const { eventLog, store, delayedRows, buckets, subscriptions } = this;
    const { decoder, decodingListener, clock, limits, awaited } = this;
    return new DeliveryEngine({
      groupId: `${this.kafka.prefix}${module}.delivery`,
      kind: this.mode,
      lookAhead: this.quotas.of('look_ahead_bytes'),
      eventLog,
      store,
      delayedRows,
      buckets,
      subscriptions,
      decoder,
      decodingListener,
      clock,
      log,
      limits,
      awaited,
      schemas: this.schemas,
    });
  }
}
