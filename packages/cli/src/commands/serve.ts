import { InvalidArgumentError, Option } from 'commander';

import type { Command } from '../command.js';
import { Failure } from '../failure.js';
import type { Host } from '../host.js';

/** Each option only sets a variable, which the server checks. Secrets have no option. */
const SETTINGS = [
  ['--host <address>', 'MILLRACE_HTTP_HOST', 'listen on this address; default 127.0.0.1'],
  ['--port <port>', 'MILLRACE_HTTP_PORT', 'listen on this port; default 8080, or PORT for serve'],
  ['--data-dir <directory>', 'MILLRACE_DATA_DIR', 'keep keys and data here; default .millrace'],
  ['--kafka-port <port>', 'MILLRACE_KAFKA_PORT', "the embedded broker's port; default 9092"],
  ['--kafka-brokers <addresses>', 'KAFKA_BROKERS', 'use your own Kafka'],
  ['--modules <names>', 'MILLRACE_MODULES', 'run only these modules'],
  ['--log-level <level>', 'MILLRACE_LOG_LEVEL', 'such as warn or debug; default info'],
  ['--files-dir <directory>', 'MILLRACE_FILES_DIR', 'let subscriptions write files below it'],
  [
    '--webhook-allow-cidrs <blocks>',
    'MILLRACE_WEBHOOK_ALLOW_CIDRS',
    'let webhooks reach these private networks',
  ],
] as const;

/** The server takes an empty variable for a missing one, and would use its default. */
export function notEmpty(text: string): string {
  if (text.trim() === '') throw new InvalidArgumentError('It must not be empty.');
  return text;
}

/** Adds `millrace serve`. */
export function addServe(program: Command, host: Host): void {
  const command = program
    .command('serve')
    .summary('start Millrace')
    .description(
      'Starts Millrace and its console, with an embedded Postgres unless DATABASE_URL is set, and an embedded broker unless KAFKA_BROKERS is set. An option wins over its variable, and a variable over the file .env. Ctrl-C or SIGTERM drains and ends it.',
    )
    .configureHelp({ showGlobalOptions: false })
    .examples('serve', 'serve --host 0.0.0.0 --data-dir /var/lib/millrace')
    .action((): Promise<void> => {
      refuseOptionsOfClients(program, 'serve');
      return host.serve(variables);
    });
  const variables = addSettings(command);
}

/** Adds the server's options that match. @returns the variables, which parsing fills in */
export function addSettings(command: Command, wanted = /^/): Record<string, string> {
  const variables: Record<string, string> = {};
  for (const [flags, variable, meaning] of SETTINGS.filter(([each]) => wanted.test(each))) {
    const option = new Option(flags, `${meaning} (${variable})`);
    command.addOption(option.argParser((text) => (variables[variable] = notEmpty(text))));
  }
  return variables;
}

/** For a command that uses no API. @param allowed the global options that it takes */
export function refuseOptionsOfClients(
  program: Command,
  name: string,
  allowed: readonly string[] = [],
): void {
  const given = program.options.find(
    (option) =>
      program.getOptionValueSource(option.attributeName()) === 'cli' &&
      !allowed.includes(option.long!),
  );
  if (given !== undefined) throw new Failure('usage', `${name} does not take ${given.long}.`);
}
