import { Inject, Injectable, Logger } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';
import type { ClientBase } from 'pg';

import { databaseConfig, type Peers } from '#lib/config/database.config.js';
import { describeFailover } from '#lib/text/describe-failover.js';
import type { ModuleSchema } from '../data-source-options.js';
import { DatabaseUnavailable } from '../database.errors.js';
import { RowProbe } from '../row-probe.js';
import { CommitTrail, type Mark } from './commit-trail.js';
import {
  readHeartbeats,
  recordFailover,
  recordSwitchover,
  replayedPosition,
  serverOf,
  storeHeartbeats,
  writtenPosition,
} from './heartbeat-table.js';
import {
  hasFailedOver,
  isBefore,
  isPlausible,
  nextEpoch,
  standingOf,
  type FailoverWindow,
  type Heartbeat,
  type Server,
  type Standing,
  type StoredHeartbeat,
} from './heartbeat.js';

/**
 * Idle modules open no connection, so their schemas are checked this often. That also keeps an idle
 * process's numbers recent: with old ones, it could take a restored snapshot for complete.
 */
const IDLE_CHECK_MS = 5_000;
/**
 * Without writes, a heartbeat only bounds the window of a later failover
 * (docs/design/foundations.md#polls).
 */
const IDLE_BEAT_MS = 3_600_000;
/** Also at each start, which usually follows a kill. */
const ROLL_CALL_EVERY_MS = 3_600_000;

/** A schema's row, and the server from which the process has last read it. */
export interface Reading {
  readonly stored: StoredHeartbeat;
  readonly server: Server;
}

/**
 * Notices when Postgres has lost commits (docs/design/failover.md). A server cannot forget while a
 * connection to it lasts, so each connection is checked before its first statement of a module.
 */
@Injectable()
export class FailoverWatch {
  private readonly logger = new Logger('Database');
  private readonly schemas = new Map<string, ModuleSchema>();
  private readonly known: Map<string, Heartbeat>;
  private readonly readings = new Map<string, Reading>();
  private readonly servers = new WeakMap<ClientBase, Server>();
  private readonly listeners: { readonly module: string | undefined; readonly call: () => void }[] =
    [];
  /** At first, it stands for the last writes of a process that has ended before its heartbeat. */
  private hasWritten = true;
  private beatenAt = -Infinity;
  private checkedAt = -Infinity;
  private loggedFor: string | undefined;
  private readonly peers: Peers | undefined;
  private readonly trail = new CommitTrail();
  /** The trail costs a round trip for each commit, so only a synchronous replica gets one. */
  private keepsTrail = false;
  private rollCalledAt = -Infinity;
  private verdict: { readonly serverId: string; readonly isProven: Promise<boolean> } | undefined;
  private readonly switchoverListeners: (() => void)[] = [];

  constructor(
    @Inject(databaseConfig.KEY) { heartbeats, peers }: ConfigType<typeof databaseConfig>,
    private readonly probe: RowProbe,
  ) {
    this.peers = peers;
    this.known = new Map(
      [...(heartbeats ?? [])].filter(([, each]) => isPlausible(each, Date.now())),
    );
  }

  /** The newest heartbeat that the process knows of each module. Postgres has confirmed it. */
  get heartbeats(): ReadonlyMap<string, Heartbeat> {
    return this.known;
  }

  /** The latest failover of any of the process's schemas. */
  get lastFailover(): FailoverWindow | undefined {
    const windows = [...this.readings.values()].flatMap(({ stored }) => stored.lastFailover ?? []);
    return windows.sort((one, other) => one.until.localeCompare(other.until)).at(-1);
  }

  /** The last reading of a module's heartbeat. The module's first connection takes one. */
  readingOf(module: string): Reading {
    return this.readings.get(module)!;
  }

  /** Whether a module's rows were compared with the state topics, on the present server. */
  isCompared(module: string): boolean {
    const { stored, server } = this.readingOf(module);
    return !stored.isPending && stored.comparedOn === server.id;
  }

