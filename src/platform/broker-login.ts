/** The login that Millrace generates for its embedded broker. */
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { keepSecret, readIfThere } from '#lib/config/key-files.js';
import { StartRefused } from '#lib/config/start-refused.js';

/** With SCRAM, a program that has taken the broker's port does not learn the password. */
export interface BrokerLogin {
  readonly mechanism: 'scram-sha-256';
  readonly username: string;
  readonly password: string;
}

/** A users file of the broker, with one user. */
const FILE = 'kafka.login';
const USERNAME = 'millrace-admin';

function parse(dataDir: string, line: string): BrokerLogin {
  const [, username, password] = /^([^\s:#]+):(\S+)$/.exec(line) ?? [];
  if (username && password) return { mechanism: 'scram-sha-256', username, password };
  throw new StartRefused(
    `${join(dataDir, FILE)} is not one line of name:password. Delete it, and the next start makes a new login.`,
  );
}

/** Reads the login, or creates it. @throws StartRefused if its file is damaged */
export async function keepBrokerLogin(dataDir: string): Promise<BrokerLogin> {
  const make = (): string => `${USERNAME}:${randomBytes(24).toString('hex')}`;
  return parse(dataDir, (await keepSecret(dataDir, FILE, make)).value);
}

/** Reads the login. @throws StartRefused if there is none */
export async function readBrokerLogin(dataDir: string): Promise<BrokerLogin> {
  const line = await readIfThere(join(dataDir, FILE));
  if (line !== undefined) return parse(dataDir, line);
  throw new StartRefused(
    `${dataDir} has no login for an embedded broker. Start Millrace first, or check --data-dir. "millrace dev" needs no login.`,
  );
}

/** The variables that give the login to a Millrace process, or to a user's program. */
export const loginVariables = (login: Record<keyof BrokerLogin, string>) => ({
  KAFKA_SASL_MECHANISM: login.mechanism,
  KAFKA_SASL_USERNAME: login.username,
  KAFKA_SASL_PASSWORD: login.password,
});

/** The login on the broker's command line. @param usersFile the operator's users */
export const loginArguments = (dataDir: string, usersFile?: string): readonly string[] => [
  `--sasl-users=${join(dataDir, FILE)}`,
  ...(usersFile === undefined ? [] : [`--sasl-more-users=${usersFile}`]),
];
