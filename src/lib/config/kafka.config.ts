import { resolve } from 'node:path';
import { registerAs } from '@nestjs/config';
import { declared } from './declared-variables.js';
import { loadSignIn, type SignInSettings } from './kafka-sign-in.js';
import { SettingInvalid } from './start-refused.js';
import { isDevMode, required, Variables, type Environment } from './variables.js';

/** Kafka's leader epoch of each partition, by topic id without dashes. A missing one is 0. */
export type ClusterEpochs = Readonly<Record<string, readonly number[]>>;

/** A return of Kafka to an older copy, after which it may repeat leader epochs (ADR 136). */
export interface KafkaRestore {
  /** The copy had reached at least these. */
  readonly epochs: ClusterEpochs;
  /** The client adds this to each later epoch. */
  readonly shift: number;
}

/**
 * A partition that `millrace migrate` has copied from another Kafka, with its offsets
 * (docs/design/kafka-client.md#a-log-that-has-moved).
 */
export interface MovedPartition {
  /** The topic's id in this Kafka. */
  readonly topicId: string;
  /** The id that the client goes on showing. */
  readonly formerId: string;
  readonly partition: number;
  /** The former Kafka's leader epochs, oldest first, up to that of the move. Not empty. */
  readonly formerEpochs: readonly { readonly leaderEpoch: number; readonly endOffset: number }[];
  /** This Kafka's own leader epoch when the copy was complete. */
  readonly copiedIn: number;
}

/** How to reach Kafka. */
export interface KafkaSettings extends SignInSettings {
  readonly brokers: readonly string[];
  /** Prefix of internal topics and groups (`millrace.`): two installations can share a cluster. */
  readonly prefix: string;
  /**
   * False: Kafka gets no topics for the public commands, and none for the domain events that no
   * module handles. Default: true.
   */
  readonly commands?: boolean;
  /** The code of a refused start, with which modules give up another Kafka; or `always`. */
  readonly abandoned?: string;
  /** The operator's name for a restore. Each name counts once. */
  readonly declaredRestore?: string;
  /** Oldest first. The platform reads them from Kafka. */
  readonly restores?: readonly KafkaRestore[];
  /** The platform reads them from Kafka. */
  readonly moved?: readonly MovedPartition[];
}

/** The embedded broker's second listener, for clients in other containers. They must log in. */
export interface ExternalListener {
  /** The address to listen on. IPv6 has no brackets here. */
  readonly host: string;
  readonly port: number;
  /** The `host:port` that its clients connect to. */
  readonly advertised: string;
  /** An absolute path. */
  readonly usersFile: string;
}

/** The settings of an external or embedded Kafka. */
export interface RequestedKafka extends Omit<KafkaSettings, 'brokers'> {
  /** Undefined: an embedded broker. */
  readonly brokers?: readonly string[];
  /** Port of the embedded broker; 0 selects a free one. */
  readonly embeddedPort: number;
  /** Whether the embedded broker admits clients on this machine without a login. */
  readonly isOpen: boolean;
  /** An absolute path: who may log in to the embedded broker besides Millrace. */
  readonly usersFile?: string;
  readonly externalListener?: ExternalListener;
  /** The name of `millrace dev --advertise`, which opens the embedded broker without a login. */
  readonly containerHost?: string;
}

/** The prefix becomes part of Kafka topic names, which have this alphabet and limited length. */
const prefixPattern = /^[A-Za-z0-9._-]{1,100}$/;

/** `host`, `host:port` or `[v6]:port`. */
const brokerPattern = /^(\[[0-9A-Fa-f:.]+\]|[^\s:/[\]]+)(?::(\d{1,5}))?$/;

function brokerAddress(value: string): string {
  const match = brokerPattern.exec(value);
  const port = match?.[2] === undefined ? 9092 : Number(match[2]);
  if (match?.[1] !== undefined && port >= 1 && port <= 65_535) return `${match[1]}:${port}`;
  throw new SettingInvalid('KAFKA_BROKERS', `must be a list of host:port, not "${value}"`);
}

const LOGIN = 'MILLRACE_KAFKA_LOGIN';
const LISTEN = 'MILLRACE_KAFKA_LISTEN';
const ADVERTISE = 'MILLRACE_KAFKA_ADVERTISE';
const USERS_FILE = 'MILLRACE_KAFKA_USERS_FILE';
/** Removes the second listener from an environment. */
export const WITHOUT_LISTENER = { [LISTEN]: '', [ADVERTISE]: '', [USERS_FILE]: '' };
const ALL_ADDRESSES = /^(?:0\.0\.0\.0|[0:]+)$/;

