import { Inject, Injectable, type OnModuleDestroy } from '@nestjs/common';

import type { TopicDescription } from '#kafka/client/event-log.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { newUid } from '#lib/entities/ids.js';
import { ShuttingDown } from '#lib/http/request-errors.js';
import type { Holder, Quota } from '#lib/quota/quota.js';
import { Quotas } from '#lib/quota/quotas.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { TooManyReaders } from '../domain/streams.errors.js';
import { LeaseKeeper } from './lease-keeper.js';
import { ReaderFactory } from './reader-factory.js';
import { ReaderKeys } from './reader-keys.js';
import type { Reader, ReaderIdentity, ReaderServices } from './reader.js';
import { SkipCommitter } from './skip-committer.js';
import type { StartingPoint } from './starting-point.js';
import { STREAM_LIMITS, type StreamLimits } from './stream-limits.js';
import { TopicReader, type TopicReading } from './topic-reader.js';
import { Watchers, watcherServices, type Watch } from './watchers.js';

/** A timer for each expiry would miss a step of the clock, and Node's timers end at 24 days. */
const CHECK_KEYS_EVERY_MS = 1_000;

/** Options of a new reader. */
interface ReaderOptions {
  readonly subscription: SubscriptionState;
  readonly topic: TopicDescription;
  readonly keyUid: string;
  readonly holder: Holder;
  readonly startingPoint: StartingPoint | undefined;
}

/** Options of a new reader that shares partitions with others. */
export interface OpenOptions extends ReaderOptions {
  /** Id of a reader whose client reconnects. The new reader continues with its leases. */
  readonly resumeId: string | undefined;
}

/** Options of a new watcher, a reader that gets every event, whoever else reads. */
export type WatchOptions = ReaderOptions & Watch;

/** All readers of the process. Limits and updates them, and ends them with their key or stream. */
@Injectable()
export class Readers implements OnModuleDestroy {
  private readonly open = new Set<Reader>();
  private readonly ofTopics = new Set<TopicReader>();
  private readonly forgetChanges: readonly (() => void)[];
  private readonly holders = new Map<Reader | TopicReader, Holder>();
  private readonly quota: Quota;
  private readonly skipping = this.tasks.add({
    name: 'Committing skipped events',
    pauseMs: () => this.limits.heartbeatMs,
    run: (stopped) =>
      this.skips.commit(
        [...this.open].filter((reader) => !this.watchers.has(reader)),
        stopped,
      ),
    isNeeded: () => this.open.size > 0,
  });
  private readonly checkingKeys = this.tasks.add({
    name: 'Checking the keys of readers',
    everyMs: CHECK_KEYS_EVERY_MS,
    run: () => this.keys.check(this.holders.keys()),
    isNeeded: () => this.holders.size > 0,
  });
  private draining = false;

  constructor(
    @Inject(STREAM_LIMITS) private readonly limits: StreamLimits,
    private readonly factory: ReaderFactory,
    private readonly keys: ReaderKeys,
    private readonly directory: SubscriptionDirectory,
    private readonly keeper: LeaseKeeper,
    private readonly watchers: Watchers,
    private readonly skips: SkipCommitter,
    quotas: Quotas,
    private readonly tasks: TaskRunner,
  ) {
    this.quota = quotas.of('readers');
    this.forgetChanges = [
      directory.onChange((uid, state) => this.onSubscription(uid, state)),
      keys.onRevoked((uid) => this.onRevoked(uid)),
    ];
  }

  get count(): number {
    return this.open.size + this.ofTopics.size;
  }

  /** @throws TooManyReaders, ShuttingDown, DatabaseUnavailable */
  async start(options: OpenOptions): Promise<Reader> {
    const { topic, keyUid, startingPoint, resumeId } = options;
    const reader = this.add(options, { id: resumeId ?? newUid(), keyUid, startingPoint });
    try {
      await this.keeper.join(reader, topic, resumeId !== undefined);
    } catch (error) {
      await this.stop(reader);
      throw error;
    }
    this.skipping.start();
    if (resumeId === undefined) await this.freePartitionsFor(reader);
    this.catchUp(reader);
    return reader;
  }

  /** @throws TooManyReaders, ShuttingDown */
  watch(options: WatchOptions): Reader {
    const identity = { id: newUid(), keyUid: options.keyUid, startingPoint: undefined };
    const reader = this.add(options, identity, watcherServices);
    this.watchers.join(reader, options);
    this.catchUp(reader);
    return reader;
  }

