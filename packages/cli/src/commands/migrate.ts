import type { Command } from '../command.js';
import { Failure } from '../failure.js';
import type { Host } from '../host.js';
import type { MigrateOptions } from '../server.js';
import type { GlobalOptions } from '../session.js';
import { DATA_DIR, reporterOf } from './backup.js';
import { notEmpty, refuseOptionsOfClients } from './serve.js';

/** Adds `millrace migrate`. It uses the data directory, not the API. */
export function addMigrate(program: Command, host: Host): void {
  async function run(options: MigrateOptions): Promise<void> {
    refuseOptionsOfClients(program, 'migrate', ['--json']);
    const { kafka, database, dryRun = false } = options;
    if (!kafka && !database) throw new Failure('usage', 'Give --kafka, --database or both.');
    const { stdout, stderr, signal } = host;
    const warn = (line: string) => stderr.write(`warning: ${line}\n`);
    const log = { log: (line: string) => stderr.write(`${line}\n`), warn, error: warn };
    const commands = await host.backups();
    const request = { ...options, signal, log, onProgress: reporterOf(host) };
    const outcome = await commands.migrate(request).catch((error: unknown) => {
      throw signal.aborted ? new Failure('interrupted', 'Interrupted.') : error;
    });
    const way = `${outcome.dataDir} to ${Object.values(outcome.targets).join(' and ')}`;
    const variables = [kafka && 'KAFKA_BROKERS', database && 'DATABASE_URL'].filter(Boolean);
    const text = dryRun
      ? `All checks have passed. Without --dry-run, the command moves ${way}.`
      : `Moved ${way}. Start Millrace with ${variables.join(' and ')}, and with its former admin key and encryption key.`;
    const { json } = program.opts<GlobalOptions>();
    stdout.write(`${json ? JSON.stringify({ ...outcome, dryRun }) : text}\n`);
  }

  program
    .command('migrate')
    .summary('move from the embedded servers to your own Kafka and Postgres')
    .description(
      "Copies the embedded broker, the embedded Postgres or both, and compares the copies. Stop Millrace first, and run it as Millrace's user, with the variables of a start. If it is interrupted, run it again. The old data stays, and refuses a start.",
    )
    .option('--kafka <brokers>', 'host:port,…; the KAFKA_… variables say how to sign in', notEmpty)
    .option('--database <url>', 'an empty database; PGPASSWORD may hold the password', notEmpty)
    .option(DATA_DIR, 'what to move (default: MILLRACE_DATA_DIR, else .millrace)', notEmpty)
    .option('--dry-run', 'only check rights, versions and names')
    .configureHelp({ showGlobalOptions: false })
    .examples(
      'migrate --kafka kafka-1:9092 --database postgres://millrace@db/millrace --dry-run',
      'migrate --kafka kafka-1:9092,kafka-2:9092',
    )
    .action(run);
}
