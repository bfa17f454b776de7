import { Injectable, type Provider } from '@nestjs/common';

import { partitionFor } from '#kafka/client/publish/batcher.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StoredEntry } from '#kafka/contracts/ingest.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable, requestClientOf } from '#kafka/transport/tokens.js';
import { requirePublishing } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { TenantDirectory } from '#kits/auth/tenant-directory.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { partitionByOf } from '#model/events/codec/to-record.js';
import { toHeadersJson } from '#model/log/record-json.js';
import type { ModuleName } from '#model/module-names.js';
import type { StoreEntry } from '#model/publishing/published-event.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { attachedEventOf, checkingEventOf } from './attached-events.js';
import { CompiledSchemas } from './compiled-schemas.js';
import { DiskGuard } from './disk-guard.js';
import { acceptAll } from './domain/accept-event.js';
import { StoreQueue } from './store-queue.js';
import { StoreSender } from './store-sender.js';
import { TopicRules } from './topic-rules.js';
import { carrierOf, type VerbatimRecord } from './verbatim-records.js';
import { EventWriter } from './writing/event-writer.js';

export { isFinal, isRateLimited } from './is-final.js';

/** In whose name a module publishes. The module itself checks the scope. */
export type Publisher = Pick<Principal, 'keyUid' | 'tenant' | 'publishTopics'>;

/** An event to publish once. */
export interface EventToPublish {
  readonly topic: string;
  /** If set, a later topic of the same name counts as missing. */
  readonly topicUid?: string | undefined;
  readonly principal: Publisher;
  /** It may have reserved names. If a user has chosen its attributes, `check` it first. */
  readonly event: CloudEvent;
  /**
   * If set, the topic gets these bytes, and `event` is only checked. It must be the record's event,
   * and the principal must have no tenant, because nothing is added to the record.
   */
  readonly record?: VerbatimRecord | undefined;
  /** The key is scoped by topic and tenant. The window is 60 s to seven days. */
  readonly deduplication: StoreEntry['deduplication'];
  /** Set after `takeRate` has succeeded for this event. */
  readonly isRateTaken?: boolean;
  /**
   * Set if the event has a random id, and this is its first try. The module may then write it
   * without `ingest` and without its key. Sending it again after an error `LOG.…` may store it twice.
   */
  readonly isUnique?: boolean;
}

/** An event to check. */
export interface EventToCheck {
  readonly topic: string;
  readonly principal: Publisher;
  readonly event: CloudEvent;
  /** The only reserved source that the event may have. */
  readonly ownSource?: string;
}

/** The partitions of a larger topic share queues, so that its requests stay full. */
const MAX_QUEUES = 16;

/** The busy queues of a topic. Its partitions count as fixed meanwhile, so a key keeps its queue. */
interface TopicQueues {
  readonly partitions: number;
  readonly queues: Map<number, StoreQueue>;
}

/** @throws TopicForbidden */
function entryOf({ topic, topicUid, principal, event, deduplication }: EventToPublish): StoreEntry {
  requirePublishing(principal, topic);
  const { keyUid, tenant } = principal;
  return { topicUid, principal: { keyUid, tenant }, event: attachedEventOf(event), deduplication };
}

/**
 * How a module publishes: it checks each event, and `ingest` stores it once
 * (docs/design/publishing.md). Concurrent calls for one partition share a request, so a slow
 * partition holds up no other.
 */
@Injectable()
export class IngestClient {
  private readonly topics: StateIndex<TopicState>;
  private readonly busy = new Map<string, TopicQueues>();

  constructor(
    private readonly sender: StoreSender,
    private readonly rules: TopicRules,
    @InjectStateTable(topicsState) topics: StateTable<TopicState>,
  ) {
    this.topics = topics.indexBy(({ name }) => name);
  }

  /**
   * Resolves when Kafka has the event, or an earlier one with its deduplication key. Events with
   * one `partitionkey` are stored in the order of the calls. If one fails with an error that is not
   * final, those behind it fail too: repeat it before you send a later one. The caller limits how
   * many calls wait.
   * @throws the errors of the publish route, and of a request; see `isFinal`
   */
  publish(call: EventToPublish): Promise<StoredEntry> {
    const { topic, record, isRateTaken, isUnique } = call;
    return new Promise((resolve, reject) => {
      const event = record ? carrierOf(call.event, record) : call.event;
      const entry = record
        ? { ...entryOf({ ...call, event }), recordHeaders: toHeadersJson(record.headers) }
        : entryOf(call);
      const madeAt = performance.now();
      this.queueOf(topic, event).add({
        entry,
        event,
        isRateTaken,
        isUnique,
        madeAt,
        resolve,
        reject,
      });
    });
  }

  /**
   * Charges the tenants' rates for a batch to one topic, so that a rate admits or refuses it whole.
   * Publish its events with `isRateTaken` afterwards. Only a tenant with a limit costs a request.
   * @throws the errors of `publish`; nothing was stored
   */
  async takeRate(topic: string, batch: readonly EventToPublish[]): Promise<void> {
    const calls = batch.map((call) => ({ entry: entryOf(call), event: call.event }));
    await this.sender.takeRate(topic, calls);
  }

  /**
   * Resolves if the topic would accept the event now. It reads only the state tables.
   * @throws TopicForbidden, TopicNotFound, TransportUnavailable, EventError
   */
  async check({ topic, principal, event, ownSource }: EventToCheck): Promise<{ topicUid: string }> {
    requirePublishing(principal, topic);
    // A module may have built the event itself, so its attributes need a check too.
    const sent = [checkingEventOf()(attachedEventOf(event), event.data?.bytes)];
    const state = await this.rules.topicFor(topic, sent);
    acceptAll(sent, false, this.rules.admission(state, principal.tenant), ownSource);
    return { topicUid: state.uid };
  }

  private queueOf(topic: string, event: CloudEvent): StoreQueue {
    const ofTopic = this.busy.getOrInsertComputed(topic, () => ({
      partitions: this.topics.get(topic)?.partitions ?? 1,
      queues: new Map(),
    }));
    const { partitions, queues } = ofTopic;
    const index =
      partitions === 1 ? 0 : partitionFor(partitionByOf(event), partitions) % MAX_QUEUES;
    let queue = queues.get(index);
    if (queue === undefined) {
      const forget = () => {
        queues.delete(index);
        if (queues.size === 0) this.busy.delete(topic);
      };
      queue = new StoreQueue((calls) => this.sender.send(topic, calls), forget);
      queues.set(index, queue);
    }
    return queue;
  }
}

/**
 * Provides the IngestClient of a module whose transport has `sendsRequests`, with its parts. A module
 * that publishes with `isUnique` also imports `WritingModule`.
 */
export const ingestClientFor = (module: ModuleName): Provider[] => [
  CompiledSchemas,
  TopicRules,
  DiskGuard,
  {
    provide: StoreSender,
    useFactory: (...parts: ConstructorParameters<typeof StoreSender>) => new StoreSender(...parts),
    inject: [
      requestClientOf(module),
      TopicRules,
      TenantDirectory,
      DiskGuard,
      { token: EventWriter, optional: true },
    ],
  },
  IngestClient,
];