  /** Opens a reader without a subscription. @throws TooManyReaders, ShuttingDown */
  readTopic(holder: Holder, reading: TopicReading): TopicReader {
    const reader = this.admit(holder, () => this.factory.ofTopic(reading));
    this.ofTopics.add(reader);
    if (this.keys.isRevoked(reader.keyUid)) reader.end('revoked');
    return reader;
  }

  /** Ends a reader. Its partitions are free for others at once. */
  async stop(reader: Reader | TopicReader): Promise<void> {
    reader.end('closed');
    const holder = this.holders.get(reader);
    this.holders.delete(reader);
    if (holder !== undefined) this.quota.add(holder, -1);
    if (reader instanceof TopicReader) {
      this.ofTopics.delete(reader);
      return;
    }
    const hadLeases = this.open.delete(reader) && !this.watchers.has(reader);
    this.watchers.leave(reader);
    await this.keeper.leave(reader);
    // The client may return with a heartbeat's cursor. Its next reader cannot know what was skipped.
    if (hadLeases) await this.skips.commit([reader]);
  }

  /** Records a client's commit. With the newest cursor, the client has processed all its events. */
  noteCommit(readerId: string, cursor: string): void {
    for (const reader of this.open)
      if (reader.id === readerId && [reader.client.uncommitted, reader.cursor].includes(cursor))
        reader.client.uncommitted = undefined;
  }

  async onModuleDestroy(): Promise<void> {
    this.draining = true;
    for (const forget of this.forgetChanges) forget();
    for (const reader of [...this.open, ...this.ofTopics]) reader.end('shutdown');
    await this.keeper.stop();
  }

  /** Creates a reader within its holder's share. */
  private admit<Made extends Reader | TopicReader>(holder: Holder, create: () => Made): Made {
    if (this.draining) throw new ShuttingDown();
    if (!this.quota.allows(holder)) throw new TooManyReaders();
    const reader = create();
    this.quota.add(holder, 1);
    this.holders.set(reader, holder);
    this.checkingKeys.start();
    return reader;
  }

  private add(
    { subscription, topic, holder }: ReaderOptions,
    identity: ReaderIdentity,
    own: Partial<ReaderServices> = {},
  ): Reader {
    const reader = this.admit(holder, () =>
      this.factory.ofSubscription(subscription, topic.id, identity, own),
    );
    this.open.add(reader);
    return reader;
  }

  /**
   * Frees partitions of long-poll clients that are not polling now. Clients that have committed all
   * their events lose their partitions, because they may never return. If the new reader still has
   * none, the others follow, the longest idle first. A client that returns with its cursor does not
   * do this: two clients would take one partition from each other for ever.
   */
  private async freePartitionsFor(reader: Reader): Promise<void> {
    const idle = [...this.open]
      .filter(({ subscription: { uid } }) => uid === reader.subscription.uid)
      .filter(({ client: { idleSince } }) => idleSince !== undefined)
      .sort((one, other) => one.client.idleSince! - other.client.idleSince!);
    const isBusy = ({ client }: Reader): boolean => client.uncommitted !== undefined;
    for (const former of [...idle.filter((each) => !isBusy(each)), ...idle.filter(isBusy)]) {
      if (isBusy(former) && !reader.hasNoPartition) return;
      former.end('superseded');
      await this.stop(former);
    }
  }

  /** Applies changes of the subscription and the key that came while the reader was opened. */
  private catchUp(reader: Reader): void {
    if (this.keys.isRevoked(reader.keyUid)) reader.end('revoked');
    const now = this.directory.find(reader.subscription.uid);
    if (now === undefined) reader.end('deleted');
    else if (now !== reader.subscription) reader.update(now);
    if (this.draining) reader.end('shutdown');
  }

  private onSubscription(uid: string, state: SubscriptionState | undefined): void {
    for (const reader of this.open) {
      if (reader.subscription.uid !== uid) continue;
      if (state === undefined) reader.end('deleted');
      else reader.update(state);
    }
  }

  private onRevoked(uid: string): void {
    for (const reader of [...this.open, ...this.ofTopics])
      if (reader.keyUid === uid) reader.end('revoked');
  }
}
