import { isDeepStrictEqual } from 'node:util';
import { PeriodicTask } from '#lib/async/periodic-task.js';
import { unlessAborted, waitAtMost } from '#lib/async/wait.js';
import type { KafkaRestore } from '#lib/config/kafka.config.js';
import type { Settings } from '#lib/config/settings.js';
import type { Heartbeat } from '#lib/database/failover/heartbeat.js';
import { withSession } from '#lib/database/session.js';
import { messageOf } from '#lib/errors/message-of.js';
import type { PlatformLog } from '../supervised-process.js';
import { InstallationTopic, type Leaders } from './installation-topic.js';
import { KafkaCheck } from './kafka-check.js';
import { KafkaRefused, shiftOf } from './kafka-marks.js';
import { schemasAmong } from './pool-sizes.js';
import { readMarks } from './stored-marks.js';

const SHORTEST_PAUSE_MS = 5_000;
/** Describing a large cluster is expensive. */
const PAUSE_PER_PARTITION_MS = 5;
const LONGEST_PAUSE_MS = 60_000;
/** A restored Kafka can look unchanged by chance. */
const CHECK_EVERY_MS = 300_000;
/** Each copy makes all other processes repeat their check. So they copy seldom, and at the same time. */
const COPY_EVERY_MS = 60_000;
const LAST_COPY_WITHIN_MS = 500;
const FAILURES_BEFORE_WARNING = 12;

/**
 * Repeats the `KafkaCheck` of the start when a leader or the topic `installation` has changed.
 * Nothing waits for it, so it stops nothing while Postgres is down. It also keeps a copy of the
 * schemas' heartbeats in that topic, so that a later start detects a database that has gone back.
 */
export class KafkaWatch {
  private readonly topic: InstallationTopic;
  private checked: { readonly state: string; readonly at: number } | undefined;
  private pauseMs = 0;
  private copied: ReadonlyMap<string, Heartbeat> = new Map();
  private copiedIn = -1;
  /** These do not count as a change of the topic. */
  private ownRecords = 0;
  readonly task = new PeriodicTask(
    {
      pauseMs: () => Math.min(Math.max(this.pauseMs, SHORTEST_PAUSE_MS), LONGEST_PAUSE_MS),
      run: (stopped) => unlessAborted(this.poll(), stopped),
    },
    { onError: (error, failures) => this.failed(error, failures) },
  );

  /**
   * @param onRestored called once; the process must end, because its epochs are outdated
   * @param heartbeats by module; the application keeps them current
   */
  constructor(
    private readonly settings: Pick<Settings, 'modules' | 'kafka' | 'database'>,
    private readonly log: PlatformLog,
    private readonly stopping: AbortSignal,
    private readonly onRestored: (refusal: KafkaRefused) => void,
    private readonly heartbeats: ReadonlyMap<string, Heartbeat> = new Map(),
  ) {
    this.topic = new InstallationTopic(settings.kafka, log, stopping);
  }

  async stop(): Promise<void> {
    await this.task.stop();
    // Without it, the next start has a copy that is a minute older.
    await waitAtMost(LAST_COPY_WITHIN_MS, Promise.allSettled([this.copyHeartbeats()]));
    await this.topic.close();
  }

  private async poll(): Promise<void> {
    await this.checkIfChanged();
    const minute = Math.floor(Date.now() / COPY_EVERY_MS);
    if (minute !== this.copiedIn) await this.copyHeartbeats();
    this.copiedIn = minute;
  }

  private async copyHeartbeats(): Promise<void> {
    const own = new Map(
      [...this.heartbeats].filter(([each]) => this.settings.modules.includes(each)),
    );
    const changed = [...own].filter(
      ([each, beat]) => !isDeepStrictEqual(this.copied.get(each), beat),
    );
    await this.topic.records.write({ heartbeats: new Map(changed) });
    this.copied = own;
    this.ownRecords += changed.length;
  }

  private async checkIfChanged(): Promise<void> {
    const leaders = await this.topic.leaders();
    this.pauseMs = leaders.partitions * PAUSE_PER_PARTITION_MS;
    const end = ((await this.topic.endOffset()) ?? 0) - this.ownRecords;
    const state = JSON.stringify([leaders.topicId, leaders.epochs, end]);
    const at = performance.now();
    if (this.checked?.state === state && at - this.checked.at < CHECK_EVERY_MS) return;
    // A reader from before a restore would itself skip the new records.
    const fresh = new InstallationTopic(this.settings.kafka, this.log, this.stopping);
    await this.check(fresh, leaders).finally(() => fresh.close());
    this.checked = { state, at };
  }

  private async check(topic: InstallationTopic, leaders: Leaders): Promise<void> {
    const { settings } = this;
    // Another process may have recorded a restore. Noticing that needs no Postgres.
    const { restores } = await topic.records.read();
    if (shiftOf(restores) > shiftOf(settings.kafka.restores)) this.requireKnown(restores);
    const stored = await withSession(settings.database.url, (session) =>
      readMarks(session, schemasAmong(settings)),
    );
    // If Kafka was replaced under a running process, its subscriptions have moved on already.
    const kafka = { ...settings.kafka, abandoned: 'always' };
    const check = new KafkaCheck(topic, { ...settings, kafka }, this.log, stored);
    this.requireKnown(await check.compare(leaders));
    await check.mark(leaders);
  }

  private requireKnown(restores: readonly KafkaRestore[]): void {
    if (shiftOf(restores) === shiftOf(this.settings.kafka.restores)) return;
    throw new KafkaRefused(
      'Kafka was restored while this process ran. Start it again, and its subscriptions get all new events.',
    );
  }

  private failed(error: unknown, failures: number): void {
    this.checked = undefined;
    if (error instanceof KafkaRefused) {
      void this.task.stop();
      this.onRestored(error);
    } else if (failures === FAILURES_BEFORE_WARNING)
      this.log.warn(`This process may miss a restore of Kafka: ${messageOf(error)}`);
  }
}
