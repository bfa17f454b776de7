import type { ConnectionOptions, SASLMechanismValue } from '@platformatic/kafka';

import type { BrokerAddress } from './broker-connection.js';

/** Addresses and credentials for both Kafka clients, in the form of settings' `kafka`. */
export interface ClusterOptions {
  readonly brokers: readonly string[];
  readonly ssl: boolean;
  readonly sasl?: {
    readonly mechanism: 'plain' | 'scram-sha-256' | 'scram-sha-512';
    readonly username: string;
    readonly password: string;
  };
  /** Also reads records of open and aborted transactions. */
  readonly readsUncommitted?: boolean;
  /** Replaces the address that a broker advertises; for tunnels and tests. */
  readonly reachedAt?: (advertised: BrokerAddress) => BrokerAddress;
}

const CONNECT_TIMEOUT_MS = 3_000;
const MAX_IN_FLIGHT = 1_000;
/** Longer than the timeout of any request. */
const DRIVER_REQUEST_TIMEOUT_MS = 120_000;

/** The options of all connections. The outbox's kafkajs takes its TLS and its timeout from here. */
export const connectionOptions = ({ ssl, sasl }: ClusterOptions): ConnectionOptions => ({
  connectTimeout: CONNECT_TIMEOUT_MS,
  requestTimeout: DRIVER_REQUEST_TIMEOUT_MS,
  maxInflights: MAX_IN_FLIGHT,
  ...(ssl && { tls: {}, tlsServerName: true }),
  ...(sasl && {
    sasl: { ...sasl, mechanism: sasl.mechanism.toUpperCase() as SASLMechanismValue },
  }),
});

/** Kafka's name for this program: of its connections, and of its members in groups. */
export const CLIENT_ID = 'millrace';
