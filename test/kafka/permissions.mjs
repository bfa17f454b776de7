/** Kafka's permissions of Millrace's user, as docs/kafka/permissions.md lists them. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import kafkajs from 'kafkajs';

const { AclOperationTypes, AclPermissionTypes, AclResourceTypes, Kafka } = kafkajs;
const { logLevel, ResourcePatternTypes } = kafkajs;

const DOCUMENT = join(import.meta.dirname, '../../docs/kafka/permissions.md');
const ROW = /^\| (topic|group|cluster) +\| `(.+?)` +\| \w+ +\| (.+?) +\|/gm;
/**
 * How the names of the tests' topics begin, for each name of the document. `topic` is Millrace's
 * own choice of a name.
 */
const NAMES = {
  'millrace.': ['millrace.'],
  'billing-server': ['replaced-'],
  orders: ['adopted-', '..Orders_V2-'],
  'shop.': ['topic-', 'again-', 'commanded-', 'closed-', 'orders-', 'compacted-', 'new-', 'held-'],
};

const toConstant = (operation) => operation.replace(/(?!^)[A-Z]/g, '_$&').toUpperCase();

/** The rows of the first table after a text of the document. */
async function rowsAfter(text) {
  const [, rest] = (await readFile(DOCUMENT, 'utf8')).split(text);
  const table = rest.split('\n\n').find((block) => block.startsWith('|'));
  return [...table.matchAll(ROW)].map(([, type, name, operations]) => ({
    type,
    names: NAMES[name] ?? [name],
    pattern: name in NAMES ? ResourcePatternTypes.PREFIXED : ResourcePatternTypes.LITERAL,
    operations: operations.split(', '),
  }));
}

/** Grants a user just the required ones, on a Kafka at whose address nobody needs any. */
export const grantDocumentedPermissions = async (address, user) =>
  grant(address, user, await rowsAfter('## Required ACLs'));

/** Grants those that complete the description of the cluster. */
export const grantOptionalPermissions = async (address, user) =>
  grant(address, user, await rowsAfter('## Optional ACLs'));

/** Grants operations on the topics or groups that begin with a prefix. */
export const grantOnPrefix = (address, user, type, prefix, operations) =>
  grant(address, user, [
    { type, names: [prefix], pattern: ResourcePatternTypes.PREFIXED, operations },
  ]);

async function grant(address, user, rows) {
  const acl = rows.flatMap(({ type, names, pattern, operations }) =>
    names.flatMap((resourceName) =>
      operations.map((operation) => ({
        resourceType: AclResourceTypes[type.toUpperCase()],
        resourceName,
        resourcePatternType: pattern,
        principal: `User:${user}`,
        host: '*',
        operation: AclOperationTypes[toConstant(operation)],
        permissionType: AclPermissionTypes.ALLOW,
      })),
    ),
  );
  const admin = new Kafka({ brokers: [address], logLevel: logLevel.NOTHING }).admin();
  await admin.connect();
  await admin.createAcls({ acl });
  await admin.disconnect();
}
