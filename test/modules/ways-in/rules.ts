import type { Scope } from '#model/access/key-state.js';
import type { TopicState } from '#model/topics/topic-state.js';
import type { WayName } from './ways.js';

/** The code of the error that keeps an event out, or what the headers of its record must be. */
export type Outcome = string | { readonly stored: object } | { readonly storedWithout: string };

/** The cell has the usual outcome of its rule. */
export const USUAL = Symbol('usual');

/** The key's tenant, unless a rule names another one. */
export const TENANT = 'acme';

/** A tenant that has used up its rate. */
export const HASTY = 'hasty';

/** How an attempt differs from a valid event, which a tenant's key sends to an open topic. */
export interface Rule {
  readonly name: string;
  readonly scopes?: readonly Scope[];
  readonly tenant?: string | null;
  /** The topics that the key names. */
  readonly names?: readonly ('topic' | 'origin' | 'spare')[];
  readonly topic?: Partial<TopicState>;
  readonly claims?: Readonly<Record<string, string>>;
  readonly data?: string;
  readonly isDiskFull?: boolean;
  readonly usual: Outcome;
  /** There is no default, so the compiler demands a cell in each rule for a new way. */
  readonly cells: Record<WayName, typeof USUAL | Outcome | { readonly notApplicable: string }>;
}

