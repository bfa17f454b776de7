import { Inject, Injectable } from '@nestjs/common';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { LogForbidden, LogOffsetOutOfRange, LogUnreadable } from '#kafka/client/log.errors.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { messageOf } from '#lib/errors/message-of.js';
import { signOfCopiedHeaders } from '#model/events/copied-headers.js';
import { headerRulesOf } from '#model/topics/attribute-sources.js';
import { ignoresHeaders, type TopicState } from '#model/topics/topic-state.js';
import { NoteSampledAttributes } from './note-sampled-attributes.js';
import { WarnOfCopiedHeaders } from './warn-of-copied-headers.js';

const EVERY_MS = 15_000;
/** These bound a round, whatever the traffic and the number of topics. */
const TOPICS_PER_ROUND = 16;
const SAMPLE_RECORDS = 100;
const READ_WITHIN_MS = 5_000;

/** The end of each partition at its last sample, by its number; the oldest sample is first. */
type Sampled = Map<number, number>;

/** A partition with new records. */
interface Sample {
  readonly topic: TopicState;
  readonly topicId: string;
  readonly partition: number;
  readonly end: number;
}

const mayBeCopied = ({ cloudEventsHeaders = 'check', copiedHeaders }: TopicState): boolean =>
  cloudEventsHeaders === 'check' && !copiedHeaders;

/** Makes an entry the last one of its map. */
function putLast<Key, Value>(map: Map<Key, Value>, key: Key, value: Value): void {
  map.delete(key);
  map.set(key, value);
}

/**
 * Samples the newest records of topics for signs of copied headers, and for the attributes of plain
 * records. It reads by itself, so it costs deliveries nothing, and warns before a topic has its
 * first subscription (docs/design/topics.md#copied-headers).
 */
@Injectable()
export class FindCopiedHeaders {
  /** By the topic's uid. The topic that has waited longest for its turn is first. */
  private readonly sampled = new Map<string, Sampled>();

  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
    private readonly warn: WarnOfCopiedHeaders,
    private readonly attributes: NoteSampledAttributes,
    tasks: TaskRunner,
  ) {
    topics.onChange((uid, topic) => topic ?? this.sampled.delete(uid));
    tasks.add({
      name: 'Looking for copied headers',
      pauseMs: () => EVERY_MS,
      run: (stopped) => this.execute(stopped),
    });
  }

  /** Reads one partition each of some topics. @throws LogUnavailable, AggregateError */
  async execute(stopped: AbortSignal): Promise<void> {
    const failures: string[] = [];
    for (const sample of (await this.due()).slice(0, TOPICS_PER_ROUND)) {
      if (stopped.aborted) return;
      await this.take(sample, stopped).catch((error: unknown) =>
        failures.push(`${sample.topic.name}: ${messageOf(error)}`),
      );
    }
    if (failures.length > 0) throw new AggregateError(failures, failures.join(' '));
  }

  /** For each topic that has grown, the partition whose turn it is. */
  private async due(): Promise<Sample[]> {
    for (const uid of this.topics.uids())
      if (!this.sampled.has(uid)) this.sampled.set(uid, new Map());
    const checked = [...this.sampled.keys()]
      .flatMap((uid) => this.topics.get(uid) ?? [])
      .filter((topic) => !ignoresHeaders(topic));
    if (checked.length === 0) return [];
    const names = checked.map(({ name }) => name);
    const ends = await this.log.admin.offsetsOfTopics(names, 'latest');
    return checked.flatMap((topic) => {
      const [found, sampled] = [ends.get(topic.name), this.sampled.get(topic.uid)];
      if (found === undefined || sampled === undefined) return [];
      for (const partition of found.offsets.keys())
        if (!sampled.has(partition)) sampled.set(partition, 0);
      for (const [partition, known] of sampled) {
        const end = found.offsets.get(partition) ?? known;
        if (end !== known && end > 0) return { topic, topicId: found.topicId, partition, end };
      }
      return [];
    });
  }

  private async take(sample: Sample, stopped: AbortSignal): Promise<void> {
    const { topic, partition, end } = sample;
    const sampled = this.sampled.get(topic.uid);
    if (sampled === undefined) return;
    const known = sampled.get(partition)!;
    // A failing partition also goes to the back, so that it holds up no other.
    putLast(this.sampled, topic.uid, sampled);
    putLast(sampled, partition, known);
    const from = Math.max(end - SAMPLE_RECORDS, known < end ? known : 0);
    const records = await this.read(sample, from, stopped);
    await this.attributes.execute(topic, records, records.length === SAMPLE_RECORDS);
    for (const record of mayBeCopied(topic) ? records : []) {
      const attribute = signOfCopiedHeaders(record);
      if (attribute === undefined) continue;
      await this.warn.execute(topic.uid, { attribute, partition, offset: record.offset });
      break;
    }
    sampled.set(partition, end);
  }

  private async read(sample: Sample, from: number, stopped: AbortSignal) {
    const { topicId, partition, end } = sample;
    const { name } = sample.topic;
    const start = (await this.log.admin.offsets(name, 'earliest', [partition])).get(partition);
    const offset = Math.max(from, start ?? 0);
    if (offset >= end) return [];
    // A process with only this module has nobody else who tells the log.
    this.log.setHeaderMode(
      name,
      ...headerRulesOf(this.topics.get(sample.topic.uid) ?? sample.topic),
    );
    const reader = this.log.read({ topic: name, topicId, partition, offset });
    try {
      const signal = AbortSignal.any([stopped, AbortSignal.timeout(READ_WITHIN_MS)]);
      return (await reader.next({ signal, maxWaitMs: 0 })).records.slice(0, SAMPLE_RECORDS);
    } catch (error) {
      // Nobody gets these records, and a subscription that needs them reports that.
      const lost = [LogForbidden, LogOffsetOutOfRange, LogUnreadable];
      if (lost.some((kind) => error instanceof kind)) return [];
      throw error;
    } finally {
      await reader.close();
    }
  }
}
