import { Injectable, Optional } from '@nestjs/common';

import { requireInTime } from '#kafka/transport/transport.errors.js';
import { holderOf } from '#kits/auth/holder.js';
import { requirePublishing, requireScope } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import {
  acceptAll,
  withoutTopicRules,
  type AcceptedEvent,
} from '#kits/publishing/domain/accept-event.js';
import { requireRoomForHeaders, type ClientCall } from '#kits/publishing/domain/client-call.js';
import { TooManyReservations } from '#kits/publishing/domain/ingest.errors.js';
import {
  storedEvents,
  type Position,
  type PublishOutcome,
  type StoredEvents,
} from '#kits/publishing/domain/stored-events.js';
import { TopicCreator } from '#kits/publishing/topic-creator.js';
import { TopicRules } from '#kits/publishing/topic-rules.js';
import { EventWriter } from '#kits/publishing/writing/event-writer.js';
import { PublishMetrics } from '#kits/publishing/writing/publish-metrics.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { EventError } from '#model/events/event.errors.js';
import type { TopicState } from '#model/topics/topic-state.js';
import type { Deduplication } from '../domain/deduplication.js';
import { CountSchemaFaults } from './count-schema-faults.js';
import { DropRepeatedCalls } from './drop-repeated-calls.js';
import { LimitReservations } from './limit-reservations.js';
import { LimitTenantRates } from './limit-tenant-rates.js';
import { StoreOnce, type OncePublication } from './store-once.js';

/** Events to publish. */
export interface Publication {
  readonly topic: string;
  readonly events: readonly CloudEvent[];
  /** Whether errors contain the event's index. */
  readonly batch: boolean;
  readonly principal: Principal;
  /** For each event, by index. The topic's `deduplicationSeconds` applies as well. */
  readonly deduplication?: readonly (Deduplication | undefined)[];
  /** For each event, by index. It counts only if nothing else deduplicates the event. */
  readonly calls?: readonly (ClientCall | undefined)[];
  /** When the sender of a Kafka command stops waiting, in Unix milliseconds. */
  readonly deadline?: number;
  /** For a sender that can wait some seconds for Kafka's quota: whether it is still there. */
  readonly senderWaits?: () => boolean;
}

/** The publisher, and what it has said to tell its repeats from new events. */
type Caller = Pick<Publication, 'principal' | 'deduplication' | 'calls' | 'senderWaits'> &
  Pick<OncePublication, 'partial'>;

const isDeduplicated = ({ deduplicationSeconds = 0 }: TopicState, caller: Caller): boolean =>
  deduplicationSeconds > 0 || caller.deduplication !== undefined;

/** A reservation finds the repeats of its event, so such an event keeps only the id of its call. */
const callsOf = (topic: TopicState, { calls = [], deduplication }: Caller) =>
  calls.map((call, index) =>
    topic.deduplicationSeconds || deduplication?.[index]
      ? { ...call, firstAttemptAgeSeconds: undefined }
      : call,
  );

/** Checks events and publishes them to Kafka if all are valid. */
@Injectable()
export class PublishEvents {
  constructor(
    private readonly writer: EventWriter,
    private readonly rules: TopicRules,
    private readonly metrics: PublishMetrics,
    private readonly faults: CountSchemaFaults,
    private readonly once: StoreOnce,
    private readonly repeats: DropRepeatedCalls,
    private readonly reservations: LimitReservations,
    private readonly rates: LimitTenantRates,
    @Optional() private readonly topicCreator?: TopicCreator,
  ) {}

