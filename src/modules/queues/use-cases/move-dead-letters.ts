import { Inject, Injectable, Logger, type OnApplicationBootstrap } from '@nestjs/common';
import type { Counter } from 'prom-client';

import { DeadLetterStore } from '#engine/persistence/dead-letter.store.js';
import type { ReadEvent } from '#engine/runtime/read-event.js';
import { ManageDeadLetters } from '#engine/use-cases/manage-dead-letters.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { IngestClient } from '#kits/publishing/ingest-client.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import type { PeriodicTask } from '#lib/async/periodic-task.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { throttledWarning } from '#lib/logging/throttled-warning.js';
import { MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { DeadLetterSummary } from '#model/deliveries/delivery-shapes.js';
import { deadLetterTopicProblem } from '#model/events/dead-letter.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
import { TransformFailed } from '#model/events/transform/transform.errors.js';
import { transformFailureOf } from '#model/events/transform/transform.js';
import { MAX_DEDUPLICATION_SECONDS, type TopicState } from '#model/topics/topic-state.js';
import {
  copiedTenantProblem,
  disclosureProblem,
  movedEvent,
  movedRecord,
  withEarlierMove,
  wouldLoop,
  type Moved,
  type Route,
} from '../domain/moved-event.js';
import { DeadLetterLoop, DeadLetterTopicInvalid } from '../domain/queues.errors.js';
import { PullDelivery } from '../leasing/runtime/pull-delivery.js';
import { QueueMover, type MoverPorts } from '../leasing/runtime/queue-mover.js';
import type { Queue } from './send-outcomes.js';

/** How often a mover checks, in memory, whether a retry is due. */
const CHECK_EVERY_MS = 1_000;
/** How long a queue without `resultSeconds` keeps the last error of a moved letter. */
const ERROR_SECONDS = 3_600;

interface Move extends Route {
  readonly mover: QueueMover;
  readonly task: PeriodicTask;
}

/** Runs a mover for each queue with a `deadLetterTopic`. It serves this process's partitions. */
@Injectable()
export class MoveDeadLetters implements OnApplicationBootstrap {
  private readonly logger = new Logger(MoveDeadLetters.name);
  private readonly moves = new Map<string, Move>();
  private byTopic: ReadonlyMap<string, readonly Route[]> | undefined;
  private readonly topics: StateIndex<TopicState>;
  private readonly outcomes: Counter<'outcome'>;

  constructor(
    private readonly directory: SubscriptionDirectory<'queue'>,
    private readonly delivery: PullDelivery,
    private readonly store: DeadLetterStore,
    private readonly ingest: IngestClient,
    private readonly letters: ManageDeadLetters,
    @Inject(CLOCK) private readonly clock: Clock,
    @InjectStateTable(topicsState) topics: StateTable<TopicState>,
    registry: MetricsRegistry,
    private readonly tasks: TaskRunner,
  ) {
    this.topics = topics.indexBy(({ name }) => name);
    this.outcomes = registry.counter(
      'millrace_dead_letter_moves_total',
      "Attempts to move a dead letter to its queue's dead-letter topic.",
      ['outcome'],
    );
    this.count(0, 0);
  }

  onApplicationBootstrap(): void {
    this.delivery.onDeadLetters = (uid) => {
      const move = this.moves.get(uid);
      move?.mover.notify();
      move?.task.wake();
    };
    this.directory.onChange((uid, queue) => this.follow(uid, queue));
    for (const queue of this.directory.values()) this.follow(queue.uid, queue);
  }

  private follow(uid: string, queue: Queue | undefined): void {
    const former = this.moves.get(uid);
    const target = queue?.settings.deadLetterTopic ?? undefined;
    if (former?.target === target) return;
    const formerEnded = former && this.tasks.remove(former.task);
    this.moves.delete(uid);
    this.byTopic = undefined;
    if (queue === undefined || target === undefined) return;
    const route = { topic: queue.topic, tenant: queue.tenant, target };
    const mover = new QueueMover(uid, this.portsOf(queue, route));
    const task = this.tasks.add({
      name: `Moving the dead letters of ${queue.id} to ${target}`,
      pauseMs: () => CHECK_EVERY_MS,
      run: async (stopped) => {
        // Otherwise both topics could get a letter.
        await formerEnded;
        if (this.delivery.find(uid)?.saves) await mover.run(stopped);
      },
      runsAtStart: true,
    });
    this.moves.set(uid, { ...route, mover, task });
  }

  private portsOf(queue: Queue, route: Route): MoverPorts {
    const { uid, id, tenant } = queue;
    const { target: topic } = route;
    const principal = { keyUid: uid, tenant, publishTopics: [topic] };
    const windowSeconds = MAX_DEDUPLICATION_SECONDS;
    const warn = throttledWarning(this.logger, this.clock);
    return {
      store: this.store,
      partitions: () => this.delivery.find(uid)?.assigned ?? [],
      save: async () => (await this.delivery.find(uid)?.save()) ?? false,
      eventOf: (read, letter) => this.moved(queue, route, read, letter),
      publish: (moved, key) =>
        this.ingest.publish({ topic, principal, ...moved, deduplication: { key, windowSeconds } }),
      errorSeconds: () => this.directory.find(uid)?.settings.resultSeconds ?? ERROR_SECONDS,
      count: (moved, failed) => this.count(moved, failed),
      warn: (reason) => warn(`Dead letters of ${id} cannot be moved to ${topic} yet: ${reason}`),
      monotonicMs: () => this.clock.monotonicMs(),
    };
  }

  /**
   * The event or the record as the queue's workers get it, with its origin.
   * @throws TopicNotFound, DeadLetterTopicInvalid, DeadLetterLoop, RegistryUnavailable,
   *   TransformFailed
   */
  private async moved(
    queue: Queue,
    route: Route,
    read: ReadEvent,
    { attempts, error }: DeadLetterSummary,
  ): Promise<Moved> {
    const { uid } = queue;
    const topic = this.topics.get(route.target);
    if (topic === undefined) throw new TopicNotFound(route.target);
    const problem =
      deadLetterTopicProblem(topic) ??
      disclosureProblem(read.event, route, this.topics.get(route.topic), topic);
    if (problem !== undefined) throw new DeadLetterTopicInvalid(problem);
    const stored = withEarlierMove(read.event, read.headers);
    if (wouldLoop(stored, route, (name) => this.routesFrom(name))) throw new DeadLetterLoop();
    // A mover outlives changes of the other settings.
    if ((this.directory.find(uid) ?? queue).settings.payload === 'record') {
      const event = movedEvent(stored, queue, attempts);
      return { event, record: movedRecord(read, event, error.message, topic) };
    }
    const doubt = copiedTenantProblem(read, this.topics.get(route.topic));
    if (doubt !== undefined) throw new DeadLetterTopicInvalid(doubt);
    const event = await this.letters.asDelivered(uid, read);
    // The move would delete the letter, which may be the only copy of the data.
    const failure = transformFailureOf(event);
    if (failure !== undefined) throw new TransformFailed(failure);
    return { event: movedEvent(withEarlierMove(event, read.headers), queue, attempts) };
  }

  /** The dead-letter routes of a topic's queues. */
  routesFrom(name: string): readonly Route[] {
    this.byTopic ??= Map.groupBy([...this.moves.values()], ({ topic }) => topic);
    return this.byTopic.get(name) ?? [];
  }

  private count(moved: number, failed: number): void {
    this.outcomes.inc({ outcome: 'moved' }, moved);
    this.outcomes.inc({ outcome: 'failed' }, failed);
  }
}
