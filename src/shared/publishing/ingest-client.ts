import type { Provider } from '@nestjs/common';

import type { CloudEvent } from '#common/events/cloud-event.js';
import { partitionByOf } from '#common/events/codec/to-record.js';
import { partitionFor } from '#kafka/client/publish/batcher.js';
import { topicsState, type TopicState } from '#kafka/contracts/catalog.contracts.js';
import {
  checkEvents,
  storeEvents,
  type StoredEntry,
  type StoreEntry,
} from '#kafka/contracts/ingest.contracts.js';
import type { ModuleName } from '#kafka/contracts/module-names.js';
import type { RequestClient } from '#kafka/transport/client/request-client.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable, requestClientOf, stateTableOf } from '#kafka/transport/tokens.js';
import { RemoteError, type ErrorOnWire } from '#kafka/transport/transport.errors.js';
import { requirePublishing } from '#shared/auth/permissions.js';
import type { Principal } from '#shared/auth/principal.js';
import { attachedEventOf, attachmentOf } from './attached-events.js';
import { StoreQueue, type StoreCall } from './store-queue.js';

export { isFinal, isRateLimited } from './is-final.js';

/** In whose name a module publishes. The module itself checks the scope. */
export type Publisher = Pick<Principal, 'keyUid' | 'tenant' | 'publishTopics'>;

/** An event to publish once. */
export interface EventToPublish {
  readonly topic: string;
  /** If set, a later topic of the same name counts as missing. */
  readonly topicUid?: string | undefined;
  readonly principal: Publisher;
  readonly event: CloudEvent;
  /** The key is scoped by topic and tenant. The window is 60 s to seven days. */
  readonly deduplication: StoreEntry['deduplication'];
}

/** Events to check. */
export interface EventsToCheck {
  readonly topic: string;
  readonly principal: Publisher;
  readonly events: readonly CloudEvent[];
  /** Whether errors contain the event's index. */
  readonly batch: boolean;
}

/** The partitions of a larger topic share queues, so that its requests stay full. */
const MAX_QUEUES = 16;

/** The busy queues of a topic. Its partitions count as fixed meanwhile, so a key keeps its queue. */
interface TopicQueues {
  readonly partitions: number;
  readonly queues: Map<number, StoreQueue>;
}

/**
 * How a module publishes: through `ingest`, which checks each event and stores it once
 * (docs/design/publishing.md). Concurrent calls for one partition share a request, so a slow
 * partition holds up no other.
 */
export class IngestClient {
  private readonly topics: StateIndex<TopicState>;
  private readonly busy = new Map<string, TopicQueues>();

  constructor(
    private readonly requests: Pick<RequestClient, 'request'>,
    // The decorator makes the process read the table.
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
    const { topic, topicUid, principal, event, deduplication } = call;
    return new Promise((resolve, reject) => {
      requirePublishing(principal, topic);
      const entry = {
        topicUid,
        principal: { keyUid: principal.keyUid, tenant: principal.tenant },
        event: attachedEventOf(event),
        deduplication,
      };
      this.queueOf(topic, event).add({ entry, event, madeAt: performance.now(), resolve, reject });
    });
  }

  /**
   * Resolves if `publish` would accept all events now. It stores nothing.
   * @throws the errors of the publish route, and of a request
   */
  async check({ topic, principal, events, batch }: EventsToCheck): Promise<{ topicUid: string }> {
    requirePublishing(principal, topic);
    const { keyUid, tenant } = principal;
    return this.requests.request(
      checkEvents,
      { topic, principal: { keyUid, tenant }, events: events.map(attachedEventOf), batch },
      { attachment: attachmentOf(events) },
    );
  }

  private queueOf(topic: string, event: CloudEvent): StoreQueue {
    let ofTopic = this.busy.get(topic);
    if (ofTopic === undefined) {
      ofTopic = { partitions: this.topics.get(topic)?.partitions ?? 1, queues: new Map() };
      this.busy.set(topic, ofTopic);
    }
    const { partitions, queues } = ofTopic;
    const index = partitionFor(partitionByOf(event), partitions) % MAX_QUEUES;
    let queue = queues.get(index);
    if (queue === undefined) {
      const forget = () => {
        queues.delete(index);
        if (queues.size === 0) this.busy.delete(topic);
      };
      queue = new StoreQueue((calls) => this.send(topic, calls), forget);
      queues.set(index, queue);
    }
    return queue;
  }

  private async send(topic: string, calls: readonly StoreCall[]) {
    const { outcomes } = await this.requests.request(
      storeEvents,
      { topic, entries: calls.map(({ entry }) => entry) },
      { attachment: attachmentOf(calls.map(({ event }) => event)) },
    );
    if (outcomes.length !== calls.length) throw new Error('The reply does not fit its request.');
    return outcomes.map((outcome) =>
      'error' in outcome ? new RemoteError(outcome.error as ErrorOnWire) : outcome,
    );
  }
}

/** Provides the IngestClient of a module whose transport has `sendsRequests`. */
export const ingestClientFor = (module: ModuleName): Provider => ({
  provide: IngestClient,
  useFactory: (requests: RequestClient, topics: StateTable<TopicState>) =>
    new IngestClient(requests, topics),
  inject: [requestClientOf(module), stateTableOf(topicsState)],
});
