import { Inject, Injectable, Optional } from '@nestjs/common';

import { EVENT_LOG, type EventLog, type PublishOptions } from '#kafka/client/event-log.js';
import { LogOverloaded } from '#kafka/client/log.errors.js';
import { isCompacted } from '#kafka/client/read/topic-info.js';
import { holderOf } from '#kits/auth/holder.js';
import type { Principal } from '#kits/auth/principal.js';
import { EventTracer } from '#kits/telemetry/tracing/event-tracer.js';
import type { Quota } from '#lib/quota/quota.js';
import { Quotas } from '#lib/quota/quotas.js';
import type { TopicState } from '#model/topics/topic-state.js';
import type { AcceptedEvent } from '../domain/accept-event.js';
import { withCountedMark } from '../domain/counted-mark.js';
import {
  isNew,
  isRejectedWithoutKey,
  withMissingKeys,
  type PublishOutcome,
} from '../domain/stored-events.js';
import { CountTenantEvents } from './count-tenant-events.js';
import { PublishMetrics } from './publish-metrics.js';
import { PublishSpans, type Store } from './publish-spans.js';

const failuresIn = (outcomes: readonly PublishOutcome[]): number => {
  let failures = 0;
  for (const outcome of outcomes) if (outcome instanceof Error) failures += 1;
  return failures;
};

const bytesOf = (accepted: readonly AcceptedEvent[]): number =>
  accepted.reduce((sum, { bytes }) => sum + bytes, 0);

/** Writes accepted events to their topic, with their spans, metrics and tenants' counts. */
@Injectable()
export class EventWriter {
  private readonly buffer: Quota;

  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly metrics: PublishMetrics,
    private readonly tenants: CountTenantEvents,
    quotas: Quotas,
    @Optional() private readonly tracer?: EventTracer,
  ) {
    this.buffer = quotas.of('publish_bytes');
  }

  /**
   * Stores events in order, and counts them.
   * @param store replaces `send`, for a caller that drops repeats before it calls that
   * @returns the outcome of each event
   * @throws the errors of `store`, if no event was stored
   */
  async write(
    topic: TopicState,
    accepted: readonly AcceptedEvent[],
    principal: Principal,
    store: Store = (events) => this.send(principal, topic, events),
  ): Promise<readonly PublishOutcome[]> {
    const { name, uid } = topic;
    const outcomes = await (this.tracer === undefined
      ? store(accepted)
      : new PublishSpans(this.tracer, name, principal.tenant === null).around(accepted, store));
    const failures = failuresIn(outcomes);
    const stored = outcomes.every(isNew)
      ? accepted
      : accepted.filter((_, at) => isNew(outcomes[at]));
    const duplicates = accepted.length - stored.length - failures;
    this.metrics.count(name, {
      stored: stored.length,
      duplicates,
      failures,
      bytes: bytesOf(stored),
    });
    this.tenants.execute(uid, accepted, outcomes);
    // A compacted topic needs record keys. Kafka's error does not say so, so it is replaced.
    const lacksKeys =
      failures > 0 &&
      accepted.some((event, index) => isRejectedWithoutKey(event, outcomes[index])) &&
      (await isCompacted(this.log.admin, name));
    return lacksKeys ? withMissingKeys(accepted, outcomes) : outcomes;
  }

  /**
   * Sends the records for `write`. A partition that Kafka cannot write fills the buffer, so each
   * tenant gets only a share of it.
   * @throws LogOverloaded
   */
  send(
    principal: Principal,
    { name: topic, checkSchemas }: TopicState,
    accepted: readonly AcceptedEvent[],
    options?: PublishOptions,
  ): ReturnType<Store> {
    const records = accepted.map(({ record }) =>
      checkSchemas ? withCountedMark(topic, record) : record,
    );
    if (principal.tenant === null) return this.log.publisher.publish(topic, records, options);
    const release = this.buffer.take(holderOf(principal), bytesOf(accepted));
    if (release === undefined)
      throw new LogOverloaded('Too many of your events wait for Kafka. Try again later.');
    return this.log.publisher.publish(topic, records, options).finally(release);
  }
}
