import type { KafkaSettings } from '#lib/config/kafka.config.js';
import { describeDatabase, withSession } from '#lib/database/session.js';
import type { Watch } from '../backup/back-up.js';
import { changedHomes, schemasIn } from '../database/bind-database.js';
import { InstallationTopic } from '../database/installation-topic.js';
import { modulesWithSchema } from '../database/pool-sizes.js';
import { readMarks } from '../database/stored-marks.js';
import type { PlatformLog } from '../supervised-process.js';
import { databaseGate, requireOpen, type Gate } from './gates.js';
import { keepIdentity } from './keep-identity.js';
import { LogMove } from './log/log-move.js';
import { MigrationFailed } from './migrate.errors.js';
import * as files from './move-files.js';
import { checkDatabaseCopy, copyDatabase } from './postgres/copy-database.js';

interface Servers {
  readonly kafka: KafkaSettings;
  readonly database: string;
}

/** A move between running servers. One that stays is the same in `from` and `to`. */
export interface MovePlan extends Watch {
  readonly dataDir: string;
  readonly move: files.Move;
  readonly from: Servers;
  readonly to: Servers;
  readonly dryRun?: boolean;
  readonly log: PlatformLog;
}

/** The move of one server. Each method may be repeated after a kill. */
interface Part {
  readonly name: string;
  readonly gate: Gate;
  /** Only reads. @param isResumed whether this move has closed the gate before */
  check(isResumed: boolean): Promise<void>;
  copy(): Promise<void>;
  /** Makes the copy the successor of the original, when all parts are copied. */
  bind(): Promise<void>;
  close?(): void;
}

const schemasAt = (url: string) =>
  withSession(url, (session) => schemasIn(session, { modules: modulesWithSchema }));

/**
 * One run of `millrace migrate`. docs/design/start.md#moving-to-other-servers explains the order of
 * its steps.
 */
export class MoveSteps {
  private readonly source: InstallationTopic;
  private readonly target: InstallationTopic;
  private readonly parts: Part[] = [];

  constructor(private readonly plan: MovePlan) {
    const { from, to, log, signal, move } = plan;
    this.source = new InstallationTopic(from.kafka, log, signal);
    this.target = new InstallationTopic(to.kafka, log, signal);
    if (move.targets.kafka) this.parts.push(this.kafkaPart(move.targets.kafka));
    if (move.targets.postgres) this.parts.push(this.databasePart(move.targets.postgres));
  }

  /** Goes on where the last run has ended. Call it once. */
  async run(): Promise<void> {
    const { dataDir, move, dryRun } = this.plan;
    try {
      const isCopied = files.serversIn(move.targets).some((each) => files.hasMoved(dataDir, each));
      if (!isCopied) await this.check();
      if (dryRun) return;
      if (!isCopied) await this.copy();
      await this.finish();
    } finally {
      for (const part of this.parts) part.close?.();
      await Promise.all([this.source.close(), this.target.close()]);
    }
  }

  private async check(): Promise<void> {
    await this.requireOneInstallation();
    for (const part of this.parts)
      await this.step(`Checking ${part.name}`, async () => part.check(await this.isClosed(part)));
  }

  private async copy(): Promise<void> {
    const { dataDir, move } = this.plan;
    await files.saveMove(dataDir, move);
    for (const part of this.parts)
      if (!(await this.isClosed(part)))
        await this.step(`Reserving ${part.name}`, () => part.gate.close(move.id));
    for (const part of this.parts) await this.step(`Copying to ${part.name}`, () => part.copy());
  }

  private async finish(): Promise<void> {
    const { dataDir, move } = this.plan;
    await this.step('Marking the old data as moved', () => files.noteCopied(dataDir, move));
    // Millrace may already run behind an open gate.
    const closed: Part[] = [];
    for (const part of this.parts) if (await this.isClosed(part)) closed.push(part);
    for (const part of closed) await this.step(`Binding ${part.name}`, () => part.bind());
    for (const { name, gate } of closed)
      await this.step(`Releasing ${name}`, () => gate.open(move.id));
    await this.step('Ending the move', () => files.noteEnded(dataDir));
  }

  private async step(title: string, work: () => Promise<void>): Promise<void> {
    this.plan.log.log(title);
    this.plan.signal.throwIfAborted();
    await work();
  }

  /** @throws StartRefused if another move has closed the gate */
  private async isClosed({ name, gate }: Part): Promise<boolean> {
    const id = await gate.closedBy();
    if (id !== this.plan.move.id) requireOpen(name, id);
    return id !== undefined;
  }

  /** A wrong variable, or a folder that an earlier move by hand has left, must not become the copy. */
  private async requireOneInstallation(): Promise<void> {
    const { kafka, database } = this.plan.from;
    if (await this.source.exists()) {
      const { homes, moved } = await this.source.read();
      const { topicId } = await this.source.leaders();
      // The marks name the former Kafka until the first start after its move.
      const ids = [topicId, moved.find((each) => each.topicId === topicId)?.formerId];
      const marks = await withSession(database, (session) => readMarks(session, modulesWithSchema));
      const schemas = await schemasAt(database);
      const isAtHome = schemas.every(({ module, place }) => homes.get(module)?.place === place);
      if (isAtHome && marks.length > 0 && marks.every((mark) => ids.includes(mark.topicId))) return;
    }
    throw new MigrationFailed(
      `Millrace did not last run with ${describeDatabase(database)} and the Kafka at ${kafka.brokers.join(',')} (prefix "${kafka.prefix}"). Set DATABASE_URL, KAFKA_BROKERS and MILLRACE_KAFKA_PREFIX as at its last start.`,
    );
  }

  private kafkaPart(name: string): Part {
    const { dataDir, move, from, to, log, signal } = this.plan;
    const logMove = new LogMove({
      ...this.plan,
      source: from.kafka,
      target: to.kafka,
      prefix: to.kafka.prefix,
      notes: move.notes ?? {},
      save: (notes) => files.saveMove(dataDir, { ...move, notes }),
    });
    return {
      name,
      gate: this.target.gate,
      check: async () => {
        const { problems, warnings, records, topics, groups } = await logMove.check();
        for (const warning of warnings) log.warn(warning);
        if (problems.length > 0) throw new MigrationFailed(problems.join('\n'));
        log.log(`Found ${records} records in ${topics} topics, and ${groups} consumer groups`);
      },
      copy: async () => void (await logMove.copy()),
      bind: () => keepIdentity(from.kafka, to.kafka, log, signal),
      close: () => logMove.close(),
    };
  }

  private databasePart(name: string): Part {
    const { from, to, log } = this.plan;
    const copy = { ...this.plan, source: from.database, target: to.database };
    return {
      name,
      gate: databaseGate(to.database),
      check: (isResumed) => checkDatabaseCopy(copy, isResumed),
      copy: async () => log.log(`Copied ${await copyDatabase(copy)} rows with equal checksums`),
      // Otherwise the first start would take the copy for a restored backup, and end all tokens.
      bind: async () => {
        const homes = changedHomes(await this.target.read(), await schemasAt(to.database));
        await this.target.write({ homes });
      },
    };
  }
}
