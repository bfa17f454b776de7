import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Readable, Writable } from 'node:stream';
import { pathToFileURL } from 'node:url';

import { Failure } from './failure.js';

/** How far a backup or a restore is. */
export interface BackupProgress {
  readonly step: string;
  readonly doneBytes: number;
  readonly totalBytes?: number;
}

/** The result of a backup, a restore or a check. */
export interface BackupOutcome {
  readonly file: string;
  readonly sizeBytes: number;
  readonly startedAt: Date;
  readonly dataDir?: string;
  readonly warnings: readonly string[];
}

/** The commands for archives. */
export type BackupCommands = Record<
  'backUp' | 'restore' | 'check',
  (request: {
    readonly file: string;
    readonly dataDir?: string;
    readonly stdin: Readable;
    readonly stdout: Writable;
    readonly signal: AbortSignal;
    readonly onProgress: (progress: BackupProgress) => void;
  }) => Promise<BackupOutcome>
>;

/** The options of `millrace migrate`. */
export interface MigrateOptions {
  readonly kafka?: string;
  readonly database?: string;
  readonly dataDir?: string;
  readonly dryRun?: boolean;
}

/** The export `commands` of the server's program `backup`. */
export interface DataCommands extends BackupCommands {
  kafkaLogin(request: { readonly dataDir?: string }): Promise<Record<string, string>>;
  tryKafka(): Promise<readonly { name: string; ok: boolean; detail: string }[]>;
  migrate(
    request: MigrateOptions & {
      readonly signal: AbortSignal;
      readonly log: Record<'log' | 'warn' | 'error', (line: string) => void>;
      readonly onProgress: (progress: BackupProgress) => void;
    },
  ): Promise<{ readonly dataDir: string; readonly targets: Partial<Record<string, string>> }>;
}

/**
 * The URL of a program of the server. The package `millrace` finds its own. So does
 * `@millrace/cli` beside it, because either of the two may have got the command's name.
 * @throws Failure if there is no server
 */
export function findServer(program: 'serve' | 'backup'): string {
  // Only a checkout has the sources.
  if (existsSync(new URL('../src/main.ts', import.meta.url)))
    return new URL(`../../../scripts/${program}.mjs`, import.meta.url).href;
  try {
    return pathToFileURL(createRequire(import.meta.url).resolve(`millrace/${program}`)).href;
  } catch {
    throw new Failure(
      'usage',
      'The server is not in @millrace/cli: for this command, install the tarball of the package `millrace` instead.',
    );
  }
}
