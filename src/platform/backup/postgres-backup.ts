import { readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';

import { sleep, unlessAborted } from '#lib/async/wait.js';
import { CONNECT_TIMEOUT_MS, STATEMENT_TIMEOUT_MS, TimelyClient } from '#lib/database/session.js';
import { errorCode } from '#lib/errors/error-code.js';
import { messageOf } from '#lib/errors/message-of.js';
import { moduleNames } from '#model/module-names.js';
import { CLUSTER_USER } from '../postgres/initialise-cluster.js';
import { entryOf } from './archive.js';
import { BackupFailed } from './backup.errors.js';
import type { Copier } from './copier.js';

const CONTROL_FILE = 'postgres/global/pg_control';
/** What Postgres's manual leaves out of a base backup, and the files that are added separately. */
const LEFT_OUT = new RegExp(
  [
    '^postgres/(postmaster\\.|backup_label)',
    '^postgres/pg_(dynshmem|notify|replslot|serial|snapshots|stat_tmp|subtrans)/',
    '^postgres/pg_wal/(?!(archive_status|summaries)$)',
    '/(pgsql_tmp|pg_internal\\.init)',
    `^${CONTROL_FILE}$`,
  ].join('|'),
);
const WAL_FILE = /^[\dA-F]{24}$/;
/** The line of postmaster.pid that has the port, from 0. */
const PORT_LINE = 3;

/** Shorter than the modules' `deadlock_timeout`, so the backup gives way, and never a module. */
const LOCK_WITHIN_MS = 500;
const LOCK_ATTEMPTS = 60;
/** After this time, Postgres also ends an autovacuum that is in the way. */
const DEADLOCK_CHECK_MS = 100;
/** `query_canceled` and `deadlock_detected`. */
const NOT_LOCKED = ['57014', '40P01'];

/** The end of a base backup. */
interface Stop {
  readonly label: string;
  readonly lastWalFile: string;
}

/**
 * A base backup of the running embedded Postgres, by its low-level API. Everything that it holds
 * in Postgres belongs to one session, and so ends if this process is killed.
 */
export class PostgresBackup {
  private constructor(
    private readonly client: TimelyClient,
    private readonly signal: AbortSignal,
  ) {}

  /** @throws the errors of the file system and of `pg`, if Postgres is not running */
  static async connect(dataDir: string, signal: AbortSignal): Promise<PostgresBackup> {
    const read = (path: string) => readFile(join(dataDir, path), 'utf8');
    const client = new TimelyClient({
      host: '127.0.0.1',
      port: Number((await read('postgres/postmaster.pid')).split('\n')[PORT_LINE]),
      user: CLUSTER_USER,
      password: (await read('postgres.password')).trim(),
      database: 'postgres',
      ssl: false,
      application_name: 'millrace backup',
      connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
      // A suspended backup must not keep its locks.
      idle_in_transaction_session_timeout: STATEMENT_TIMEOUT_MS,
    });
    await client.connect();
    return new PostgresBackup(client, signal);
  }

  /** @throws BackupFailed if another backup is running */
  async excludeOthers(): Promise<void> {
    const [lock] = await this.query<{ isMine: boolean }>(
      `SELECT pg_try_advisory_lock(hashtext('millrace.backup'), 0) AS "isMine"`,
    );
    if (!lock?.isMine) throw new BackupFailed('Another backup of this Millrace is running.');
  }

  /**
   * Copies the files and their write-ahead log.
   * @param atTheEnd runs at the moment that a restore returns to. Until it is done, no module
   *   publishes a message or handles an event (ADR 169).
   * @returns its result
   * @throws BackupFailed
   */
  async copy<T>(copier: Copier, atTheEnd: () => Promise<T>): Promise<T> {
    const slot = `'backup_' || pg_backend_pid()`;
    // A temporary slot keeps the log from the start of the backup.
    await this.query(`SELECT pg_create_physical_replication_slot(${slot}, true, true)`);
    await this.query(`SELECT pg_backup_start('millrace backup', fast => true)`);
    // The log repairs whatever changes meanwhile.
    const tolerance = { mayVanish: true, mayShrink: true };
    await copier.copy('Copying Postgres', await copier.list('postgres', LEFT_OUT), tolerance);
    await copier.add(entryOf(CONTROL_FILE, await readSteadily(join(copier.dataDir, CONTROL_FILE))));

    await this.holdMessages();
    const [stop] = await this.query<Stop>(
      `SELECT labelfile AS label, pg_walfile_name(lsn - 1) AS "lastWalFile"
       FROM pg_backup_stop(wait_for_archive => false)`,
    );
    const result = await atTheEnd();
    // It fails if the locks were lost meanwhile.
    await this.query('COMMIT');

    await copyLog(copier, stop!);
    // Postgres ends this session before it gives up the slot's files, so this proves their content.
    await this.query(`SELECT pg_drop_replication_slot(${slot})`);
    return result;
  }

  /** Ends the backup in Postgres, if it still runs. */
  close(): Promise<void> {
    return this.client.end();
  }

  /** Begins a transaction that blocks the writers of all inboxes and outboxes. */
  private async holdMessages(): Promise<void> {
    // Inboxes first, because a handler writes in that order.
    const tables = await this.query<{ name: string }>(
      `SELECT format('%I.%I', schemaname, tablename) AS name FROM pg_tables
       WHERE schemaname = ANY ($1) AND tablename IN ('inbox', 'outbox') ORDER BY tablename, schemaname`,
      [moduleNames],
    );
    if (tables.length === 0)
      throw new BackupFailed('Millrace has no tables yet: let it finish its first start.');
    const lock = `LOCK TABLE ${tables.map(({ name }) => name).join(', ')} IN SHARE MODE`;
    for (let attempt = 0; attempt < LOCK_ATTEMPTS; attempt += 1) {
      await this.query(`BEGIN; SET LOCAL deadlock_timeout = ${DEADLOCK_CHECK_MS};
         SET LOCAL statement_timeout = ${LOCK_WITHIN_MS}`);
      try {
        await this.query(`${lock}; SET LOCAL statement_timeout = 0`);
        return;
      } catch (error) {
        if (!NOT_LOCKED.includes(errorCode((error as Error).cause) ?? '')) throw error;
      }
      await this.query('ROLLBACK');
      await sleep(LOCK_WITHIN_MS, this.signal);
    }
    throw new BackupFailed('A transaction in Postgres does not end: run the backup again later.');
  }

  private async query<Row>(sql: string, parameters?: unknown[]): Promise<Row[]> {
    try {
      return (await unlessAborted(this.client.query(sql, parameters), this.signal)).rows as Row[];
    } catch (cause) {
      const reason = messageOf(cause);
      throw new BackupFailed(
        `Postgres has stopped or failed during the backup (${reason}): run it again, or see logs/postgres.log.`,
        { cause },
      );
    }
  }
}

/** A read beside a write can return half of each, and no log repairs the control file. */
async function readSteadily(path: string): Promise<Buffer> {
  for (;;) {
    const content = await readFile(path);
    if (content.equals(await readFile(path))) return content;
  }
}

/** Later files stay out, because a restore would replay them too. */
async function copyLog(copier: Copier, { label, lastWalFile }: Stop): Promise<void> {
  const [, first = ''] = /^START WAL LOCATION: .*\(file (\w+)\)/.exec(label) ?? [];
  const files = (await copier.list('postgres/pg_wal')).filter(({ path }) => {
    const name = basename(path);
    return WAL_FILE.test(name) && name >= first && name <= lastWalFile;
  });
  if (![first, lastWalFile].every((name) => files.some(({ path }) => basename(path) === name)))
    throw new BackupFailed('Postgres has removed a part of its log: run the backup again.');
  await copier.copy("Copying Postgres's log", files);
  await copier.add(entryOf('postgres/backup_label', Buffer.from(label)));
}
