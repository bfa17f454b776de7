import * as access from './access.contracts.js';
import * as activity from './activity.contracts.js';
import * as audit from './audit.contracts.js';
import * as backlog from './backlog.contracts.js';
import * as batches from './batches.contracts.js';
import * as catalog from './catalog.contracts.js';
import {
  contractsIn,
  type CommandContract,
  type Contract,
  type EventContract,
  type StateContract,
} from './contract.js';
import * as encryption from './encryption.contracts.js';
import * as health from './health.contracts.js';
import * as incidents from './incidents.contracts.js';
import * as ingest from './ingest.contracts.js';
import * as publishers from './publishers.contracts.js';
import * as queues from './queues.contracts.js';
import * as scheduler from './scheduler.contracts.js';
import * as sources from './sources.contracts.js';
import * as sqs from './sqs.contracts.js';
import * as streams from './streams.contracts.js';
import * as subscriptionCommands from './subscription-commands.contracts.js';
import * as subscriptions from './subscriptions.contracts.js';
import * as tenantDeletion from './tenant-deletion.contracts.js';
import * as tenants from './tenants.contracts.js';
import * as webhookEndpoints from './webhook-endpoints.contracts.js';
import * as webhooks from './webhooks.contracts.js';

/** All messages between modules, sorted by name. */
export const allContracts: readonly Contract[] = [
  access,
  activity,
  audit,
  backlog,
  batches,
  catalog,
  encryption,
  health,
  incidents,
  ingest,
  publishers,
  queues,
  scheduler,
  sources,
  sqs,
  streams,
  subscriptionCommands,
  subscriptions,
  tenantDeletion,
  tenants,
  webhookEndpoints,
  webhooks,
]
  .flatMap((file) => contractsIn(file).map(([, contract]) => contract))
  .sort((a, b) => (a.name < b.name ? -1 : 1));

/** The requests that other programs can send with an API key. */
export const publicCommands = allContracts.filter(
  (contract): contract is CommandContract<unknown, unknown> =>
    contract.kind === 'request' && contract.access === 'public',
);

/** The events that modules announce, and that other programs can read. */
export const domainEvents = allContracts.filter(
  (contract): contract is EventContract<unknown> => contract.kind === 'event',
);

/** The compacted topics from which processes fill their tables. */
export const stateContracts = allContracts.filter(
  (contract): contract is StateContract<unknown> => contract.kind === 'state',
);
