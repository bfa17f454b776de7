import type { Command } from '../command.js';
import type { Host } from '../host.js';
import type { GlobalOptions } from '../session.js';
import { DATA_DIR } from './backup.js';
import { notEmpty, refuseOptionsOfClients } from './serve.js';

/** Adds `millrace kafka-login`. It uses the data directory, not the API. */
export function addKafkaLogin(program: Command, host: Host): void {
  program
    .command('kafka-login')
    .summary("print the embedded broker's login, for your own Kafka clients")
    .description(
      "Prints the SASL mechanism, the user name and the password, as the lines of a .env file. They give as much power as the admin key. Run it on Millrace's machine, as its user or as root.",
    )
    .option(DATA_DIR, "Millrace's data (default: MILLRACE_DATA_DIR, else .millrace)", notEmpty)
    .configureHelp({ showGlobalOptions: false })
    .examples('kafka-login', 'kafka-login --json')
    .action(async (options: { readonly dataDir?: string }) => {
      refuseOptionsOfClients(program, 'kafka-login', ['--json']);
      const login = await (await host.backups()).kafkaLogin(options);
      const lines = Object.entries(login).map(([name, value]) => `${name}=${value}`);
      const { json } = program.opts<GlobalOptions>();
      host.stdout.write(`${json ? JSON.stringify(login) : lines.join('\n')}\n`);
    });
}
