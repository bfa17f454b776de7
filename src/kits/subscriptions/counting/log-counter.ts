import { setImmediate as turn } from 'node:timers/promises';

import { BoundedScan, peekUntil } from '#kafka/client/bounded-scan.js';
import type { EventLog } from '#kafka/client/event-log.js';
import { decodesFor } from '#kits/schema-registry/read-once.js';
import type { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { fromRecord } from '#model/events/codec/kafka-binding.js';
import type { LogRecord } from '#model/log/log-record.js';
import { SubscriptionMatcher } from '../domain/subscription-matcher.js';
import type { Tally } from '../domain/tally.js';
import type { UndeliveredCount } from '../domain/undelivered.js';

const SLICE_RECORDS = 500;
const READ_WITHIN_MS = 1_000;
/** Reading a small record costs 1. So do this many bytes, or this many tests of a filter. */
const PER_UNIT = { bytes: 2_048, filters: 4 };
/** After testing this many events, the counter lets other work run. */
const TURN_EVENTS = 50;

/** Limits the work of a `LogCounter`. */
export interface CountBudget {
  /** @param units one stands for reading a small record */
  spend(units: number): void;
  isUsedUp(): boolean;
}

/** One subscription in one partition. */
interface Task {
  readonly count: UndeliveredCount;
  readonly matcher: SubscriptionMatcher;
  readonly partition: number;
  readonly tally: Tally;
  hasFailed?: true;
}

interface Entry {
  readonly record: LogRecord;
  readonly event: CloudEvent;
}

const partitionOf = ({ count, partition }: Task): string => `${count.state.topic}/${partition}`;

/** Reads the offsets that counts lack. All subscriptions of a partition share each slice. */
export class LogCounter {
  /** The counts that it has added to. */
  readonly advanced = new Set<UndeliveredCount>();
  /** What Kafka and the schema registry have thrown. The affected counts stay incomplete. */
  readonly failures: unknown[] = [];

  constructor(
    private readonly log: EventLog,
    private readonly decoder: Pick<RecordDecoder, 'decodes' | 'resolve' | 'eventOf'>,
    private readonly budget: CountBudget,
  ) {}

  /** Completes counts within the budget. Short ranges come first, so a long one delays none. */
  async complete(counts: readonly UndeliveredCount[]): Promise<void> {
    const tasks = counts
      .filter((count) => !(count.facts.registryWaitSince && this.decodes(count)))
      .flatMap((count): Task[] => {
        const matcher = new SubscriptionMatcher(count.state);
        return Array.from(count.tallies, ([partition, tally]) => ({
          count,
          matcher,
          partition,
          tally,
        }));
      })
      .filter(({ tally }) => tally.missing > 0)
      .sort((a, b) => a.tally.missing - b.tally.missing);
    const byPartition = Map.groupBy(tasks, partitionOf);
    for (const task of tasks) {
      const sharing = byPartition.get(partitionOf(task))!;
      while (this.goesOn(task))
        await this.scan(task, sharing).catch((error: unknown) => this.fail(sharing, error));
    }
  }

  private goesOn({ hasFailed, tally }: Task): boolean {
    return !hasFailed && tally.missing > 0 && !this.budget.isUsedUp();
  }

  private async scan(task: Task, sharing: readonly Task[]): Promise<void> {
    const { count, partition, tally } = task;
    const topic = { name: count.state.topic, id: count.bounds.ends!.topicId };
    await using scan = new BoundedScan(this.log, topic, { partition, ...tally.nextRange()! });
    do {
      const from = scan.position;
      const first = await peekUntil(scan, AbortSignal.timeout(READ_WITHIN_MS));
      if (first === undefined && !scan.finished) {
        // Kafka is slow, or the events have just expired.
        task.hasFailed = true;
        return;
      }
      const all = scan.buffered.slice(0, SLICE_RECORDS).map((record): Entry => {
        scan.take();
        this.budget.spend(1 + record.bytes / PER_UNIT.bytes);
        return { record, event: fromRecord(record) };
      });
      const byTenant = Map.groupBy(all, ({ event }) => event.tenant);
      for (const each of sharing) {
        if (each !== task && !this.goesOn(each)) continue;
        const { tenant } = each.count.state;
        const own = tenant === null ? all : (byTenant.get(tenant) ?? []);
        await this.add(each, own, from, scan.position).catch((error: unknown) =>
          this.fail([each], error),
        );
      }
      await turn();
    } while (!scan.finished && this.goesOn(task));
  }

  /** @param own the events of the subscription's tenant from `start` on and before `end` */
  private async add(task: Task, own: readonly Entry[], start: number, end: number): Promise<void> {
    const range = task.tally.nextRange(start);
    if (range === undefined || range.from >= end) return;
    const to = Math.min(range.to, end);
    const within = own.filter(({ record: { offset } }) => range.from <= offset && offset < to);
    const matching = task.count.hasFilter ? await this.matching(task, within) : within;
    const first = matching[0]?.record.offset ?? to;
    if (range.from < first) task.tally.add([range.from, first, 0]);
    if (first < to) task.tally.add([first, to, matching.length]);
    this.advanced.add(task.count);
  }

  private async matching({ count, matcher, partition }: Task, entries: readonly Entry[]) {
    this.budget.spend(entries.length / PER_UNIT.filters);
    if (entries.length >= TURN_EVENTS) await turn();
    const decodes = this.decodes(count);
    if (decodes)
      await this.decoder.resolve(
        entries.map(({ record }) => record),
        AbortSignal.timeout(READ_WITHIN_MS),
      );
    return entries.filter(({ record, event }) =>
      matcher.matches(count.bounds.ends!.topicId, {
        partition,
        offset: record.offset,
        leaderEpoch: record.leaderEpoch,
        event: decodes ? this.decoder.eventOf(record) : event,
      }),
    );
  }

  private decodes({ hasFilter, state }: UndeliveredCount): boolean {
    return hasFilter && decodesFor(this.decoder, state);
  }

  private fail(tasks: readonly Task[], error: unknown): void {
    for (const task of tasks) task.hasFailed = true;
    this.failures.push(error);
  }
}
