import type { Command } from '../command.js';
import { Failure } from '../failure.js';
import type { Host } from '../host.js';
import type { BackupCommands, BackupOutcome, BackupProgress } from '../server.js';
import type { GlobalOptions } from '../session.js';
import { size } from '../text.js';
import { notEmpty, refuseOptionsOfClients } from './serve.js';

const PROGRESS_MS = 2_000;
/** The option that names a data directory. */
export const DATA_DIR = '--data-dir <directory>';

interface Options {
  readonly dataDir?: string;
  readonly check?: boolean;
}

/** Reports each new step, and a long one at intervals. */
export function reporterOf({ stderr }: Host): (progress: BackupProgress) => void {
  let last = { step: '', at: 0 };
  return ({ step, doneBytes, totalBytes }) => {
    const at = performance.now();
    if (step === last.step && at - last.at < PROGRESS_MS) return;
    const done = step === last.step && totalBytes !== undefined ? `${size(doneBytes)} of ` : '';
    stderr.write(`${step}: ${done}${size(totalBytes ?? doneBytes)}\n`);
    last = { step, at };
  };
}

const nameOf = (file: string): string => (file === '-' ? 'the piped archive' : file);

const RESULTS: Record<keyof BackupCommands, (outcome: BackupOutcome) => string> = {
  backUp: ({ file, sizeBytes }) =>
    `Wrote ${nameOf(file)} (${size(sizeBytes)}). It holds secrets. Keep it on another machine, with your MILLRACE_… variables, which are not in it.`,
  restore: ({ dataDir, startedAt }) =>
    `Restored the backup of ${startedAt.toISOString()} to ${dataDir}. Start Millrace there, with its former variables.`,
  check: ({ file, startedAt }) =>
    `Checked ${nameOf(file)}: it is a whole backup of ${startedAt.toISOString()}.`,
};

/** Adds `millrace backup` and `millrace restore`. They use the data directory, not the API. */
export function addBackup(program: Command, host: Host): void {
  async function run(name: keyof BackupCommands, file: string, { dataDir }: Options) {
    refuseOptionsOfClients(program, name === 'backUp' ? 'backup' : 'restore', ['--json']);
    const { stdin, stdout, stderr, signal } = host;
    if (file === '-' && (name === 'backUp' ? stdout : stdin).isTTY)
      throw new Failure('usage', 'A terminal cannot carry an archive. Use a pipe, or name a file.');
    const commands = await host.backups();
    const request = { file, dataDir, stdin, stdout, signal, onProgress: reporterOf(host) };
    const outcome = await commands[name](request).catch((error: unknown) => {
      throw signal.aborted ? new Failure('interrupted', 'Interrupted.') : error;
    });
    const { json } = program.opts<GlobalOptions>();
    const results = name === 'backUp' && file === '-' ? stderr : stdout;
    results.write(`${json ? JSON.stringify(outcome) : RESULTS[name](outcome)}\n`);
    for (const warning of outcome.warnings) stderr.write(`warning: ${warning}\n`);
  }

  program
    .command('backup')
    .summary('copy the embedded servers and the keys into an archive')
    .description(
      "Writes an archive of the data directory, with the embedded Postgres, the embedded broker and the keys. Millrace may be running. Run it on Millrace's machine, as its user or as root. It never replaces a file.",
    )
    .argument(
      '<target>',
      'a new file, a directory for a file named after the time, or - for standard output',
      notEmpty,
    )
    .option(DATA_DIR, 'what to copy (default: MILLRACE_DATA_DIR, else .millrace)', notEmpty)
    .configureHelp({ showGlobalOptions: false })
    .examples('backup millrace.tar.gz', 'backup /mnt/backups --data-dir /var/lib/millrace --json')
    .action((target: string, options: Options) => run('backUp', target, options));

  program
    .command('restore')
    .summary('check a backup, and unpack it into a new data directory')
    .description(
      'Checks an archive of `millrace backup`, and unpacks it into a data directory that is missing or empty. It never overwrites, and a damaged archive changes nothing.',
    )
    .argument('<file>', 'the archive; - for standard input', notEmpty)
    .option(DATA_DIR, 'where to unpack it (default: MILLRACE_DATA_DIR, else .millrace)', notEmpty)
    .option('--check', 'only check the archive')
    .configureHelp({ showGlobalOptions: false })
    .examples('restore millrace.tar.gz', 'restore millrace.tar.gz --check')
    .action((file: string, options: Options) =>
      run(options.check ? 'check' : 'restore', file, options),
    );
}
