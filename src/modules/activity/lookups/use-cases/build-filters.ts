import { performance } from 'node:perf_hooks';
import { isDeepStrictEqual } from 'node:util';
import { Inject, Injectable } from '@nestjs/common';
import { LRUCache } from 'lru-cache';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { offsetsIn, type OffsetRange } from '#kafka/client/offset-ranges.js';
import { MIN_FILTERED_OFFSETS } from '#kafka/contracts/activity.contracts.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { sleep } from '#lib/async/wait.js';
import { FailoverWatch } from '#lib/database/failover/failover-watch.js';
import { messageOf } from '#lib/errors/message-of.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { VisibleSubscriptions } from '../../reading/visible-subscriptions.js';
import { BlockStore, type SearchedTopic } from '../persistence/block.store.js';
import { BlockFilters } from '../reading/block-filters.js';
import { FilterPartition } from './filter-partition.js';

const EVERY_MS = 10_000;
const IDLE_EVERY_MS = 60_000;
/** Then the next topic has its turn. */
const TURN_MS = 5_000;
const KEPT_DAYS = 30;
/** Four blocks take about 50 ms. So the builder uses half of an idle thread, and under 2 % of a busy one. */
const BLOCKS_PER_PAUSE = 4;
const PAUSE_MS = 50;
const BUSY_PAUSE_MS = 4_000;
const BUSY_UTILIZATION = 0.3;

type Topic = SearchedTopic & { readonly state: TopicState };

const isSmall = ({ state }: Topic, bounds: readonly OffsetRange[]): boolean =>
  bounds.length === state.partitions && offsetsIn(bounds) < MIN_FILTERED_OFFSETS;