/** Every rule against every way in. For SQS clients, a forbidden queue looks like a missing one. */
export const rules: readonly Rule[] = [
  {
    name: 'rights: the key needs the scope publish',
    scopes: ['consume', 'manage'],
    usual: 'AUTH.SCOPE_MISSING',
    cells: {
      rest: USUAL,
      batch: USUAL,
      command: USUAL,
      sqs: USUAL,
      source: USUAL,
      scheduled: USUAL,
      scheduledCommand: USUAL,
      cron: USUAL,
      cronCommand: USUAL,
      deadLetter: USUAL,
      outcome: USUAL,
      moveTask: USUAL,
    },
  },
  {
    name: 'rights: a key reaches no topic beyond those that it names',
    tenant: null,
    names: ['origin', 'spare'],
    usual: 'AUTH.TOPIC_FORBIDDEN',
    cells: {
      rest: USUAL,
      batch: USUAL,
      command: USUAL,
      sqs: 'QueueDoesNotExist',
      source: USUAL,
      scheduled: USUAL,
      scheduledCommand: USUAL,
      cron: USUAL,
      cronCommand: USUAL,
      deadLetter: USUAL,
      outcome: USUAL,
      moveTask: 'ResourceNotFoundException',
    },
  },
  {
    name: "rights: a tenant's key reaches no closed topic",
    topic: { openToTenants: false },
    usual: 'AUTH.TOPIC_FORBIDDEN',
    cells: {
      rest: USUAL,
      batch: USUAL,
      command: USUAL,
      sqs: 'QueueDoesNotExist',
      source: USUAL,
      scheduled: USUAL,
      scheduledCommand: USUAL,
      cron: USUAL,
      cronCommand: USUAL,
      deadLetter: USUAL,
      outcome: USUAL,
      moveTask: 'ResourceNotFoundException',
    },
  },
  {
    name: "rights: a tenant's key reaches a closed topic that it names",
    topic: { openToTenants: false },
    names: ['topic', 'origin', 'spare'],
    usual: { stored: { ce_tenant: TENANT } },
    cells: {
      rest: USUAL,
      batch: USUAL,
      command: USUAL,
      sqs: USUAL,
      source: USUAL,
      scheduled: USUAL,
      scheduledCommand: USUAL,
      cron: USUAL,
      cronCommand: USUAL,
      deadLetter: USUAL,
      outcome: USUAL,
      moveTask: USUAL,
    },
  },
  {
    name: "tenant: an event gets the key's tenant",
    usual: { stored: { ce_tenant: TENANT } },
    cells: {
      rest: USUAL,
      batch: USUAL,
      command: USUAL,
      sqs: USUAL,
      source: USUAL,
      scheduled: USUAL,
      scheduledCommand: USUAL,
      cron: USUAL,
      cronCommand: USUAL,
      deadLetter: USUAL,
      outcome: USUAL,
      moveTask: USUAL,
    },
  },
  {
    name: 'tenant: a key cannot name another tenant',
    claims: { tenant: 'globex' },
    usual: 'AUTH.TENANT_FORBIDDEN',
    cells: {
      rest: USUAL,
      batch: USUAL,
      command: USUAL,
      sqs: 'InvalidParameterValue',
      source: USUAL,
      scheduled: USUAL,
      scheduledCommand: USUAL,
      cron: USUAL,
      cronCommand: USUAL,
      deadLetter: { notApplicable: "A tenant's queue holds only that tenant's events." },
      outcome: { notApplicable: "A tenant's queue holds only that tenant's events." },
      moveTask: { notApplicable: "A tenant's queue holds only that tenant's events." },
    },
  },
  {
    name: 'tenant: a topic can require one',
    tenant: null,
    topic: { requireTenant: true },
    usual: 'CATALOG.TENANT_REQUIRED',
    cells: {
      rest: USUAL,
      batch: USUAL,
      command: USUAL,
      sqs: USUAL,
      source: USUAL,
      scheduled: USUAL,
      scheduledCommand: USUAL,
      cron: USUAL,
      cronCommand: USUAL,
      deadLetter: USUAL,
      outcome: 'QUEUES.OUTCOME_TOPIC_INVALID',
      moveTask: USUAL,
    },
  },
  {
    name: 'headers: a topic that ignores them takes no event',
    tenant: null,
    topic: { cloudEventsHeaders: 'ignore', openToTenants: false },
    usual: 'CATALOG.HEADERS_IGNORED',
    cells: {
      rest: USUAL,
      batch: USUAL,
      command: USUAL,
      sqs: USUAL,
      source: USUAL,
      scheduled: USUAL,
      scheduledCommand: USUAL,
      cron: USUAL,
      cronCommand: USUAL,
      deadLetter: 'SUBSCRIPTIONS.DEAD_LETTER_TOPIC_INVALID',
      outcome: 'QUEUES.OUTCOME_TOPIC_INVALID',
      moveTask: USUAL,
    },
  },
  {
    name: 'reserved names: no sender sets a reserved source, and a move keeps it',
    claims: { source: '/sources/stripe' },
    usual: 'EVENTS.ATTRIBUTE_RESERVED',
    cells: {
      rest: USUAL,
      batch: USUAL,
      command: USUAL,
      sqs: { stored: { ce_source: expect.stringMatching('^/sqs/queue-') } },
      source: { stored: { ce_source: expect.stringMatching('^/sources/src-') } },
      scheduled: USUAL,
      scheduledCommand: USUAL,
      cron: USUAL,
      cronCommand: USUAL,
      deadLetter: { stored: { ce_source: '/sources/stripe' } },
      outcome: { stored: { ce_source: expect.stringMatching('^/millrace/queues/') } },
      moveTask: { stored: { ce_source: '/sources/stripe' } },
    },
  },
  {
    name: 'reserved names: not even the operator sets a reserved extension',
    tenant: null,
    claims: { deadlettersource: 'billing' },
    usual: 'EVENTS.ATTRIBUTE_RESERVED',
    cells: {
      rest: USUAL,
      batch: USUAL,
      command: USUAL,
      sqs: { storedWithout: 'ce_deadlettersource' },
      source: { storedWithout: 'ce_deadlettersource' },
      scheduled: USUAL,
      scheduledCommand: USUAL,
      cron: USUAL,
      cronCommand: USUAL,
      deadLetter: { stored: { ce_deadlettersource: expect.stringMatching('^queue-') } },
      outcome: { storedWithout: 'ce_deadlettersource' },
      moveTask: { storedWithout: 'ce_deadlettersource' },
    },
  },
  {
    name: 'size: an event must fit its topic',
    topic: { maxEventBytes: 1_024 },
    data: 'x'.repeat(1_000),
    usual: 'INGEST.EVENT_TOO_LARGE',
    cells: {
      rest: USUAL,
      batch: USUAL,
      command: USUAL,
      sqs: USUAL,
      source: USUAL,
      scheduled: USUAL,
      scheduledCommand: USUAL,
      cron: USUAL,
      cronCommand: USUAL,
      deadLetter: USUAL,
      outcome: { stored: { ce_type: 'millrace.message.dead' } },
      moveTask: USUAL,
    },
  },
  {
    name: 'schema: an event must match it',
    topic: { checkSchemas: true, enforceSchemas: true },
    usual: 'INGEST.SCHEMA_MISMATCH',
    cells: {
      rest: USUAL,
      batch: USUAL,
      command: USUAL,
      sqs: USUAL,
      source: USUAL,
      scheduled: USUAL,
      scheduledCommand: USUAL,
      cron: USUAL,
      cronCommand: USUAL,
      deadLetter: USUAL,
      outcome: USUAL,
      moveTask: USUAL,
    },
  },
  {
    name: 'rate: a tenant cannot exceed its own',
    tenant: HASTY,
    usual: 'INGEST.TENANT_RATE_EXCEEDED',
    cells: {
      rest: USUAL,
      batch: USUAL,
      command: USUAL,
      sqs: USUAL,
      source: USUAL,
      scheduled: USUAL,
      scheduledCommand: USUAL,
      cron: USUAL,
      cronCommand: USUAL,
      deadLetter: USUAL,
      outcome: USUAL,
      moveTask: USUAL,
    },
  },
  {
    name: 'disk: no event uses the reserve',
    isDiskFull: true,
    usual: 'LOG.DISK_FULL',
    cells: {
      rest: USUAL,
      batch: USUAL,
      command: USUAL,
      sqs: USUAL,
      source: USUAL,
      scheduled: USUAL,
      scheduledCommand: USUAL,
      cron: USUAL,
      cronCommand: USUAL,
      deadLetter: USUAL,
      outcome: USUAL,
      moveTask: USUAL,
    },
  },
];
