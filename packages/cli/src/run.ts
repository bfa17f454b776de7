import { CommanderError, type Command as PlainCommand } from 'commander';
import { createRequire } from 'node:module';

import { Command, examplesText } from './command.js';
import { addApply } from './commands/apply.js';
import { addAudit } from './commands/audit.js';
import { addBackup } from './commands/backup.js';
import { addBatchJobs } from './commands/batch-jobs.js';
import { addCluster } from './commands/cluster.js';
import { addConfirmRestore } from './commands/confirm-restore.js';
import { addCopy } from './commands/copy.js';
import { addDeadLetters } from './commands/dead-letters.js';
import { addDeliveries } from './commands/deliveries.js';
import { addDev } from './commands/dev.js';
import { addDoctor } from './commands/doctor.js';
import { addEncryption } from './commands/encryption.js';
import { addExport } from './commands/export.js';
import { addFind } from './commands/find.js';
import { addGroups } from './commands/groups.js';
import { addJobs } from './commands/jobs.js';
import { addKafkaLogin } from './commands/kafka-login.js';
import { addKeys } from './commands/keys.js';
import { addListen } from './commands/listen.js';
import { addMap } from './commands/map.js';
import { addMigrate } from './commands/migrate.js';
import { addPublish } from './commands/publish.js';
import { addResend } from './commands/resend.js';
import { addScheduledEvents } from './commands/scheduled-events.js';
import { addSchedules } from './commands/schedules.js';
import { addSeek } from './commands/seek.js';
import { addServe } from './commands/serve.js';
import { addSources } from './commands/sources.js';
import { addSubscriptions } from './commands/subscriptions.js';
import { addTail } from './commands/tail.js';
import { addTenants } from './commands/tenants.js';
import { addTimeline } from './commands/timeline.js';
import { addTopics } from './commands/topics.js';
import { ExitCode, failureOf } from './failure.js';
import type { Host } from './host.js';
import { Session, type GlobalOptions } from './session.js';
import { atLeast } from './values.js';

const { version } = createRequire(import.meta.url)('../package.json') as { version: string };

const commands = [
  addPublish,
  addTail,
  addFind,
  addCopy,
  addExport,
  addListen,
  addTopics,
  addSubscriptions,
  addScheduledEvents,
  addSchedules,
  addSources,
  addApply,
  addJobs,
  addBatchJobs,
  addTimeline,
  addGroups,
  addMap,
  addDeliveries,
  addDeadLetters,
  addSeek,
  addResend,
  addKeys,
  addConfirmRestore,
  addTenants,
  addEncryption,
  addAudit,
  addCluster,
  addDoctor,
];

const FOOTER = `
The key is MILLRACE_API_KEY, or for a local address .millrace/admin.key.
In the folder of a running "millrace dev", commands find its address and key.

Exit codes: 0 done, 1 failed, 2 wrong usage, 3 Millrace is down, 4 key rejected,
5 events are missing (a gap), 130 interrupted, 141 output closed.
${examplesText('topics create orders', `publish orders '{"order":7}'`, 'tail orders --from earliest', 'help export')}`;

const rootOf = ({ stdout, stderr }: Host): Command =>
  new Command('millrace')
    .description(
      'You publish events to a topic. Subscriptions deliver them as a stream, a queue, webhooks or files.',
    )
    .version(version)
    .option('--url <url>', "Millrace's address (default: MILLRACE_URL, else http://127.0.0.1:8080)")
    .option('--json', 'print each result as one line of JSON')
    .option('--patience <seconds>', 'how long to wait while Millrace is down', atLeast(1), 30)
    .addHelpText('after', FOOTER)
    .configureHelp({ showGlobalOptions: true })
    .configureOutput({
      writeOut: (text) => stdout.write(text),
      writeErr: (text) => stderr.write(text),
    })
    .showHelpAfterError('Add --help for the options and examples.')
    .exitOverride();

/** Commander would pass a mistyped subcommand to the default one, and blame that one's arguments. */
function requireKnownSubcommand(parent: PlainCommand): void {
  const [word] = parent.args;
  const names = parent.commands.map((each) => each.name());
  if (word !== undefined && !word.startsWith('-') && !names.includes(word))
    parent.error(`error: unknown command '${word}'. Choose one of: ${names.join(', ')}.`);
}

/** The tree of all commands, which is also the source of docs/reference/cli.md. */
export function programOf(host: Host, session: () => Session): Command {
  const program = rootOf(host);
  for (const add of [addDev, addServe, addBackup, addMigrate, addKafkaLogin]) add(program, host);
  for (const add of commands) add(program, session);
  for (const each of program.commands) each.hook('preSubcommand', requireKnownSubcommand);
  return program;
}

/** Runs a command line and returns its exit code. */
export async function run(args: readonly string[], host: Host): Promise<number> {
  // A result gets its error from the write's callback. A note has no other place to go.
  for (const stream of [host.stdout, host.stderr]) stream.on('error', () => {});
  let session: Session | undefined;
  const program: Command = programOf(
    host,
    () => (session ??= new Session(host, program.opts<GlobalOptions>())),
  );
  try {
    await program.parseAsync(args, { from: 'user' });
    return ExitCode.done;
  } catch (error) {
    if (error instanceof CommanderError)
      return error.exitCode === 0 ? ExitCode.done : ExitCode.usage;
    const { kind, message } = failureOf(session?.signal.reason ?? error);
    if (kind !== 'outputClosed' && kind !== 'interrupted') host.stderr.write(`error: ${message}\n`);
    return ExitCode[kind];
  } finally {
    session?.close();
  }
}
