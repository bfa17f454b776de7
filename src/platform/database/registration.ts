import { hostname } from 'node:os';
import type { SharedKeys } from '#kafka/transport/installation/installation-log.js';
import { PeriodicTask } from '#lib/async/periodic-task.js';
import { sleep, waitAtMost } from '#lib/async/wait.js';
import type { Peers } from '#lib/config/database.config.js';
import type { Settings } from '#lib/config/settings.js';
import { FORMAT } from '#lib/database/format-mark.js';
import { newUid } from '#lib/entities/ids.js';
import { messageOf } from '#lib/errors/message-of.js';
import type { PlatformLog } from '../supervised-process.js';
import { InstallationTopic } from './installation-topic.js';
import { olderProcessesIn } from './older-processes.js';
import { EncryptionKeyRefused, OwnKeys } from './own-keys.js';

const RETRY_MS = 1_000;
/** A change of leader or a new topic causes fewer. */
const FAILURES_BEFORE_WARNING = 3;
/** A Kafka that takes no writes must not prevent the start: the process may be needed to free space. */
const REGISTER_WITHIN_MS = 5_000;
/** A process that cannot sign off only delays the next roll call. */
const LEAVE_WITHIN_MS = 500;
/** The processes reach a promoted Postgres at different times, and none uses it meanwhile. */
const VOUCH_WITHIN_MS = 10_000;
const VOUCHES_POLL_MS = 100;

/**
 * Tells the installation that this process runs, and with which encryption keys (ADR 173). It
 * writes only at the start, at the end, after a roll call, and after a switchover of Postgres.
 */
export class Registration implements Peers {
  /** Follows the installation's. Until that is read, no earlier token is valid. */
  tokenSalt: string = newUid();
  private readonly id = newUid();
  private readonly own: OwnKeys;
  private readonly topic: InstallationTopic;
  private hasNews = false;
  private vouchesFor: string | undefined;
  private objectsTo: string | undefined;
  private readonly task = new PeriodicTask(
    {
      pauseMs: () => RETRY_MS,
      isNeeded: () => this.hasNews,
      run: async () => this.own.requireCurrent(await this.attend()),
    },
    { onError: (error, failures) => this.failed(error, failures) },
  );

  /** @param onRefused called once if the keys stop fitting, as after a freeze during a rotation */
  constructor(
    private readonly settings: Pick<Settings, 'modules' | 'kafka' | 'keys'>,
    private readonly log: PlatformLog,
    private readonly stopping: AbortSignal,
    private readonly onRefused: (refusal: EncryptionKeyRefused) => void,
  ) {
    this.own = new OwnKeys(settings.keys);
    this.topic = new InstallationTopic(settings.kafka, log, stopping, () => {
      this.hasNews = true;
      this.task.wake();
    });
  }

  /** Call it before the process uses a key. If it fails or takes long, it goes on in the background. */
  async start(): Promise<void> {
    this.task.start();
    await waitAtMost(REGISTER_WITHIN_MS, this.task.run());
  }

  /** Call it after the application has drained. Never rejects. */
  async stop(): Promise<void> {
    const leaving = this.task
      .stop()
      .then(() => this.topic.records.write({ processes: new Map([[this.id, null]]) }));
    await waitAtMost(LEAVE_WITHIN_MS, Promise.allSettled([leaving]));
    await waitAtMost(LEAVE_WITHIN_MS, this.topic.close());
  }

  departures(): number {
    return this.topic.records.departures;
  }

  async vouchFor(serverId: string, modules: readonly string[]): Promise<boolean> {
    this.vouchesFor = serverId;
    this.hasNews = true;
    this.task.wake();
    const ended = new AbortController();
    const signal = AbortSignal.any([ended.signal, this.stopping]);
    const untilAllVouch = async (): Promise<boolean> => {
      for (; !signal.aborted; await sleep(VOUCHES_POLL_MS, signal)) {
        // The task meets the same errors, and reports them.
        const facts = await this.topic.records.read().catch(() => undefined);
        if (!facts?.processes.has(this.id)) continue;
        const writers = [...facts.processes.values()].filter((each) =>
          each.modules.some((module) => modules.includes(module)),
        );
        if (writers.some(({ objectsTo }) => objectsTo === serverId)) return false;
        if (writers.every(({ vouchesFor }) => vouchesFor === serverId)) return true;
      }
      return false;
    };
    const haveAll = await waitAtMost(VOUCH_WITHIN_MS, untilAllVouch());
    ended.abort();
    return haveAll ?? false;
  }

  objectTo(serverId: string): void {
    if (this.objectsTo === serverId) return;
    this.objectsTo = serverId;
    this.hasNews = true;
    this.task.wake();
  }

  callRoll(): void {
    this.topic.records.callRoll().catch((error: unknown) => {
      if (!this.stopping.aborted)
        this.log.warn(`A switchover of Postgres may count as a failover: ${messageOf(error)}`);
    });
  }

  /** It writes before it reads the keys. So a rotation sees this process, or this process sees it. */
  private async attend(): Promise<SharedKeys | undefined> {
    const { records } = this.topic;
    this.hasNews = false;
    let facts = await records.read();
    this.tokenSalt = facts.tokenSalt ?? '';
    const { vouchesFor, objectsTo } = this;
    const known = facts.processes.get(this.id);
    const isCurrent = known?.vouchesFor === vouchesFor && known?.objectsTo === objectsTo;
    if (!records.hasAnswered(this.id) || !isCurrent) {
      const { modules } = this.settings;
      const self = {
        host: hostname(),
        pid: process.pid,
        modules,
        keys: this.own.all,
        format: FORMAT,
        vouchesFor,
        objectsTo,
      };
      await records.write({ processes: new Map([[this.id, self]]) });
      facts = await records.read();
    }
    // It was frozen or just starting when this process looked for it.
    for (const older of olderProcessesIn(facts))
      this.log.error(`An older Millrace has joined, and holds up deliveries. Stop ${older}.`);
    const { keys, soleKey } = facts;
    const isContradicted = soleKey !== undefined && soleKey.fingerprint !== this.own.writing;
    if (isContradicted) await records.write({ soleKey: null });
    return keys;
  }

  private failed(error: unknown, failures: number): void {
    this.hasNews = true;
    if (error instanceof EncryptionKeyRefused) {
      void this.task.stop();
      this.onRefused(error);
    } else if (failures === FAILURES_BEFORE_WARNING)
      this.log.warn(
        `This process cannot register in Kafka, so a rotation of the encryption key may miss it: ${messageOf(error)}`,
      );
  }
}
