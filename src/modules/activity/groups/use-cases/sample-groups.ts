import { Inject, Injectable, Logger } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { StateTables } from '#kafka/transport/state/state-tables.js';
import { EventSampler } from '#kits/subscriptions/health/event-sampler.js';
import { CachedReading } from '#lib/async/cached-reading.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { notificationsConfig } from '#lib/config/notifications.config.js';
import { messageOf } from '#lib/errors/message-of.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { ListedGroup, Observed } from '#model/log/cluster-info.js';
import { SendNotifications } from '../../notifications/use-cases/send-notifications.js';
import {
  assess,
  BREAK_MS,
  follow,
  owesFirstCommit,
  waitingIn,
  type GroupTrouble,
} from '../domain/group-progress.js';
import { topicViewOf, type GroupQueue } from '../domain/group-view.js';
import { isMuted, type Mutes } from '../domain/mutes.js';
import {
  GroupSearch,
  hasLeft,
  importanceOf,
  MAX_WATCHED,
  newsOf,
  sentenceOf,
  uidOfGroup,
  undescribed,
  unlisted,
  type WatchedGroup,
} from '../domain/watched-group.js';
import { GroupStore, type GroupChange, type StoredGroup } from '../persistence/group.store.js';
import { GroupQueues } from '../reading/group-queues.js';
import { GroupReadings, listsAll, type GroupsReading } from '../reading/group-readings.js';

const EVERY_MS = 15_000;

/** The groups of registered topics at one time. */
export interface GroupSample {
  /** Unix milliseconds. */
  readonly at: number;
  readonly groups: readonly WatchedGroup[];
  readonly mutes: Mutes;
  /** Sentences on what Kafka has not returned. */
  readonly omissions: readonly string[];
}

/**
 * What Kafka has not returned, in sentences. A group whose kind of members Millrace cannot read
 * says so itself, so that one Streams application does not put a warning on every page.
 */
export const omissionsOf = ({ omissions }: Pick<Observed, 'omissions'>): string[] =>
  omissions.flatMap(({ part, reason, detail }) =>
    part === 'members' && reason === 'unsupported' ? [] : detail,
  );

const TOO_MANY = `Groups are missing. Millrace watches ${MAX_WATCHED}, and prefers the active ones.`;

/**
 * Samples the consumer groups of registered topics, assesses them, and raises their notifications.
 * Every process does so, and the first to store a change wins (ADR 333).
 */
