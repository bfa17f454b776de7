import type { ConnectionOptions } from 'node:tls';

import type { SignInSettings } from '#lib/config/kafka-sign-in.js';
import type { KafkaRestore, MovedPartition } from '#lib/config/kafka.config.js';
import { Sasl } from './sasl.js';
import type { Throttles } from './throttles.js';
import { TlsFiles } from './tls-files.js';

/** The address of a broker. */
export interface BrokerAddress {
  readonly host: string;
  readonly port: number;
}

/** Addresses and credentials for both Kafka clients, in the form of settings' `kafka`. */
export interface ClusterOptions extends SignInSettings {
  readonly brokers: readonly string[];
  /** See `EpochShifts`. Default: none. */
  readonly restores?: readonly KafkaRestore[];
  /** See `LogHistory`. Default: none. */
  readonly moved?: readonly MovedPartition[];
  /**
   * A topic that should exist. A broker that denies it may be behind
   * (docs/design/kafka-client.md#a-topic-that-seems-deleted).
   */
  readonly witness?: string;
  /** Also reads records of open and aborted transactions. */
  readonly readsUncommitted?: boolean;
  /** Hears of the waits that Kafka's quotas impose. */
  readonly throttles?: Throttles;
  /** Replaces the address that a broker advertises; for tunnels and tests. */
  readonly reachedAt?: (advertised: BrokerAddress) => BrokerAddress;
}

/** The TLS and SASL state for a connection of either client. */
export interface Credentials {
  /** Returns the options for a new connection. Undefined: no TLS. */
  readonly tls?: () => ConnectionOptions;
  readonly files?: TlsFiles;
  readonly sasl?: Sasl;
}

/** For TCP and TLS, and once more for SASL. */
export const CONNECT_TIMEOUT_MS = 3_000;

/** Kafka's name for this program: of its connections, and of its members in groups. */
export const CLIENT_ID = 'millrace';

function oncePer<Settings extends object, T>(make: (settings: Settings) => T) {
  const made = new WeakMap<Settings, T>();
  return (settings: Settings): T => made.getOrInsertComputed(settings, () => make(settings));
}

const filesOf = oncePer((paths: TlsFiles['settings']) => new TlsFiles(paths));
const saslOf = oncePer((settings: Sasl['settings']) => new Sasl(settings));

/**
 * All clients with the same settings, by identity, share one token and one reading of the files.
 * @throws SettingInvalid if a file is unusable at its first reading
 */
export function credentialsOf({ ssl, tlsFiles, sasl }: SignInSettings): Credentials {
  const files = tlsFiles && filesOf(tlsFiles);
  return {
    tls: ssl ? () => ({ secureContext: files?.current().context }) : undefined,
    files,
    sasl: sasl && saslOf(sasl),
  };
}
