import { resolve } from 'node:path';
import { declared } from './declared-variables.js';
import { defineNamespace } from './define-namespace.js';
import { SettingInvalid } from './start-refused.js';
import type { Variables } from './variables.js';

/** The data directory and its disk. */
export interface StorageSettings {
  /** Absolute path. */
  readonly dataDir: string;
  /**
   * Bytes of the data directory's disk that events must leave free. Undefined: no embedded server
   * uses that disk, or the platform has yet to choose the default.
   */
  readonly reserveBytes?: number;
  /** Bytes of queues' results in Postgres, for each tenant. Undefined: the default. */
  readonly resultBytes?: number;
  /** Bytes of stored failures in Postgres, for queues and again for webhooks. Undefined: the default. */
  readonly failureBytes?: number;
  /** How long dead letters and failed scheduled events stay at most. Undefined: no limit. */
  readonly failureSeconds?: number;
  /** The data is that of a test: the embedded broker does not wait for the disk. */
  readonly isDisposable?: boolean;
}

const TEN_YEARS = 315_360_000;

function failureSecondsOf(variables: Variables): number | undefined {
  const name = 'MILLRACE_FAILURES_SECONDS';
  const seconds = variables.integer(name, 1);
  if ((seconds ?? 0) <= TEN_YEARS) return seconds;
  throw new SettingInvalid(
    name,
    `must be at most ${TEN_YEARS} (ten years). For no limit, remove it`,
  );
}

/** The namespace `storage`: `MILLRACE_DATA_DIR`, and the variables about the use of disks. */
export const storageConfig = defineNamespace<StorageSettings>('storage', (variables) => ({
  dataDir: resolve(variables.text('MILLRACE_DATA_DIR', declared.MILLRACE_DATA_DIR.default)),
  reserveBytes: variables.integer('MILLRACE_DISK_RESERVE_BYTES', 0),
  resultBytes: variables.integer('MILLRACE_RESULTS_BYTES', 1_000_000),
  failureBytes: variables.integer('MILLRACE_FAILURES_BYTES', 1_000_000),
  failureSeconds: failureSecondsOf(variables),
  isDisposable: variables.flag('MILLRACE_DISPOSABLE'),
}));