  /**
   * Resolves when Kafka has acknowledged every event.
   * @throws TopicForbidden, TopicNotFound, DeadlinePassed
   * @throws TransportUnavailable if Kafka is not available to look up the topic or a schema
   * @throws BatchTooLarge, EventError, TenantRateExceeded, LogOverloaded if no event was stored
   * @throws IdempotencyKeyReused, RepeatUndecided, TooManyReservations, DatabaseUnavailable with
   *   deduplication
   * @throws ShareUsedUp if a repeat cannot be looked for now
   * @throws LogError if a single event was not stored; after LogUnavailable, it may have been
   * @throws PartlyStored if some events of a batch were not stored
   */
  async execute(publication: Publication): Promise<StoredEvents> {
    const { topic: name, events, batch, principal } = publication;
    const topic = await this.topicOf(publication);
    let countRejection: (() => void) | undefined;
    const rules = this.rules.admission(topic, principal.tenant);
    const admission = this.faults.watching(topic, rules, (count) => (countRejection = count));
    let accepted: readonly AcceptedEvent[];
    try {
      accepted = acceptAll(events, batch, admission);
      const full = this.reservations.refusalOf(principal.tenant);
      if (full !== undefined && isDeduplicated(topic, publication)) throw full;
    } catch (refusal) {
      // A refused request still succeeds if earlier requests have stored all of its events.
      const exemptsRepeats =
        refusal instanceof EventError || refusal instanceof TooManyReservations;
      if (exemptsRepeats && isDeduplicated(topic, publication)) {
        accepted = acceptAll(events, batch, withoutTopicRules(admission));
        const positions = await this.findRepeats(topic, accepted, publication);
        if (positions.every((position) => position !== undefined))
          return { topic: name, accepted, positions };
      }
      countRejection?.();
      throw refusal;
    }
    this.rates.admitAll(accepted, principal.tenant);
    return storedEvents(name, accepted, await this.storeAccepted(topic, accepted, publication));
  }

  /**
   * Finds the topic to publish to.
   * @throws TopicForbidden, TopicNotFound, DeadlinePassed, TransportUnavailable
   */
  async topicOf({
    topic: name,
    events,
    principal,
    deadline,
    calls,
  }: Publication): Promise<TopicState> {
    requirePublishing(principal, name);
    // Consumers trust such headers. One of them tells a Nest service where to send its reply.
    if (calls?.some((call) => call?.recordHeaders))
      requireScope(principal, principal.tenant === null ? 'manage' : 'admin');
    if (this.topicCreator) await this.topicCreator.ensure(name);
    const topic = await this.rules.topicFor(name, events);
    calls?.forEach((call, at) => requireRoomForHeaders(events[at]!, call, topic.maxEventBytes));
    requireInTime(deadline);
    return topic;
  }

  /**
   * Finds and counts the repeats among events that the topic refuses now. It may have stored them
   * before its rules changed, and a refusal would tell their publisher the opposite.
   * @returns for each repeat, the position of its original
   * @throws an error of `StoreOnce`
   */
  async findRepeats(
    topic: TopicState,
    accepted: readonly AcceptedEvent[],
    { principal, deduplication, partial }: Caller,
  ): Promise<readonly (Position | undefined)[]> {
    const holder = holderOf(principal);
    const positions = await this.once.findRepeats({
      topic,
      accepted,
      deduplication,
      partial,
      holder,
    });
    const duplicates = positions.filter((position) => position !== undefined).length;
    this.metrics.count(topic.name, { stored: 0, duplicates, failures: 0, bytes: 0 });
    return positions;
  }

  /**
   * Stores accepted events in order, and counts them.
   * @returns the outcome of each event
   * @throws LogOverloaded, or an error of `StoreOnce` or `DropRepeatedCalls`, if no event was stored
   */
  async storeAccepted(
    topic: TopicState,
    accepted: readonly AcceptedEvent[],
    publication: Caller,
  ): Promise<readonly PublishOutcome[]> {
    const { principal, deduplication: keys } = publication;
    const calls = callsOf(topic, publication);
    const request = { topic: topic.name, calls, holder: holderOf(principal) };
    const outcomes = await this.writer.write(topic, accepted, principal, (traced) =>
      this.repeats.execute({ ...request, accepted: traced }, (events, indexes) => {
        const deduplication = keys && indexes ? indexes.map((index) => keys[index]) : keys;
        return this.store(topic, events, { ...publication, deduplication });
      }),
    );
    this.faults.execute(topic, accepted, outcomes);
    return outcomes;
  }

  private store(
    topic: TopicState,
    accepted: readonly AcceptedEvent[],
    caller: Caller,
  ): Promise<readonly PublishOutcome[]> {
    const { principal, deduplication, partial, senderWaits } = caller;
    if (!isDeduplicated(topic, caller))
      return this.writer.send(principal, topic, accepted, { senderWaits });
    // These never wait for a quota: once a reservation has run out, a repeat would be stored too.
    const publication: OncePublication = {
      topic,
      accepted,
      deduplication,
      partial,
      holder: holderOf(principal),
      onReserved: (reservations) => this.reservations.count(principal.tenant, reservations),
    };
    return this.once.execute(publication, (events) => this.writer.send(principal, topic, events));
  }
}
