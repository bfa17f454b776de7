import { errorName, ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { array, int16 } from '@millrace/kafka-protocol/grammar/types.js';
import { listOffsetsApi } from '@millrace/kafka-protocol/messages/list-offsets.js';
import { metadataApi } from '@millrace/kafka-protocol/messages/metadata.js';
import { LogTooOld, LogUnavailable } from '../log.errors.js';
import type { BrokerAddress, BrokerConnection } from '../network/broker-connection.js';

/** The newest version of each API that a broker supports, by the API's key. */
export type ApiVersions = ReadonlyMap<number, number>;

/** Version 0, which even a very old broker answers. The driver lacks it. */
const API = {
  key: 18,
  name: 'ApiVersions',
  flexibleFrom: 3,
  request: {},
  response: { errorCode: int16(), apis: array({ key: int16(), oldest: int16(), newest: int16() }) },
};

/** Asks a broker once. @throws LogUnavailable */
export async function askVersions(
  broker: BrokerConnection,
  timeoutMs: number,
): Promise<ApiVersions> {
  const { errorCode, apis } = await broker.send([API, 0], {}, timeoutMs);
  if (errorCode !== ErrorCode.NONE)
    throw new LogUnavailable(`Kafka returned no versions: ${errorName(errorCode)}.`);
  return new Map(apis.map(({ key, newest }) => [key, newest]));
}

/**
 * Metadata 12 is the newest request that the client needs. A broker does not report its release, so
 * the message derives it from the versions.
 * @throws LogTooOld
 */
export function requireSupported(
  versions: ApiVersions,
  { host, port }: BrokerAddress,
): ApiVersions {
  const metadata = versions.get(metadataApi.key) ?? 0;
  if (metadata >= 12) return versions;
  let release = '2.7 or older';
  if (metadata === 11) release = (versions.get(listOffsetsApi.key) ?? 0) >= 7 ? '3.0' : '2.8';
  throw new LogTooOld(
    `The broker at ${host}:${port} has the protocol of Kafka ${release}, and Millrace needs Kafka 3.1 or newer. Upgrade the brokers.`,
  );
}
