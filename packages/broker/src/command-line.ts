import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import type { Address } from './address.js';
import { NamedError } from './named-error.js';
import { SCRAM_MECHANISMS } from './security/mechanism.js';
import type { SaslSettings } from './security/sasl.js';
import type { TlsSettings } from './security/tls.js';
import type { ExternalListener, StartBrokerOptions } from './start-broker.js';
import type { FsyncMode } from './storage/log-types.js';
import { MAX_PARTITIONS } from './topics/topic-partitions.js';

/** Printed for --help, and after a mistake. */
export const USAGE =
  'usage: millrace-broker --data-dir D [--port N] [--host H] [--advertised-host H] ' +
  '[--container-host H] ' +
  '[--fsync never|interval|always] [--partitions N] [--no-auto-create] [--ended-client ID] ' +
  '[--snapshots] [--no-cleanup] ' +
  '[--reserve-bytes N [--reserve-topic-prefix P]...] ' +
  '[--tls-cert FILE --tls-key FILE [--tls-client-ca FILE]] ' +
  '[--sasl-users FILE [--sasl-more-users FILE]] ' +
  '[--external H:N --external-users FILE [--external-advertised H:N] [--external-retry]]\n' +
  '       millrace-broker --help | --version\n';

const OPTIONS = {
  'data-dir': { type: 'string' },
  port: { type: 'string', default: '9092' },
  host: { type: 'string', default: '127.0.0.1' },
  'advertised-host': { type: 'string' },
  'container-host': { type: 'string' },
  fsync: { type: 'string', default: 'always' },
  partitions: { type: 'string', default: '1' },
  'no-auto-create': { type: 'boolean', default: false },
  'no-cleanup': { type: 'boolean', default: false },
  'ended-client': { type: 'string' },
  snapshots: { type: 'boolean', default: false },
  'reserve-bytes': { type: 'string', default: '0' },
  'reserve-topic-prefix': { type: 'string', multiple: true },
  'tls-cert': { type: 'string' },
  'tls-key': { type: 'string' },
  'tls-client-ca': { type: 'string' },
  'sasl-users': { type: 'string' },
  'sasl-more-users': { type: 'string' },
  external: { type: 'string' },
  'external-users': { type: 'string' },
  'external-advertised': { type: 'string' },
  'external-retry': { type: 'boolean' },
  'ignore-signals': { type: 'boolean', default: false },
  help: { type: 'boolean', short: 'h' },
  version: { type: 'boolean' },
} as const;

/** The command line does not match the usage. */
export class UnusableCommandLine extends NamedError {}

/** The options of a broker's process. */
export interface CommandLine extends StartBrokerOptions {
  readonly dataDir: string;
  /** Whether programs on this machine can ask for a snapshot of the data directory. */
  readonly snapshots: boolean;
  /**
   * SIGTERM and SIGINT do nothing: the broker ends when its IPC channel closes. It is not in the
   * usage, because it is only for a parent that forks main.js itself.
   */
  readonly ignoresSignals: boolean;
}

/** Parses the command line. @throws UnusableCommandLine, or an error if a file cannot be read */
export function parseCommandLine(args: readonly string[]): CommandLine | 'help' | 'version' {
  const values = valuesOf(args);
  if (values.help) return 'help';
  if (values.version) return 'version';
  const dataDir = values['data-dir'];
  if (!dataDir) throw new UnusableCommandLine('--data-dir is missing');
  return {
    dataDir,
    port: wholeNumber('--port', values.port, 0, 65_535),
    host: values.host,
    advertisedHost: values['advertised-host'],
    containerHost: values['container-host'],
    // `startBroker` checks the value.
    fsync: values.fsync as FsyncMode,
    defaultPartitions: wholeNumber('--partitions', values.partitions, 1, MAX_PARTITIONS),
    autoCreateTopics: !values['no-auto-create'],
    // The longest delay of a timer: 24 days.
    ...(values['no-cleanup'] && { cleanIntervalMs: 2 ** 31 - 1 }),
    endedClient: values['ended-client'],
    snapshots: values.snapshots,
    reserveBytes: wholeNumber(
      '--reserve-bytes',
      values['reserve-bytes'],
      0,
      Number.MAX_SAFE_INTEGER,
    ),
    reserveTopicPrefixes: values['reserve-topic-prefix'] ?? [],
    tls: tlsOf(values),
    sasl: saslOf(values),
    external: externalOf(values),
    ignoresSignals: values['ignore-signals'],
  };
}

const valuesOf = (args: readonly string[]) => {
  try {
    return parseArgs({ args: [...args], options: OPTIONS }).values;
  } catch (error) {
    throw new UnusableCommandLine((error as Error).message, { cause: error });
  }
};

const TLS_FLAGS = ['tls-cert', 'tls-key', 'tls-client-ca'] as const;
type TlsFlag = (typeof TLS_FLAGS)[number];

/** Certificate and key go together; the client CA needs both. */
function tlsOf(files: Partial<Record<TlsFlag, string>>): TlsSettings | undefined {
  const given = TLS_FLAGS.find((flag) => files[flag] !== undefined);
  if (given === undefined) return undefined;
  const read = (flag: TlsFlag): Buffer => {
    const file = files[flag];
    if (file === undefined) throw new UnusableCommandLine(`--${given} also needs --${flag}`);
    return readFileSync(file);
  };
  const pair = { cert: read('tls-cert'), key: read('tls-key') };
  return files['tls-client-ca'] === undefined ? pair : { ...pair, clientCa: read('tls-client-ca') };
}

function saslOf(flags: ReturnType<typeof valuesOf>): SaslSettings | undefined {
  const { 'sasl-users': usersFile, 'sasl-more-users': moreUsersFile } = flags;
  if (usersFile !== undefined) return { usersFile, moreUsersFile };
  if (moreUsersFile === undefined) return undefined;
  throw new UnusableCommandLine('--sasl-more-users also needs --sasl-users');
}

const EXTERNAL_RETRY_MS = 1_000;

/** It offers no PLAIN, which would send passwords over the network. */
function externalOf(flags: ReturnType<typeof valuesOf>): ExternalListener | undefined {
  if (!Object.keys(flags).some((flag) => flag.startsWith('external'))) return undefined;
  const { external, 'external-users': usersFile, 'external-advertised': advertised } = flags;
  if (external === undefined || usersFile === undefined)
    throw new UnusableCommandLine('A second listener needs --external and --external-users');
  const sasl = { usersFile, mechanisms: SCRAM_MECHANISMS };
  const retryMs = flags['external-retry'] ? EXTERNAL_RETRY_MS : undefined;
  const listener = { ...addressOf('--external', external), sasl, retryMs };
  if (advertised === undefined) return listener;
  const { host, port } = addressOf('--external-advertised', advertised);
  return { ...listener, advertisedHost: host, advertisedPort: port };
}

/** Parses `host:port` or `[v6]:port`. */
function addressOf(name: string, text: string): Address {
  const [, bracketed, plain, port] = /^(?:\[(.+)\]|([^:]+)):(\d+)$/.exec(text) ?? [];
  const host = bracketed ?? plain;
  if (host === undefined) throw new UnusableCommandLine(`${name} must be host:port`);
  return { host, port: wholeNumber(`The port of ${name}`, port!, 0, 65_535) };
}

function wholeNumber(name: string, text: string, min: number, max: number): number {
  const value = Number(text);
  if (/^\d+$/.test(text) && value >= min && value <= max) return value;
  throw new UnusableCommandLine(`${name} must be a whole number from ${min} to ${max}`);
}