  /** Ask inside a transaction: only then is its connection sure to be checked. */
  standingOf(module: string): Standing {
    const { stored, server } = this.readingOf(module);
    return standingOf(stored, server);
  }

  /**
   * Calls `listener` after each failover of a module's schema. It must drop what it remembers of
   * the rows, and must not throw. By then, the schema rejects the writes of all former owners.
   */
  onFailover(module: string, listener: () => void): void {
    this.listeners.push({ module, call: listener });
  }

  /** Like `onFailover`, for any of the process's schemas. They are all on one server. */
  onAnyFailover(listener: () => void): void {
    this.listeners.push({ module: undefined, call: listener });
  }

  /** Calls `listener` when the process finds all its commits on a promoted server. */
  onSwitchover(listener: () => void): void {
    this.switchoverListeners.push(listener);
  }

  /** Checks a connection that is new to a module, and records any failover. @throws the errors of `pg` */
  async admit(client: ClientBase, schema: ModuleSchema): Promise<void> {
    this.schemas.set(schema.module, schema);
    const server = await serverOf(client);
    this.servers.set(client, server);
    await this.trail.reach(server, () => replayedPosition(client));
    await this.check(client, [schema.module]);
  }

  /**
   * Notes where a connection's commit is in the WAL. The process may rely on it only afterwards.
   * @throws DatabaseUnavailable if the server is no longer the primary; the errors of `pg`
   */
  async noteCommit(client: ClientBase): Promise<void> {
    await this.followWal(client);
    if (this.trail.hasLeft(this.servers.get(client)!)) throw new DatabaseUnavailable();
  }

  /** The process may have changed a row, so the next `beat` stores a heartbeat. */
  noteWrite(): void {
    this.hasWritten = true;
  }

  /**
   * Stores a heartbeat in all schemas, if one is due, and checks the schemas of idle modules,
   * which open no connection. A busy or unavailable pool postpones it.
   * @throws the errors of `pg`
   */
  async beat(): Promise<void> {
    const modules = this.modules;
    const isWaiting = modules.some((module) => !this.isCompared(module));
    const isDue = this.hasWritten || isWaiting || performance.now() - this.beatenAt >= IDLE_BEAT_MS;
    if (!isDue && performance.now() - this.checkedAt < IDLE_CHECK_MS) return;
    await this.probe.borrow(async (client) => {
      const { hasWritten } = this;
      // A write that ends from now on may come after this heartbeat.
      this.hasWritten = false;
      this.checkedAt = performance.now();
      try {
        await this.check(client, modules);
        if (isDue || hasWritten) await this.store(client, modules, hasWritten);
      } catch (error) {
        this.hasWritten ||= hasWritten;
        this.checkedAt = -Infinity;
        throw error;
      }
    });
  }

  /**
   * Records a failover that only a state topic has revealed. A busy pool postpones it, and the next
   * comparison then calls again. @throws the errors of `pg`
   */
  async report(): Promise<void> {
    await this.probe.borrow((client) => this.check(client, this.modules, true));
  }

  /** Takes a row that the process has read or written, unless it knows a later one. */
  adopt(module: string, stored: StoredHeartbeat, server: Server): void {
    const known = this.known.get(module);
    if (known !== undefined && isBefore(stored, known)) return;
    const former = this.readings.get(module);
    const isNewEpoch = stored.epoch > (former?.stored.epoch ?? Infinity);
    // The other schemas share this one's server, and their polls open no connection of their own.
    if (isNewEpoch || former?.server.id !== server.id) this.checkedAt = -Infinity;
    this.known.set(module, { epoch: stored.epoch, number: stored.number });
    this.readings.set(module, { stored, server });
    if (isNewEpoch)
      for (const each of this.listeners) if ((each.module ?? module) === module) each.call();
  }

  private get modules(): readonly string[] {
    return [...this.readings.keys()].sort();
  }

