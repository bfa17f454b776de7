import { Inject, Injectable, Logger } from '@nestjs/common';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { TransportUnavailable } from '#kafka/transport/transport.errors.js';
import { CachedReading } from '#lib/async/cached-reading.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { Increments } from '../domain/counts.js';
import { spread } from '../domain/minutes.js';
import { growthOf } from '../domain/topic-growth.js';
import { SampleStore } from '../persistence/sample.store.js';

/** Counts the events of all topics by the growth of their offsets, whoever has published them. */
@Injectable()
export class SampleTopics {
  /** Takes a sample. Its value is the sample's time in Unix milliseconds. */
  readonly reading: CachedReading<number>;
  private readonly logger = new Logger('Counters');
  /** The time of this process's last successful sample. */
  private sampledAt = Infinity;

  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(EVENT_LOG) private readonly log: EventLog,
    @InjectStateTable(topicsState) private readonly table: StateTable<TopicState>,
    private readonly samples: SampleStore,
  ) {
    this.reading = new CachedReading(() => this.execute(), {
      clock,
      onError: (error) =>
        this.logger.warn(`Published events cannot be counted now: ${String(error)}`),
    });
  }

  /** @throws LogUnavailable, TransportUnavailable, DatabaseUnavailable */
  async execute(): Promise<number> {
    const last = await this.samples.lastOfTopics();
    // Otherwise this process could forget a new topic that another one has counted.
    if (!(await this.table.caughtUp()))
      throw new TransportUnavailable('The table of topics is behind.');
    const topics = [...this.table.values()];
    const deleted = last.topics.map(({ uid }) => uid).filter((uid) => !this.table.get(uid));
    const offsets = await this.log.admin.offsetsOfTopics(
      topics.map(({ name }) => name),
      'latest',
    );
    const at = this.clock.now().getTime();
    // Attempts during an outage of Kafka do not show that the topics were quiet.
    const quietUntil = Math.max(last.at, Math.min(last.triedAt, this.sampledAt));
    const known = new Map(last.topics.map((ends) => [ends.uid, ends]));
    const increments = new Increments();
    const changed = topics.flatMap((topic) => {
      const [before, now] = [known.get(topic.uid), offsets.get(topic.name)];
      const growth = now && growthOf(topic, before, now);
      if (growth === undefined) return [];
      const since = before === undefined ? Date.parse(topic.createdAt) : quietUntil;
      for (const [minute, published] of spread(growth.events, since, at))
        increments.toTopic(null, topic.uid, minute, { published });
      return [growth];
    });
    await this.samples.saveTopics(
      { number: last.number + 1, at, topics: changed },
      deleted,
      increments,
    );
    return (this.sampledAt = at);
  }
}