@Injectable()
export class SampleGroups {
  /** Takes a sample. */
  readonly reading: CachedReading<GroupSample>;
  /** The last successful sample. It stays while Kafka or Postgres is away. */
  last: GroupSample | undefined;
  private readonly logger = new Logger('ConsumerGroups');
  private readonly search = new GroupSearch();
  private readonly stuckMs: number;
  private readonly everyMs: number;
  /** How long Kafka may deny a group or a topic before Millrace believes it. */
  private readonly graceMs: number;
  private watchedSince = 0;

  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(notificationsConfig.KEY) settings: ConfigType<typeof notificationsConfig>,
    private readonly tables: StateTables,
    private readonly kafka: GroupReadings,
    private readonly queues: GroupQueues,
    private readonly sampler: EventSampler,
    private readonly store: GroupStore,
    private readonly notifications: SendNotifications,
    tasks: TaskRunner,
  ) {
    this.stuckMs = settings.groupStuckSeconds * 1_000;
    this.everyMs = Math.min(EVERY_MS, this.stuckMs / 4);
    this.graceMs = Math.min(BREAK_MS, this.stuckMs);
    this.reading = new CachedReading(() => this.execute(), {
      clock,
      onError: (error) => this.logger.warn(`They cannot be sampled now: ${messageOf(error)}`),
    });
    tasks.add({
      name: 'Sampling consumer groups',
      pauseMs: () => this.everyMs,
      run: () => this.reading.fresh(),
    });
  }

  /** @throws LogUnavailable, TransportUnavailable, DatabaseUnavailable */
  private async execute(): Promise<GroupSample> {
    await this.tables.complete();
    // The rows come first, so that older facts of Kafka cannot replace newer ones.
    const [rows, mutes, queues] = await Promise.all([
      this.store.all(),
      this.store.mutes(),
      this.queues.all(),
    ]);
    const stored = new Map(rows.map((row) => [row.group.id, row]));
    const reading = await this.kafka.read(
      (listed) => this.choose(listed, stored),
      (id) => stored.get(id)?.group.topics.map(({ topic }) => topic) ?? [],
      rows.flatMap(({ group }) => (group.topics.some(owesFirstCommit) ? group.id : [])),
    );
    const { now, listed } = reading;
    if (Math.abs(now - (this.last?.at ?? 0)) > BREAK_MS) this.watchedSince = now;
    const isListed = new Set(
      [...listed, ...reading.groups.map(({ group }) => group)].map(({ id }) => id),
    );
    const missing = rows
      .filter(({ group }) => !isListed.has(group.id))
      .flatMap(({ group }) => unlisted(group, listsAll(reading), this.graceMs, now) ?? []);
    const found = [...(await this.assessAll(reading, stored, queues)), ...missing];
    const rankOf = (group: WatchedGroup) => 2 * importanceOf(group) + Number(stored.has(group.id));
    const groups = found.sort((one, other) => rankOf(other) - rankOf(one)).slice(0, MAX_WATCHED);
    const kept = new Set(groups.map(({ id }) => id));
    const dropped = rows.flatMap(({ group }) =>
      kept.has(group.id) ? [] : { ...group, topics: [] },
    );
    const changes = [...groups, ...dropped].flatMap(
      (group) => changeOf(group, stored.get(group.id), mutes, now) ?? [],
    );
    for (const incident of await this.store.save(changes)) {
      this.logger[incident.trouble ? 'warn' : 'log'](sentenceOf(incident));
      this.notifications.soon();
    }
    const omissions = omissionsOf(reading);
    if (groups.length === MAX_WATCHED) omissions.push(TOO_MANY);
    return (this.last = { at: now, groups, mutes, omissions });
  }

  private choose(listed: readonly ListedGroup[], stored: ReadonlyMap<string, StoredGroup>) {
    const foreign = listed.filter((group) => !this.kafka.isOwn(group));
    const now = this.clock.now().getTime();
    const dueBefore = Math.max(now - this.everyMs, this.kafka.registeredAt);
    const others = foreign.filter(({ id }) => !stored.has(id));
    return [
      ...foreign.filter(({ id }) => stored.has(id)),
      ...this.search.next(others, dueBefore, now),
    ];
  }

  /** The groups that read a registered topic, in their new states. */
  private async assessAll(
    { groups, now }: GroupsReading,
    stored: ReadonlyMap<string, StoredGroup>,
    allQueues: readonly GroupQueue[],
  ): Promise<WatchedGroup[]> {
    const { stuckMs, graceMs, watchedSince } = this;
    const queuesOf = Map.groupBy(allQueues, ({ group }) => group);
    const followed = groups.map(({ group, topics }) => {
      const known = stored.get(group.id)?.group;
      const steps = [...topics].map(([topic, reading]) => {
        const before = known?.topics.find((each) => each.topic === topic);
        const queues = (queuesOf.get(group.id) ?? []).flatMap(({ subscription, report }) =>
          report && subscription.topic === topic ? { uid: subscription.uid, ...report } : [],
        );
        const progress = reading && follow(before, { ...reading, queues }, stuckMs);
        return { topic, before, progress };
      });
      return { group, announced: known?.announced ?? null, steps };
    });
    const waiting = followed
      .flatMap(({ steps }) => steps)
      .flatMap(({ topic, before, progress }) =>
        progress ? waitingIn(progress, before).map((standing) => ({ topic, standing })) : [],
      );
    await this.sampler.sample(waiting, [], now);
    return followed.flatMap(({ group: { id, type }, announced, steps }) => {
      const topics = steps.flatMap(({ topic, before, progress }) => {
        if (progress === undefined) return (before && undescribed(before, graceMs, now)) ?? [];
        if (hasLeft(progress, now, stuckMs)) return [];
        const retention = this.sampler.retentionOf(topic);
        return assess(progress, before, { now, stuckMs, watchedSince, retention });
      });
      return topics.length === 0 ? [] : { id, isShared: type === 'share', topics, announced };
    });
  }
}

/** The row and the notification for a group's new state; undefined: nothing has changed. */
function changeOf(
  found: WatchedGroup,
  stored: StoredGroup | undefined,
  mutes: Mutes,
  now: number,
): GroupChange | undefined {
  const { id } = found;
  const { uid, version } = stored ?? { uid: uidOfGroup(id), version: 0 };
  const news = newsOf(found, isMuted(mutes, id));
  if (news === undefined) {
    const isSame = JSON.stringify(found) === JSON.stringify(stored?.group);
    return isSame ? undefined : { uid, version, group: found, incident: undefined };
  }
  const about = { uid, group: id, at: new Date(now).toISOString() };
  if (news === 'recovered') {
    const group = { ...found, announced: null };
    return { uid, version, group, incident: { ...about, type: 'group.recovered' } };
  }
  const announced = news.state as GroupTrouble;
  const { topic, message, lag, stoppedAt } = topicViewOf(news, now);
  const trouble = { topic, message, lag, stoppedAt };
  const incident = { ...about, type: `group.${announced}`, trouble } as const;
  return { uid, version, group: { ...found, announced }, incident };
}
