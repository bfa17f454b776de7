import {
  DURATION_BOUNDS_MS,
  type AttemptFacts,
  type AttemptGroup,
  type AttemptStatus,
  type SubscriptionCounts,
} from '#model/deliveries/attempt-report.js';
import { packRanges, type AttemptRange } from './attempt-ranges.js';
import { lengthOfNames, type EventNames } from './event-names.js';
import type { AttemptRecorder, ReportedSubscription, ReportSource } from './ports.js';

interface OpenGroup {
  readonly facts: AttemptFacts;
  /** Offset, count, time and duration of each range. Numbers cause the garbage collector no work. */
  readonly numbers: number[];
  /** Of each range. */
  readonly names: (EventNames | undefined)[];
}

/** With so many ranges in memory, the tally is reported at the next opportunity. */
const CROWDED_RANGES = 250_000;
/** The same for the characters of names. Their reports must fit the reporter's queue. */
const CROWDED_LENGTH = 6_000_000;
/** An attempt is compared with so many groups of its partition before it opens another one. */
const COMPARED_GROUPS = 8;

const areSame = (one: AttemptFacts, other: AttemptFacts): boolean =>
  one.status === other.status &&
  one.number === other.number &&
  one.responseStatus === other.responseStatus &&
  one.trigger === other.trigger &&
  one.topicId === other.topicId &&
  one.file === other.file &&
  one.error === other.error &&
  one.stack === other.stack &&
  one.messageId === other.messageId;

function append({ numbers, names }: OpenGroup, range: AttemptRange): void {
  const { offset, count, at, durationMs } = range;
  const last = numbers.length - 4;
  const isSameAttempt = last >= 0 && numbers[last + 2] === at && numbers[last + 3] === durationMs;
  const continues = isSameAttempt && offset === numbers[last]! + numbers[last + 1]!;
  if (continues && range.names === undefined && names.at(-1) === undefined) {
    numbers[last + 1]! += count;
    return;
  }
  numbers.push(offset, count, at, durationMs);
  names.push(range.names);
}

function rangesOf({ numbers, names }: OpenGroup): readonly AttemptRange[] {
  const ranges: AttemptRange[] = [];
  for (let index = 0; index < numbers.length; index += 4) {
    ranges.push({
      offset: numbers[index]!,
      count: numbers[index + 1]!,
      at: numbers[index + 2]!,
      durationMs: numbers[index + 3]!,
      names: names[index / 4],
    });
  }
  return ranges;
}

/** The attempts of one subscription in one topic. */
class SubscriptionTally {
  /** By the name of a queue's worker, and then by partition, with holes. */
  private readonly open = new Map<string | undefined, OpenGroup[][]>();
  /** Deliveries and failures without an entry in the attempt log. */
  streamed = 0;
  failed = 0;

  constructor(readonly subscription: ReportedSubscription) {}

  get groups(): readonly OpenGroup[] {
    return [...this.open.values()].flat(2);
  }

  /** The groups that an attempt may join. */
  groupsFor({ worker, partition }: AttemptFacts): OpenGroup[] {
    let partitions = this.open.get(worker);
    if (partitions === undefined) this.open.set(worker, (partitions = []));
    return (partitions[partition] ??= []);
  }

  get counts(): SubscriptionCounts {
    const events: Record<AttemptStatus, number> = {
      delivered: this.streamed,
      failed: this.failed,
      'dead-lettered': 0,
      released: 0,
    };
    const durations: number[] = [];
    for (const { facts, numbers } of this.groups) {
      if (facts.status === 'released') continue;
      for (let index = 0; index < numbers.length; index += 4) {
        events[facts.status] += numbers[index + 1]!;
        countDuration(durations, numbers[index + 3]!, numbers[index + 1]!);
      }
    }
    const { uid: subscriptionUid, topicUid, tenant } = this.subscription;
    const { delivered, 'dead-lettered': deadLettered } = events;
    const failed = events.failed + deadLettered;
    return { subscriptionUid, topicUid, tenant, delivered, failed, deadLettered, durations };
  }
}

function countDuration(buckets: number[], durationMs: number, count: number): void {
  if (durationMs < 0) return;
  let bucket = 0;
  while (durationMs > (DURATION_BOUNDS_MS[bucket] ?? Infinity)) bucket += 1;
  while (buckets.length <= bucket) buckets.push(0);
  buckets[bucket]! += count;
}

function* groupsOf(tallies: readonly SubscriptionTally[]): Iterable<AttemptGroup> {
  for (const { subscription, groups } of tallies) {
    for (const group of groups) {
      for (const pack of packRanges(rangesOf(group))) {
        yield { subscriptionUid: subscription.uid, ...pack, ...group.facts };
      }
    }
  }
}

function* countsOf(tallies: readonly SubscriptionTally[]): Iterable<SubscriptionCounts> {
  for (const { counts } of tallies) if (counts.delivered + counts.failed > 0) yield counts;
}

/** Collects attempts between two reports. Sorting, packing and counting wait until `take`. */
export class AttemptTally implements AttemptRecorder, ReportSource {
  private readonly tallies = new Map<string, SubscriptionTally>();
  private groups = 0;
  private ranges = 0;
  private length = 0;

  /** @param mayWait whether many rows may delay its report */
  constructor(private readonly mayWait: boolean) {}

  get rows(): number {
    const isCrowded = this.ranges >= CROWDED_RANGES || this.length >= CROWDED_LENGTH;
    return this.mayWait && !isCrowded ? this.groups + this.tallies.size : 0;
  }

  record(subscription: ReportedSubscription, facts: AttemptFacts, range: AttemptRange): void {
    const groups = this.tallyOf(subscription).groupsFor(facts);
    append(this.groupOf(groups, facts), range);
    this.ranges += 1;
    this.length += lengthOfNames(range.names);
  }

  /** Counts deliveries that have no entry in the attempt log. */
  count(subscription: ReportedSubscription, events: number, failedAttempts = 0): void {
    const tally = this.tallyOf(subscription);
    tally.streamed += events;
    tally.failed += failedAttempts;
  }

  take(): { attempts: Iterable<AttemptGroup>; subscriptions: Iterable<SubscriptionCounts> } {
    const tallies = [...this.tallies.values()];
    this.tallies.clear();
    this.groups = 0;
    this.ranges = 0;
    this.length = 0;
    return { attempts: groupsOf(tallies), subscriptions: countsOf(tallies) };
  }

  private tallyOf(subscription: ReportedSubscription): SubscriptionTally {
    const { uid, topics, topicUid } = subscription;
    const key = topics ? uid + topicUid : uid;
    return this.tallies.getOrInsertComputed(key, () => new SubscriptionTally(subscription));
  }

  private groupOf(groups: OpenGroup[], facts: AttemptFacts): OpenGroup {
    const oldest = Math.max(0, groups.length - COMPARED_GROUPS);
    for (let index = groups.length - 1; index >= oldest; index -= 1) {
      if (areSame(groups[index]!.facts, facts)) return groups[index]!;
    }
    const group = { facts, numbers: [], names: [] };
    groups.push(group);
    this.groups += 1;
    return group;
  }
}
