import { registerAs } from '@nestjs/config';
import { SettingInvalid } from './start-refused.js';
import { required, Variables, type Environment } from './variables.js';

/** Supported SASL mechanisms. */
export const saslMechanisms = ['plain', 'scram-sha-256', 'scram-sha-512'] as const;

/** Credentials for Kafka. */
export interface SaslCredentials {
  readonly mechanism: (typeof saslMechanisms)[number];
  readonly username: string;
  readonly password: string;
}

/** How to reach Kafka. */
export interface KafkaSettings {
  readonly brokers: readonly string[];
  readonly ssl: boolean;
  readonly sasl?: SaslCredentials;
  /** Prefix of internal topics and groups (`millrace.`): two installations can share a cluster. */
  readonly prefix: string;
}

/** The settings of an external or embedded Kafka. */
export interface RequestedKafka extends Omit<KafkaSettings, 'brokers'> {
  /** Undefined: an embedded broker. */
  readonly brokers?: readonly string[];
  /** Port of the embedded broker; 0 selects a free one. */
  readonly embeddedPort: number;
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

function loadSasl(variables: Variables): SaslCredentials | undefined {
  const mechanism = variables.oneOf('KAFKA_SASL_MECHANISM', saslMechanisms);
  const username = variables.optional('KAFKA_SASL_USERNAME');
  const password = variables.optional('KAFKA_SASL_PASSWORD');
  if (mechanism === undefined && username === undefined && password === undefined) return undefined;
  const missing = 'is missing. Set KAFKA_SASL_MECHANISM, _USERNAME and _PASSWORD together';
  if (mechanism === undefined) throw new SettingInvalid('KAFKA_SASL_MECHANISM', missing);
  if (username === undefined) throw new SettingInvalid('KAFKA_SASL_USERNAME', missing);
  if (password === undefined) throw new SettingInvalid('KAFKA_SASL_PASSWORD', missing);
  return { mechanism, username, password };
}

function loadPrefix(variables: Variables): string {
  const prefix = variables.text('MILLRACE_KAFKA_PREFIX', 'millrace.');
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
  const ssl = variables.flag('KAFKA_SSL');
  const sasl = loadSasl(variables);
  if (brokers === undefined && (ssl || sasl !== undefined)) {
    throw new SettingInvalid(
      ssl ? 'KAFKA_SSL' : 'KAFKA_SASL_MECHANISM',
      'needs KAFKA_BROKERS, which is not set',
    );
  }
  return {
    brokers,
    ssl,
    sasl,
    prefix: loadPrefix(variables),
    embeddedPort: variables.port('MILLRACE_KAFKA_PORT', 9092),
  };
}

/** The namespace `kafka`. @throws SettingInvalid if neither argument has brokers */
export const kafkaConfig = registerAs(
  'kafka',
  (env: Environment = process.env, overrides: Partial<KafkaSettings> = {}): KafkaSettings => {
    const { embeddedPort: _, ...kafka } = { ...requestedKafka(env), ...overrides };
    return { ...kafka, brokers: required('KAFKA_BROKERS', kafka.brokers) };
  },
);
