import { errorName, ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { array, int16 } from '@millrace/kafka-protocol/grammar/types.js';
import {
  versionRange,
  type VersionNotation,
} from '@millrace/kafka-protocol/grammar/version-range.js';
import { LogTooOld, LogUnavailable } from '../log.errors.js';
import type { BrokerAddress, BrokerConnection } from '../network/broker-connection.js';

/** The oldest and the newest version of each API that a broker supports, by the API's key. */
export type ApiVersions = ReadonlyMap<number, { readonly oldest: number; readonly newest: number }>;

interface Request {
  readonly key: number;
  /** The versions that the client can send. */
  readonly versions: VersionNotation;
  /** The only thing that fails without it. By default, Millrace cannot start. */
  readonly feature?: string;
}

/** The client's requests. The cluster view negotiates its own, and leaves out what is missing. */
const REQUESTS = {
  // Version 7 is the first that allows zstd, and 8 explains its errors.
  Produce: { key: 0, versions: '7-8' },
  Fetch: { key: 1, versions: '12-13' },
  ListOffsets: { key: 2, versions: '6' },
  Metadata: { key: 3, versions: '12' },
  OffsetCommit: { key: 8, versions: '8' },
  OffsetFetch: { key: 9, versions: '8' },
  FindCoordinator: { key: 10, versions: '4' },
  JoinGroup: { key: 11, versions: '6' },
  Heartbeat: { key: 12, versions: '4' },
  LeaveGroup: { key: 13, versions: '4' },
  SyncGroup: { key: 14, versions: '4' },
  DescribeGroups: { key: 15, versions: '5' },
  ListGroups: { key: 16, versions: '4', feature: 'listing consumer groups' },
  CreateTopics: { key: 19, versions: '7' },
  DeleteTopics: { key: 20, versions: '6', feature: 'deleting a topic, and a move to this Kafka' },
  DeleteRecords: { key: 21, versions: '2', feature: 'a move to this Kafka' },
  InitProducerId: { key: 22, versions: '3' },
  OffsetForLeaderEpoch: { key: 23, versions: '3' },
  AddPartitionsToTxn: { key: 24, versions: '3', feature: 'a move to this Kafka' },
  DescribeConfigs: { key: 32, versions: '1' },
  CreatePartitions: { key: 37, versions: '1', feature: 'adding partitions' },
  IncrementalAlterConfigs: { key: 44, versions: '1', feature: "changing a topic's configs" },
} as const satisfies Record<string, Request>;

type RequestName = keyof typeof REQUESTS;

/** A request of which a broker has no version that the client can send. */
export interface MissingRequest extends Request {
  /** Such as `JoinGroup 6 (it has 0 to 5)`. */
  readonly text: string;
}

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
  return new Map(apis.map(({ key, ...range }) => [key, range]));
}

/** The newest version of a request that both sides know; undefined: there is none. */
export function commonVersion(offered: ApiVersions, name: RequestName): number | undefined {
  const { from, to } = versionRange(REQUESTS[name].versions);
  const { oldest = 0, newest = -1 } = offered.get(REQUESTS[name].key) ?? {};
  const version = Math.min(to, newest);
  return version >= Math.max(from, oldest) ? version : undefined;
}

/** The client's requests that a broker with these versions would not answer. */
export const missingRequests = (offered: ApiVersions): readonly MissingRequest[] =>
  (Object.keys(REQUESTS) as RequestName[])
    .filter((name) => commonVersion(offered, name) === undefined)
    .map((name) => {
      const { key, versions } = REQUESTS[name];
      const range = offered.get(key);
      const has = range ? `${range.oldest} to ${range.newest}` : 'none';
      return { ...REQUESTS[name], text: `${name} ${versions} (it has ${has})` };
    });

/** Says which feature a missing request costs. */
export const describeLoss = ({ text, feature }: MissingRequest): string =>
  `This Kafka lacks the request ${text}, which Millrace needs for ${feature}.`;

/** @throws LogTooOld if the broker lacks a request without which Millrace cannot start */
export function requireSupported(offered: ApiVersions, { host, port }: BrokerAddress): ApiVersions {
  const missing = missingRequests(offered).filter(({ feature }) => feature === undefined);
  if (missing.length === 0) return offered;
  throw new LogTooOld(
    `Millrace needs Kafka 3.1 or newer, or a broker with the same requests. The broker at ${host}:${port} lacks ${missing.map(({ text }) => text).join(', ')}. Upgrade the brokers.`,
  );
}