function hostAndPort(name: string, value: string): { host: string; port: number } {
  const [, host, digits] = brokerPattern.exec(value) ?? [];
  const port = Number(digits);
  if (host !== undefined && port >= 1 && port <= 65_535)
    return { host: host.replaceAll(/[[\]]/g, ''), port };
  throw new SettingInvalid(name, `must be host:port, not "${value}"`);
}

function loadExternalListener(variables: Variables): ExternalListener | undefined {
  const given = [LISTEN, ADVERTISE, USERS_FILE].find((name) => variables.optional(name));
  if (given === undefined) return undefined;
  if (variables.optional('KAFKA_BROKERS') !== undefined)
    throw new SettingInvalid(given, 'is only for the embedded broker, but KAFKA_BROKERS is set');
  const listen = variables.optional(LISTEN);
  if (listen === undefined && given === USERS_FILE) return undefined;
  if (listen === undefined) throw new SettingInvalid(given, `needs ${LISTEN}, which is not set`);
  const address = hostAndPort(LISTEN, listen);
  const usersFile = variables.optional(USERS_FILE);
  if (usersFile === undefined) {
    const danger = 'without passwords, everybody who reaches the port could read and delete events';
    throw new SettingInvalid(LISTEN, `needs ${USERS_FILE}: ${danger}`);
  }
  const advertised = variables.text(ADVERTISE, listen);
  if (ALL_ADDRESSES.test(hostAndPort(ADVERTISE, advertised).host)) {
    const expectation = 'must be the host:port at which clients reach the broker';
    throw new SettingInvalid(ADVERTISE, `${expectation}: they cannot connect to ${advertised}`);
  }
  return { ...address, advertised, usersFile: resolve(usersFile) };
}

function loadPrefix(variables: Variables): string {
  const prefix = variables.text('MILLRACE_KAFKA_PREFIX', declared.MILLRACE_KAFKA_PREFIX.default);
  if (prefixPattern.test(prefix)) return prefix;
  throw new SettingInvalid(
    'MILLRACE_KAFKA_PREFIX',
    `must be 1 to 100 letters, digits, ".", "_" or "-", not "${prefix}"`,
  );
}

/**
 * The Kafka that the environment names. Without brokers, the platform starts one.
 * @throws SettingInvalid
 */
export function requestedKafka(env: Environment): RequestedKafka {
  const variables = new Variables(env);
  const brokers = variables.list('KAFKA_BROKERS')?.map(brokerAddress);
  const signIn = loadSignIn(variables, brokers);
  const embeddedPort = variables.port('MILLRACE_KAFKA_PORT', declared.MILLRACE_KAFKA_PORT.default);
  const externalListener = loadExternalListener(variables);
  if (externalListener?.port === embeddedPort)
    throw new SettingInvalid(
      LISTEN,
      `needs another port than MILLRACE_KAFKA_PORT, ${embeddedPort}`,
    );
  const containerHost = variables.optional('MILLRACE_DEV_ADVERTISE');
  if (containerHost !== undefined && !isDevMode(env))
    throw new SettingInvalid('MILLRACE_DEV_ADVERTISE', 'is only for "millrace dev --advertise"');
  const isOpen = isDevMode(env) || !variables.flag(LOGIN, declared[LOGIN].default);
  const usersFile = variables.optional(USERS_FILE);
  if (usersFile !== undefined && isOpen && !externalListener && !isDevMode(env))
    throw new SettingInvalid(USERS_FILE, `has no effect with ${LOGIN}=false. Remove one of them`);
  return {
    brokers,
    ...signIn,
    prefix: loadPrefix(variables),
    commands: variables.flag('MILLRACE_KAFKA_COMMANDS', declared.MILLRACE_KAFKA_COMMANDS.default),
    abandoned: variables.optional('MILLRACE_ABANDON_KAFKA'),
    declaredRestore: variables.optional('MILLRACE_KAFKA_RESTORED'),
    embeddedPort,
    isOpen,
    usersFile: usersFile && resolve(usersFile),
    externalListener,
    containerHost,
  };
}

/** The namespace `kafka`. @throws SettingInvalid if neither argument has brokers */
export const kafkaConfig = registerAs(
  'kafka',
  (env: Environment = process.env, overrides: Partial<KafkaSettings> = {}): KafkaSettings => {
    const { brokers, ssl, tlsFiles, sasl, prefix, commands, restores, moved } = {
      ...requestedKafka(env),
      ...overrides,
    };
    const addresses = required('KAFKA_BROKERS', brokers);
    return { brokers: addresses, ssl, tlsFiles, sasl, prefix, commands, restores, moved };
  },
);
