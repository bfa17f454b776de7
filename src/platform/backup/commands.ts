/** What `millrace backup`, `restore`, `migrate`, `kafka-login` and `doctor` call. They read the settings as a start does. */
import 'reflect-metadata';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Readable, Writable } from 'node:stream';

import { loadEnvFile } from '#lib/config/env-file.js';
import { storageConfig, type StorageSettings } from '#lib/config/storage.config.js';
import { errorCode } from '#lib/errors/error-code.js';
import { loginVariables, readBrokerLogin } from '../broker-login.js';
import type { MigrateRequest } from '../migrate/migrate.js';
import { RESTORE_WARNING } from './after-restore.js';
import { backUp, type Backup, type Watch } from './back-up.js';
import { BackupFailed } from './backup.errors.js';
import { check, restore } from './restore.js';

const KEYS = { MILLRACE_ADMIN_KEY: 'admin.key', MILLRACE_ENCRYPTION_KEY: 'encryption.key' };
const OWN_SERVERS = { DATABASE_URL: 'Postgres', KAFKA_BROKERS: 'Kafka' };

/** The arguments of a command. */
export interface Request extends Watch {
  /** `-`: one of the two streams. */
  readonly file: string;
  readonly stdin: Readable;
  readonly stdout: Writable;
  /** Default: `MILLRACE_DATA_DIR`. */
  readonly dataDir?: string;
}

/** The result of a command. */
export interface Outcome extends Backup {
  readonly dataDir?: string;
  /** Warnings about data that the archive lacks, and changes that a restore undoes. */
  readonly warnings: readonly string[];
}

async function storageOf({ dataDir }: Pick<Request, 'dataDir'>): Promise<StorageSettings> {
  await loadEnvFile();
  return storageConfig(process.env, dataDir === undefined ? {} : { dataDir: resolve(dataDir) });
}

const sourceOf = ({ file, stdin }: Request) => (file === '-' ? stdin : file);

/** For `catch`. Node's own message has no path if a write fails. */
const explainWritesTo =
  (place: string) =>
  (cause: unknown): never => {
    const code = errorCode(cause) ?? '';
    if (['ENOSPC', 'EDQUOT', 'EFBIG'].includes(code))
      throw new BackupFailed(`There is not enough room for ${place} (${code}).`, { cause });
    if (code !== 'EACCES') throw cause;
    const { path = place } = cause as NodeJS.ErrnoException;
    throw new BackupFailed(
      `This user may not use ${path}: run the command as its owner or as root.`,
    );
  };

const keyWarnings = (dataDir: string): string[] =>
  Object.entries(KEYS)
    .filter(([variable, name]) => process.env[variable] || !existsSync(join(dataDir, name)))
    .map(([variable]) => `The archive lacks the key in ${variable}: keep it with the backup.`);

const missingKeys = (dataDir: string): string[] =>
  Object.entries(KEYS)
    .filter(([, name]) => !existsSync(join(dataDir, name)))
    .map(([variable, name]) => `The archive has no ${name}: start with the former ${variable}.`);

const serverWarnings = (): string[] =>
  Object.entries(OWN_SERVERS)
    .filter(([variable]) => process.env[variable])
    .map(([name, server]) => `${name} is set, but the archive has only the embedded ${server}.`);

/** The commands. Each rejects with an error whose message is for the operator. */
export const commands = {
  async backUp(request: Request): Promise<Outcome> {
    const { file } = request;
    const storage = await storageOf(request);
    const { dataDir } = storage;
    const [target, name] = file === '-' ? [request.stdout, 'the output'] : [file, file];
    const backup = await backUp(target, storage, request).catch(explainWritesTo(name));
    return { ...backup, dataDir, warnings: [...keyWarnings(dataDir), ...serverWarnings()] };
  },

  async restore(request: Request): Promise<Outcome> {
    const { dataDir } = await storageOf(request);
    const backup = await restore(sourceOf(request), dataDir, request).catch(
      explainWritesTo(dataDir),
    );
    return { ...backup, dataDir, warnings: [...missingKeys(dataDir), RESTORE_WARNING] };
  },

  async check(request: Request): Promise<Outcome> {
    return { ...(await check(sourceOf(request), request)), warnings: [] };
  },

  async migrate(request: MigrateRequest & Pick<Request, 'dataDir'>) {
    const { dataDir } = await storageOf(request);
    // A backup needs neither the Kafka client nor the modules.
    const { migrate } = await import('../migrate/migrate.js');
    return { dataDir, targets: await migrate(dataDir, request, process.env) };
  },

  async kafkaLogin(request: Pick<Request, 'dataDir'>): Promise<Record<string, string>> {
    const { dataDir } = await storageOf(request);
    return loginVariables(await readBrokerLogin(dataDir).catch(explainWritesTo(dataDir)));
  },

  async tryKafka() {
    await loadEnvFile();
    return (await import('../kafka-trial.js')).tryKafka(process.env);
  },
};