  private async store(client: ClientBase, modules: readonly string[], hasWritten: boolean) {
    const server = this.servers.get(client)!;
    const rows = await storeHeartbeats(client, modules, server, hasWritten);
    for (const [at, stored] of rows.entries()) if (stored) this.adopt(modules[at]!, stored, server);
    this.beatenAt = performance.now();
  }

  /** @param isReported whether a state topic has proved a loss */
  private async check(client: ClientBase, modules: readonly string[], isReported = false) {
    const server = this.servers.get(client)!;
    // Another connection may store a heartbeat after this one has read the rows.
    const knownBefore = new Map(this.known);
    const rows = await readHeartbeats(client, modules);
    for (const [at, module] of modules.entries()) {
      const known = knownBefore.get(module);
      const isLost = (row: StoredHeartbeat): boolean =>
        hasFailedOver(row, server, known) ||
        this.wasPassedOver(module, row, server) ||
        (isReported && standingOf(row, server) === 'restarted');
      let stored = rows[at]!;
      const mark = this.trail.survivedOn(server);
      if (mark?.timeline === stored.timeline && (await this.isProven(server, mark)))
        stored = await recordSwitchover(client, module, mark.timeline, server.timeline);
      if (isLost(stored)) {
        this.peers?.objectTo(server.id);
        const epochAfter = (row: StoredHeartbeat) =>
          isLost(row) ? nextEpoch(row, known, Date.now()) : undefined;
        const { afterFailover } = this.schemas.get(module)!;
        stored = await recordFailover(client, { module, server, epochAfter, afterFailover });
      }
      if (stored.isPending) this.logOnce(stored.lastFailover!, server);
      this.adopt(module, stored, server);
    }
    const isSynchronous = rows.some((row) => row.isSynchronous);
    this.keepsTrail = isSynchronous && server.timeline !== '' && this.peers !== undefined;
    await this.followWal(client);
    if (this.keepsTrail && performance.now() - this.rollCalledAt >= ROLL_CALL_EVERY_MS) {
      this.rollCalledAt = performance.now();
      this.peers!.callRoll();
    }
  }

  private async followWal(client: ClientBase): Promise<void> {
    if (!this.keepsTrail) return this.trail.interrupt();
    const { timeline } = this.servers.get(client)!;
    await this.trail.extend(timeline, this.peers!.departures(), () => writtenPosition(client));
  }

  /** Vouches for a server, once. @returns whether it has the commits of all processes */
  private isProven(server: Server, mark: Mark): Promise<boolean> {
    if (this.verdict?.serverId !== server.id)
      this.verdict = { serverId: server.id, isProven: this.prove(server, mark) };
    return this.verdict.isProven;
  }

  private async prove(server: Server, mark: Mark): Promise<boolean> {
    for (const listener of this.switchoverListeners) listener();
    const haveAllVouched = await this.peers!.vouchFor(server.id, [...this.schemas.keys()]);
    // A process that has left since the mark may have written behind it.
    const isProven = haveAllVouched && this.peers!.departures() === mark.departures;
    if (isProven) this.logger.log('Postgres has switched over to a replica, and has lost nothing.');
    else
      this.logger.warn(
        'The promoted Postgres has all commits of this process. But not every other process has confirmed the same, so it counts as a failover.',
      );
    return isProven;
  }

  /** Whether the others have accepted a promotion that this process cannot vouch for. */
  private wasPassedOver(module: string, row: StoredHeartbeat, server: Server): boolean {
    const former = this.readings.get(module);
    if (former === undefined || former.server.timeline === server.timeline) return false;
    const isAccepted = row.timeline !== null && row.epoch === former.stored.epoch;
    return isAccepted && this.trail.survivedOn(server) === undefined;
  }

  private logOnce(window: FailoverWindow, server: Server): void {
    if (this.loggedFor !== server.id) this.logger.warn(describeFailover(window));
    this.loggedFor = server.id;
  }
}