/** Builds the block filters of searched topics and of queues' topics, and deletes needless ones. */
@Injectable()
export class BuildFilters {
  private pauseMs = EVERY_MS;
  private savedBlocks = 0;
  /** The filter sets that were marked as searched for a queue within the last day. */
  private readonly ofQueues = new LRUCache<string, true>({ max: 10_000, ttl: 86_400_000 });
  /** The bounds of each topic's finished partitions. One that keeps them costs no query. */
  private readonly finished = new Map<string, { setup: string; done: Map<number, OffsetRange> }>();
  private readonly task = this.tasks.add({
    name: 'Building block filters',
    run: (stopped) => this.execute(stopped),
    pauseMs: () => this.pauseMs,
  });

  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @InjectStateTable(topicsState) private readonly table: StateTable<TopicState>,
    private readonly store: BlockStore,
    private readonly filters: BlockFilters,
    private readonly partition: FilterPartition,
    private readonly subscriptions: VisibleSubscriptions,
    private readonly tasks: TaskRunner,
    failovers: FailoverWatch,
  ) {
    failovers.onFailover('activity', () => this.finished.clear());
    filters.onUnfiltered = () => this.task.wakeSoon();
  }

  /** Gives each topic one turn. @throws AggregateError with the failures of single topics */
  async execute(stopped: AbortSignal): Promise<void> {
    this.pauseMs = EVERY_MS;
    await this.markTopicsOfQueues();
    const topics = await this.searchedTopics();
    if (topics.length === 0) return void (this.pauseMs = IDLE_EVERY_MS);
    const boundsOf = await this.readBounds(topics);
    const failures: string[] = [];
    for (const topic of topics) {
      if (stopped.aborted) return;
      await this.takeTurn(topic, boundsOf(topic), stopped).catch((error: unknown) =>
        failures.push(`${topic.state.name}: ${messageOf(error)}`),
      );
    }
    if (failures.length > 0) throw new AggregateError(failures, failures.join(' '));
  }

  /** Users find jobs by id, so a queue's large topic counts as searched before anybody asks. */
  private async markTopicsOfQueues(): Promise<void> {
    const topics = new Set(
      this.subscriptions
        .allGroups()
        .flatMap(({ first }) => (first.kind === 'queue' && this.table.get(first.topicUid)) || []),
    );
    const unmarked = [...topics].filter((state) => !this.ofQueues.has(this.setOf(state)));
    if (unmarked.length === 0) return;
    const ends = await this.log.admin.offsetsOfTopics(
      unmarked.map(({ name }) => name),
      'latest',
    );
    for (const state of unmarked) {
      const offsets = [...(ends.get(state.name)?.offsets.values() ?? [])];
      if (offsets.reduce((sum, end) => sum + end, 0) < MIN_FILTERED_OFFSETS) continue;
      this.filters.searched.add(this.setOf(state));
      this.ofQueues.set(this.setOf(state), true);
    }
  }

  private setOf({ kafkaTopicId: id, name }: TopicState): string {
    return this.filters.setOf({ id, name });
  }

  /** Stores the new searches, and forgets topics that are deleted or no longer searched. */
  private async searchedTopics(): Promise<Topic[]> {
    const marked = [...this.filters.searched];
    if (marked.length > 0) await this.store.markSearched(marked);
    for (const id of marked) this.filters.searched.delete(id);
    const rows = await this.store.searched();
    // Otherwise a new topic would look deleted.
    if (rows.length === 0 || !(await this.table.caughtUp())) return [];
    const states = new Map([...this.table.values()].map((state) => [this.setOf(state), state]));
    const kept = new Map<string, Topic>();
    for (const row of rows) {
      const state = states.get(row.topicId);
      if (state && row.daysSinceSearch < KEPT_DAYS) kept.set(row.topicId, { ...row, state });
      else await this.store.forget(row.topicId);
    }
    for (const id of this.finished.keys()) if (!kept.has(id)) this.finished.delete(id);
    return [...kept.values()];
  }

  private async readBounds(topics: readonly Topic[]) {
    const names = topics.map(({ state }) => state.name);
    const starts = await this.log.admin.offsetsOfTopics(names, 'earliest');
    const ends = await this.log.admin.offsetsOfTopics(names, 'latest');
    return ({ state: { name } }: Topic): OffsetRange[] =>
      [...(ends.get(name)?.offsets ?? [])].flatMap(([partition, to]) => {
        const from = starts.get(name)?.offsets.get(partition);
        return from === undefined ? [] : { partition, from, to };
      });
  }

  private async takeTurn(searched: Topic, earlier: readonly OffsetRange[], stopped: AbortSignal) {
    const { topicId, state, daysSinceReset } = searched;
    const decodes = state.decode === 'registry';
    const setup = isSmall(searched, earlier) ? 'small' : [decodes, daysSinceReset].join();
    const known = this.finished.get(topicId);
    const done = known?.setup === setup ? known.done : new Map<number, OffsetRange>();
    const isNew = (range: OffsetRange) => !isDeepStrictEqual(done.get(range.partition), range);
    if (known?.setup === setup && (setup === 'small' || !earlier.some(isNew))) return;
    if (!(await this.store.lease(topicId))) return;
    // Another builder may have gone beyond the earlier bounds, and its blocks would look cut off.
    const bounds = (await this.readBounds([searched]))(searched);
    const topic = await this.log.admin.describeTopic(state.name);
    if (topic === undefined || this.filters.setOf(topic) !== topicId) return;
    const needsNone = isSmall(searched, bounds);
    if (needsNone || decodes !== searched.decodes || (await this.hasErasedEvents(searched))) {
      done.clear();
      await this.store.reset(topicId, decodes);
    }
    this.finished.set(topicId, { setup, done });
    if (needsNone) return;
    const endsAt = performance.now() + TURN_MS;
    // Without a leader no block counts as valid, which is no reason to delete it.
    const led = bounds.filter(({ partition }) => (topic.partitions[partition]?.leader ?? -1) >= 0);
    for (const { partition, from } of bounds)
      if (from > (done.get(partition)?.from ?? 0))
        await this.store.delete(topicId, { partition, from: 0, to: from });
    // A turn may end early, so the same partitions must not always come first.
    led.push(...led.splice(0, Math.floor(Math.random() * led.length)));
    for (const range of led.filter(isNew)) {
      for await (const _ of this.partition.execute(topic, range)) {
        await this.giveWay(stopped);
        if (stopped.aborted || performance.now() > endsAt) return void (this.pauseMs = 0);
      }
      done.set(range.partition, range);
    }
  }

  /** Compaction erases events without moving the log's start, so such filters last only a day. */
  private async hasErasedEvents({ state, daysSinceReset }: Topic): Promise<boolean> {
    if (daysSinceReset < 1) return false;
    const configs = await this.log.admin.topicConfigs(state.name);
    return configs['cleanup.policy']?.includes('compact') ?? false;
  }

  /** The short pause shows whether the process has other work. */
  private async giveWay(stopped: AbortSignal): Promise<void> {
    this.savedBlocks += 1;
    if (this.savedBlocks % BLOCKS_PER_PAUSE !== 0) return;
    const before = performance.eventLoopUtilization();
    await sleep(PAUSE_MS, stopped);
    if (performance.eventLoopUtilization(before).utilization > BUSY_UTILIZATION)
      await sleep(BUSY_PAUSE_MS, stopped);
  }
}
