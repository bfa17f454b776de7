import { connect, isIP, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';

import { ClientKafka } from '@nestjs/microservices';
import type {
  ICustomPartitioner,
  ISocketFactory,
  AuthenticationProviderArgs,
  Mechanism,
  SASLOptions,
} from 'kafkajs';
import { lastValueFrom } from 'rxjs';

import type { BrokerAddress } from '#kafka/client/network/broker-connection.js';
import {
  CLIENT_ID,
  CONNECT_TIMEOUT_MS,
  credentialsOf,
  type ClusterOptions,
} from '#kafka/client/network/connection-options.js';
import type { Sasl } from '#kafka/client/network/sasl.js';
import { partitionFor } from '#kafka/client/publish/batcher.js';
import type { OutgoingMessage } from './outgoing-messages.js';
import { suppressKafkajsTimerWarning } from './timer-warning.js';

/** kafkajs leaves the length before SASL's bytes to the mechanism. */
const LENGTH_BYTES = 4;

function withLength(bytes: Buffer): Buffer {
  const length = Buffer.alloc(LENGTH_BYTES);
  length.writeInt32BE(bytes.length);
  return Buffer.concat([length, bytes]);
}

async function sendToken(
  sasl: Sasl,
  { host, port, saslAuthenticate }: AuthenticationProviderArgs,
): Promise<void> {
  const token = await sasl.token();
  if (token === undefined) return;
  const response = {
    decode: (raw: Buffer) => raw.subarray(LENGTH_BYTES),
    parse: (challenge: Buffer) => challenge,
  };
  try {
    await sasl.present(token, async (bytes) => {
      const request = { encode: () => withLength(bytes) };
      return (await saslAuthenticate({ request, response })) as Buffer;
    });
  } catch (error) {
    const { name, message } = error as Error;
    const isRefusal = name === 'Error' || name === 'KafkaJSProtocolError';
    throw isRefusal ? sasl.refused(`${host}:${port}`, message, token) : error;
  }
}

/** The option `sasl` of kafkajs. Its own OAUTHBEARER takes a refused token for accepted. */
const kafkajsSasl = (sasl: Sasl): SASLOptions | Mechanism =>
  'password' in sasl.settings
    ? // A copy, because kafkajs stores a function with the password in this object.
      ({ ...sasl.settings } as SASLOptions)
    : {
        mechanism: sasl.mechanism,
        authenticationProvider: (broker) => ({ authenticate: () => sendToken(sasl, broker) }),
      };

const ALL_REPLICAS = -1;
/** How long the leader waits for its replicas. */
const REPLICATED_WITHIN_MS = 4_000;
/** A connection that is never idle notices new partitions as soon as the log's client does. */
const METADATA_MAX_AGE_MS = 3_000;
/** kafkajs's `logLevel.NOTHING`. Each of its failures is also an error, which the relay logs. */
const LOG_NOTHING = 0;

/** The same function as in the log's client, so a key has one partition whoever writes it. */
const byKey: ICustomPartitioner =
  () =>
  ({ message, partitionMetadata }) =>
    partitionFor(Buffer.from(message.key ?? ''), partitionMetadata.length);

/**
 * A `ClientKafka` that only produces, and its sockets. It connects at the first `emit`, and never
 * again after its end. It opens the sockets itself: kafkajs cannot close one whose response is
 * outstanding, and may reconnect after a failure although it was closed.
 */
export class ProducerConnection {
  private readonly client: ClientKafka;
  private readonly sockets = new Set<Socket>();
  private readonly replaceAtMs: number;
  private hasEnded = false;

  /** @param seed the broker to ask for the partitions' leaders */
  constructor(cluster: ClusterOptions, seed: BrokerAddress) {
    suppressKafkajsTimerWarning();
    const { tls, sasl } = credentialsOf(cluster);
    this.replaceAtMs = sasl?.expectedRenewalMs() ?? Infinity;
    // kafkajs ends a seed's host at the first colon, which breaks an IPv6 address.
    const seedName = seed.host.replaceAll(':', '_');
    const socketFactory: ISocketFactory = ({ host, port, onConnect }) => {
      const isSeed = host === seedName && port === seed.port;
      const address = isSeed ? seed : (cluster.reachedAt?.({ host, port }) ?? { host, port });
      return this.open(address, tls?.(), onConnect);
    };
    this.client = new ClientKafka({
      producerOnlyMode: true,
      postfixId: '',
      client: {
        clientId: CLIENT_ID,
        brokers: [`${seedName}:${seed.port}`],
        sasl: sasl && kafkajsSasl(sasl),
        // With its default, kafkajs signs in before each request in a session's last 10 s, and
        // Kafka refuses two sign-ins in a second.
        reauthenticationThreshold: 0,
        socketFactory,
        connectionTimeout: CONNECT_TIMEOUT_MS,
        retry: { retries: 0 },
        logLevel: LOG_NOTHING,
      },
      producer: {
        allowAutoTopicCreation: false,
        idempotent: false,
        createPartitioner: byKey,
        metadataMaxAge: METADATA_MAX_AGE_MS,
      },
      send: { acks: ALL_REPLICAS, timeout: REPLICATED_WITHIN_MS },
    });
  }

  /**
   * Whether half of its session is over. kafkajs would sign in again amid other requests, and fail
   * if the principal has changed, so the caller opens a new connection.
   */
  get isDue(): boolean {
    return performance.now() >= this.replaceAtMs;
  }

  /** Resolves when Kafka has stored the messages. @throws Error of kafkajs */
  async emit(topic: string, outgoing: readonly OutgoingMessage[]): Promise<void> {
    // Nest's serializer leaves text and null as they are, so signatures and tombstones hold.
    const messages = outgoing.map(({ key, value, headers }) => ({ key, value, headers }));
    await lastValueFrom(this.client.emitBatch(topic, { messages }));
  }

  /** Ends an idle connection. */
  async close(): Promise<void> {
    this.hasEnded = true;
    await this.client.close();
    for (const socket of this.sockets) socket.destroy();
  }

  /** Ends the connection at once. The error makes kafkajs drop its requests and its timers. */
  abort(reason: Error): void {
    this.hasEnded = true;
    for (const socket of this.sockets) socket.destroy(reason);
  }

  private open(address: BrokerAddress, tls: object | undefined, onConnect: () => void): Socket {
    if (this.hasEnded) throw new Error('The connection has ended.');
    const servername = isIP(address.host) === 0 ? address.host : undefined;
    const socket =
      tls === undefined
        ? connect(address, onConnect)
        : connectTls({ ...address, servername, ...tls }, onConnect);
    this.sockets.add(socket);
    return socket.setNoDelay().once('close', () => this.sockets.delete(socket));
  }
}
