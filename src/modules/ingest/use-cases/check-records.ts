import { Inject, Injectable } from '@nestjs/common';

import { BoundedScan, peekUntil } from '#kafka/client/bounded-scan.js';
import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { RecordSchemas } from '#kits/publishing/record-schemas.js';
import { PublishMetrics } from '#kits/publishing/writing/publish-metrics.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { messageOf } from '#lib/errors/message-of.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { fromRecord } from '#model/events/codec/kafka-binding.js';
import { headerRulesOf } from '#model/topics/attribute-sources.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { FaultTally, groupOf } from '../domain/fault-tally.js';
import { SchemaFaultStore, type CheckedPartition } from '../persistence/schema-fault.store.js';

const PAUSE_MS = 2_000;
/** A round begins no further partition after this time, whatever the traffic. */
const ROUND_MS = 200;
/** Of a partition with more new records, only the newest ones are checked. */
const RECORDS_PER_TURN = 1_000;
const READ_WITHIN_MS = 2_000;

/**
 * Counts the schema faults of the records that Kafka's producers have written. It reads by itself,
 * so it holds up no consumer, and also sees a topic whose consumers all read Kafka.
 */
@Injectable()
export class CheckRecords {
  /** By partition: how far this process knows it to be checked, and its last turn. */
  private turns = new Map<string, { next: number; at: number }>();

  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @Inject(CLOCK) private readonly clock: Clock,
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
    private readonly schemas: RecordSchemas,
    private readonly store: SchemaFaultStore,
    private readonly metrics: PublishMetrics,
    tasks: TaskRunner,
  ) {
    const run = (stopped: AbortSignal) => this.execute(stopped);
    tasks.add({ name: 'Checking records against schemas', pauseMs: () => PAUSE_MS, run });
    tasks.add({
      name: 'Forgetting the checks of deleted topics',
      everyMs: 3_600_000,
      run: () => store.keepChecksOf([...topics.uids()]),
    });
  }

  /** Gives the partitions that have grown a turn. @throws LogUnavailable, AggregateError */
  async execute(stopped: AbortSignal): Promise<void> {
    const topics = [...this.topics.values()].filter(({ schemasSince }) => schemasSince?.check);
    if (topics.length === 0) return;
    const names = topics.map(({ name }) => name);
    const ends = await this.log.admin.offsetsOfTopics(names, 'latest');
    const all = topics.flatMap((topic) => {
      const { topicId = '', offsets = [] } = ends.get(topic.name) ?? {};
      return [...offsets].map(([partition, end]) => {
        const name: CheckedPartition = [topic.uid, topicId, partition];
        return { topic, name, end, turn: this.turns.get(name.join()) ?? { next: 0, at: 0 } };
      });
    });
    this.turns = new Map(all.map(({ name, turn }) => [name.join(), turn]));
    const due = all.filter(({ end, turn }) => end !== turn.next);
    const endsAt = this.clock.monotonicMs() + ROUND_MS;
    const failures: string[] = [];
    for (const { topic, name, end, turn } of due.sort((a, b) => a.turn.at - b.turn.at)) {
      turn.at = this.clock.monotonicMs();
      try {
        turn.next = await this.check(topic, name, end, stopped);
      } catch (error) {
        failures.push(`${topic.name}: ${messageOf(error)}`);
      }
      if (stopped.aborted || this.clock.monotonicMs() > endsAt) break;
    }
    if (failures.length > 0) throw new AggregateError(failures, failures.join(' '));
  }

  /** @returns the offset up to which the partition is checked */
  private async check(
    topic: TopicState,
    name: CheckedPartition,
    end: number,
    stopped: AbortSignal,
  ): Promise<number> {
    const [, id, partition] = name;
    const was = await this.store.nextOffset(name);
    const since = topic.schemasSince!.check!;
    const first = Math.max(was ?? 0, (since.kafkaTopicId === id && since.offsets[partition]) || 0);
    if (first >= end) return end;
    const start = (await this.log.admin.offsets(topic.name, 'earliest', [partition])).get(
      partition,
    );
    const from = Math.max(first, start ?? 0, end - RECORDS_PER_TURN);
    // A process with only this module has nobody else who tells the log.
    this.log.setHeaderMode(topic.name, ...headerRulesOf(this.topics.get(topic.uid) ?? topic));
    await using scan = new BoundedScan(
      this.log,
      { name: topic.name, id },
      { partition, from, to: end },
    );
    const timeUp = AbortSignal.any([stopped, AbortSignal.timeout(READ_WITHIN_MS)]);
    const tally = new FaultTally();
    for (let record; (record = await peekUntil(scan, timeUp)); scan.take()) {
      const fault = this.schemas.faultOf(topic, record);
      if (fault) tally.add(groupOf(topic.uid, fromRecord(record), fault, record, this.clock.now()));
    }
    const groups = tally.take();
    const next = Math.min(scan.position, end);
    const progress = { was, next, skipped: from > first || scan.gaps.length > 0 };
    if (!(await this.store.addChecked(name, progress, groups))) return first;
    for (const { reason, count } of groups)
      if (reason !== 'rejected') this.metrics.countFault(reason, count);
    return next;
  }
}
