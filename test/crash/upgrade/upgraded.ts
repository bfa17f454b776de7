import { execFile, fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { Client } from 'pg';

import { freshDatabase, type TestDatabase } from '../../support/fresh-database.js';
import type { Layout } from '../../support/installation.js';
import { call } from '../support/rest.js';

const scripts = join(import.meta.dirname, '../../../scripts');
const recorded = join(import.meta.dirname, 'recorded');

/** What the recorded installation held; see record.mjs. */
export interface Facts {
  readonly adminKey: string;
  readonly encryptionKey: string;
  /** Events in the topic; their ids count from 0. */
  readonly events: number;
  /** Events that the stream's reader has committed. */
  readonly read: number;
  /** An API key that may publish. */
  readonly key: string;
  /** The signing secret of the paused webhook. */
  readonly secret: string;
}

async function restoreDatabase(folder: string): Promise<TestDatabase> {
  const database = await freshDatabase();
  const client = new Client({ connectionString: database.url });
  await client.connect();
  const sql = await readFile(join(folder, 'database.sql.gz'));
  await client.query(gunzipSync(sql).toString());
  await client.end();
  return database;
}

/** An installation of an earlier release, started with this one. */
export class Upgraded {
  private constructor(
    readonly facts: Facts,
    private readonly database: TestDatabase,
    private readonly dataDir: string,
    private readonly child: ChildProcess,
    private readonly url: string,
  ) {}

  /** @param release a folder of `recorded` */
  static async start(release: string, layout: Layout): Promise<Upgraded> {
    const folder = join(recorded, release);
    const database = await restoreDatabase(folder);
    const dataDir = await mkdtemp(join(tmpdir(), 'millrace-upgrade-'));
    const facts = JSON.parse(await readFile(join(folder, 'facts.json'), 'utf8')) as Facts;
    const archive = join(folder, 'kafka.tar.gz');
    await promisify(execFile)('tar', ['--extract', `--file=${archive}`, `--directory=${dataDir}`]);
    const script = layout === 'together' ? 'start.mjs' : 'start-split.mjs';
    const child = fork(join(scripts, script), [], {
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      env: {
        ...process.env,
        DATABASE_URL: database.url,
        MILLRACE_DATA_DIR: dataDir,
        MILLRACE_HTTP_PORT: '0',
        MILLRACE_KAFKA_PORT: '0',
        MILLRACE_ADMIN_KEY: facts.adminKey,
        MILLRACE_ENCRYPTION_KEY: facts.encryptionKey,
        MILLRACE_WEBHOOK_ALLOW_CIDRS: '127.0.0.0/8',
        MILLRACE_LOG_LEVEL: process.env['MILLRACE_TEST_LOG_LEVEL'] ?? 'fatal',
      },
    });
    const [message] = (await once(child, 'message')) as [{ url: string }];
    return new Upgraded(facts, database, dataDir, child, message.url);
  }

  /** Calls REST; with the admin key unless told. Rejects for other answers than 2xx. */
  call<Body = unknown>(method: string, path: string, json?: unknown, key = this.facts.adminKey) {
    return call<Body>({ url: this.url, adminKey: key }, method, path, json);
  }

  async stop(): Promise<void> {
    const ended = once(this.child, 'exit');
    this.child.kill('SIGINT');
    await ended;
    await this.database.drop();
    await rm(this.dataDir, { recursive: true });
  }
}
