/** Finds the ACLs that Millrace's Kafka user lacks, by its authorized operations (KIP-430). */
import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { ZERO_UUID } from '@millrace/kafka-protocol/grammar/types.js';
import { describeGroupsApi } from '@millrace/kafka-protocol/messages/describe-groups.js';
import { metadataApi } from '@millrace/kafka-protocol/messages/metadata.js';
import type { Cluster } from '../cluster/cluster.js';
import { askCoordinator } from '../group/coordinator-finder.js';
import { RESPONSE_TIMEOUT_MS } from './broker-line.js';

/** Kafka's code of each operation, which is also its bit among the authorized operations. */
const BITS = {
  Create: 5,
  Read: 3,
  Write: 4,
  Delete: 6,
  Alter: 7,
  DescribeConfigs: 10,
  AlterConfigs: 11,
} as const;
export type AclOperation = keyof typeof BITS;
export const aclOperations = Object.keys(BITS) as AclOperation[];

/** Operations on a resource, as Kafka's tools name them. */
export interface Permission {
  readonly resource: 'topic' | 'group';
  readonly name: string;
  readonly pattern: 'literal' | 'prefixed';
  readonly operations: readonly AclOperation[];
}

/** The result of a check. */
export interface PermissionCheck {
  /** Each has only the operations that Kafka does not allow. */
  readonly missing: readonly Permission[];
  /** False if Kafka did not say what it allows on some resource. */
  readonly isComplete: boolean;
}

/** The permissions for Millrace's own topics and groups; docs/kafka/permissions.md lists the same. */
export const ownPermissions = (prefix: string): readonly Permission[] => [
  {
    resource: 'topic',
    name: prefix,
    pattern: 'prefixed',
    operations: ['Create', 'Read', 'Write', 'AlterConfigs'],
  },
  { resource: 'group', name: prefix, pattern: 'prefixed', operations: ['Read'] },
];

/** For example: `Read, Write on the topic "orders"`. */
export const describePermission = ({ resource, name, pattern, operations }: Permission): string =>
  `${operations.join(', ')} on ${pattern === 'literal' ? `the ${resource}` : `the ${resource}s that begin with`} "${name}"`;

/** Kafka answers only about whole names, so one name stands for a prefix. */
const exampleOf = ({ name, pattern }: Permission): string =>
  pattern === 'literal' ? name : `${name}installation`;

/** A set of bits; undefined: unknown. */
type Allowed = number | undefined;

/** Kafka allows Describe whenever it answers at all, so a server that sends no bit cannot tell. */
const knownBits = (bits: number): Allowed => (bits > 0 ? bits : undefined);

async function allowedOnTopics(cluster: Cluster, names: string[]): Promise<Map<unknown, Allowed>> {
  const request = {
    topics: names.map((name) => ({ name, topicId: ZERO_UUID })),
    allowAutoTopicCreation: false,
    includeClusterAuthorizedOperations: false,
    includeTopicAuthorizedOperations: true,
  };
  const { topics } = await cluster.send([metadataApi, 12], request, RESPONSE_TIMEOUT_MS);
  return new Map(
    topics.map(({ name, errorCode, topicAuthorizedOperations: bits }) => [
      name,
      errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED ? 0 : knownBits(bits),
    ]),
  );
}

async function allowedOnGroup(cluster: Cluster, group: string): Promise<Allowed> {
  const { errorCode, nodeId } = await askCoordinator(cluster, group);
  if (errorCode === ErrorCode.GROUP_AUTHORIZATION_FAILED) return 0;
  if (errorCode !== ErrorCode.NONE) return undefined;
  const request = { groups: [group], includeAuthorizedOperations: true };
  const { groups } = await cluster
    .connection(nodeId, 'ask')
    .send([describeGroupsApi, 5], request, RESPONSE_TIMEOUT_MS);
  return knownBits(groups[0]?.authorizedOperations ?? 0);
}

/** Create on the cluster also allows it, and a topic's bits do not show that. This only validates. */
async function mayCreate(cluster: Cluster, name: string): Promise<boolean> {
  const { errorCode } = await cluster.tryToCreate(name, RESPONSE_TIMEOUT_MS);
  return errorCode !== ErrorCode.TOPIC_AUTHORIZATION_FAILED;
}

/**
 * Asks Kafka which of these permissions it grants. It changes nothing, and needs no permission
 * itself. All operations count as missing on a resource that the user may not even describe.
 * @throws LogUnavailable
 */
export async function readPermissions(
  cluster: Cluster,
  wanted: readonly Permission[],
): Promise<PermissionCheck> {
  const names = wanted.filter(({ resource }) => resource === 'topic').map(exampleOf);
  const onTopics = await allowedOnTopics(cluster, [...new Set(names)]);
  const missing: Permission[] = [];
  let isComplete = true;
  for (const permission of wanted) {
    const name = exampleOf(permission);
    const allowed =
      permission.resource === 'topic' ? onTopics.get(name) : await allowedOnGroup(cluster, name);
    isComplete &&= allowed !== undefined;
    const operations: AclOperation[] = [];
    for (const operation of permission.operations) {
      if (allowed === undefined || allowed & (1 << BITS[operation])) continue;
      if (operation !== 'Create' || !(await mayCreate(cluster, name))) operations.push(operation);
    }
    if (operations.length > 0) missing.push({ ...permission, operations });
  }
  return { missing, isComplete };
}
