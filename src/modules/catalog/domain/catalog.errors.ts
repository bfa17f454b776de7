import { errorClass } from '#lib/errors/millrace-error.js';
import { FieldInvalid } from '#lib/http/request-errors.js';

/**
 * Kafka does not allow this name, or it starts with a reserved prefix (`millrace.`, `__`). Or the
 * topic does not exist in Kafka, and Millrace cannot create it, because its own rule is stricter (1
 * to 64 of a-z, 0-9, `.`, `_` and `-`).
 * @remedy Choose another name, or create the topic with Kafka's tools and adopt it.
 */
export class TopicNameInvalid extends errorClass('TOPICS.NAME_INVALID', 'invalid') {}

/**
 * Another request is creating or deleting this topic, or customers' endpoints have not yet applied
 * [a change of its `portal`](docs/webhooks/portal.md).
 * @remedy Try again after `Retry-After`.
 */
export class TopicBusy extends errorClass('TOPICS.BUSY', 'unavailable') {
  constructor(topic: string, activity = 'Another request is creating or deleting') {
    super(`${activity} the topic "${topic}". Try again.`, { topic });
  }
}

/**
 * The topic was adopted, so Millrace does not change it in Kafka.
 * @remedy Change it with Kafka's tools.
 */
export class TopicNotManaged extends errorClass('TOPICS.NOT_MANAGED', 'conflict') {}

/**
 * The topic was deleted in Kafka, and Millrace had not created it.
 * @remedy Create it in Kafka again, or delete it here.
 */
export class TopicMissingInKafka extends errorClass('TOPICS.MISSING_IN_KAFKA', 'conflict') {}

/**
 * Kafka cannot remove partitions.
 * @remedy Ask for at least as many as the topic has.
 */
export class PartitionsCannotShrink extends errorClass(
  'TOPICS.PARTITIONS_CANNOT_SHRINK',
  'conflict',
) {}

/**
 * Adding partitions breaks the order by key between older and newer events, so a
 * [debounced](docs/jobs/debounce.md) key can end with its older event.
 * @remedy Repeat the request with `allowReorder` if that is acceptable.
 */
export class ReorderNotAllowed extends errorClass('TOPICS.REORDER_NOT_ALLOWED', 'conflict') {}

/**
 * A subscription of the topic has a `delaySeconds` or `debounce.seconds` that is too long for the
 * new `retentionSeconds`, so its messages could expire before they run. `queues` lists all such
 * subscriptions.
 * @remedy Lower that setting first, or keep events longer.
 */
export class RetentionBelowDelay extends errorClass('TOPICS.RETENTION_BELOW_DELAY', 'conflict') {
  /** @param others the ids of further such queues */
  constructor(queue: string, delaySeconds: number, others: readonly string[]) {
    super(
      `The subscription ${queue} holds events back for ${delaySeconds} s, so the topic must keep events for twice as long, or for a day more. Lower its delaySeconds or debounce.seconds first.`,
      { queue, delaySeconds, queues: [queue, ...others] },
    );
  }
}

/**
 * The topic gets the [outcomes](docs/jobs/outcomes.md) of a queue, and `openToTenants` or `portal`
 * would show them to tenants, also the earlier ones.
 * @remedy Set `shareOutcomes` in that queue first, or open another topic.
 */
export class OutcomesNotShared extends errorClass('TOPICS.OUTCOMES_NOT_SHARED', 'conflict') {
  constructor(queue: string) {
    super(
      `Tenants would see the results and errors of the queue ${queue}. Set its shareOutcomes first.`,
      { queue },
    );
  }
}

const USERS_IN_MESSAGE = 5;
const USERS_IN_DETAILS = 1_000;

/**
 * The topic cannot [require a tenant](docs/webhooks/tenants.md), because these `subscriptions` and
 * `sources` have none. Each list has at most 1,000 ids.
 * @remedy Set `"allTenants": true` on each such subscription, or delete it. Delete the sources, or
 * move them to another topic.
 */
export class TopicUsedWithoutTenant extends errorClass('TOPICS.USED_WITHOUT_TENANT', 'conflict') {
  constructor(topic: string, subscriptions: readonly string[], sources: readonly string[]) {
    const users = [
      ...subscriptions.map((id) => `subscription ${id}`),
      ...sources.map((id) => `source ${id}`),
    ];
    const more = users.splice(USERS_IN_MESSAGE).length;
    super(
      `These use "${topic}" without a tenant: ${users.join(', ')}${more > 0 ? ` and ${more} more` : ''}. Delete them first, or set "allTenants": true on such a subscription.`,
      {
        topic,
        subscriptions: subscriptions.slice(0, USERS_IN_DETAILS),
        sources: sources.slice(0, USERS_IN_DETAILS),
      },
    );
  }
}

/**
 * The replication factor cannot change after a topic is created.
 * @remedy Keep it, or change it with Kafka's tools.
 */
export class ReplicationFixed extends errorClass('TOPICS.REPLICATION_FIXED', 'conflict') {}

/**
 * Deleting a managed topic also deletes its events in Kafka, and the request did not confirm that.
 * @remedy Repeat the request with `?data=delete`.
 */
export class DataDeleteRequired extends errorClass('TOPICS.DATA_DELETE_REQUIRED', 'conflict') {
  constructor(topic: string) {
    super(`Deleting "${topic}" also deletes its events in Kafka. Confirm this with ?data=delete.`, {
      topic,
    });
  }
}

/**
 * The topic still has `count` subscriptions.
 * @remedy Delete them first. To keep customers' endpoints, [replace the topic in the
 * portal](docs/webhooks/portal.md).
 */
export class TopicHasSubscriptions extends errorClass('TOPICS.HAS_SUBSCRIPTIONS', 'conflict') {
  constructor(topic: string, count: number, wasInPortal: boolean) {
    const hint = wasInPortal
      ? " To keep customers' endpoints, set `portal: false` on this topic and `portal: true` on another."
      : '';
    super(`"${topic}" has ${count} subscriptions. Delete them first.${hint}`, { topic, count });
  }
}

/**
 * Webhooks have removed the topic, but its earlier events still wait for them, or Millrace has not
 * finished counting these. `subscriptions` names up to 20.
 * @remedy Resume them and let them deliver. To give the events up, [seek](docs/events/replay.md)
 * each with `{"topic":"…","to":"latest"}`. Then try again.
 */
export class TopicHasUndelivered extends errorClass('TOPICS.HAS_UNDELIVERED', 'conflict') {
  constructor(topic: string, subscriptions: readonly string[]) {
    super(
      `Events of "${topic}" may still wait for webhooks that had it before, such as ${subscriptions[0]}. Let them deliver, or seek them to "latest" in this topic. Then try again.`,
      { topic, subscriptions },
    );
  }
}

/**
 * Only the operator can change topics and schemas; a tenant's key can read them.
 * @remedy Use a key without a tenant.
 */
export class CatalogReadOnly extends errorClass('TOPICS.READ_ONLY_FOR_TENANTS', 'forbidden') {
  constructor() {
    super('A key that belongs to a tenant cannot change topics and schemas.');
  }
}

/**
 * The topic does not list this type, or the type lacks this version of its schema.
 * @remedy List the topic's schemas.
 */
export class SchemaNotFound extends errorClass('SCHEMAS.NOT_FOUND', 'not-found') {
  constructor(topic: string, type: string, version?: number) {
    const lacking = version === undefined ? 'the type' : `version ${version} of the schema for`;
    super(`"${topic}" does not have ${lacking} "${type}".`, {
      topic,
      type,
      ...(version === undefined ? {} : { version }),
    });
  }
}

/**
 * The schema exceeds the size or depth limit.
 * @remedy Make it smaller, or split the type.
 */
export class SchemaTooLarge extends errorClass('SCHEMAS.TOO_LARGE', 'too-large') {}

/**
 * The examples of a type exceed 128 KiB together, or one has more than 64 levels.
 * @remedy Send fewer or smaller examples.
 */
export class ExamplesTooLarge extends errorClass('SCHEMAS.EXAMPLES_TOO_LARGE', 'too-large') {}

/**
 * Example number `index` of `eventType` does not match the schema that applies to it; `errors` says
 * where.
 * @remedy Correct one of them; a request can change both. Before you change `*`, give the named
 * type its own schema or remove its examples.
 */
export class ExampleMismatch extends errorClass('SCHEMAS.EXAMPLE_MISMATCH', 'conflict') {}

/**
 * A test names an event type that has no example.
 * @remedy [Add an example](docs/events/schemas.md), or send your own `event`.
 */
export class ExampleNotFound extends errorClass('SCHEMAS.EXAMPLE_NOT_FOUND', 'not-found') {}

/**
 * This version exists with another schema, or is not the next version. Existing versions never
 * change.
 * @remedy Read the newest version and add the one after it.
 */
export class SchemaVersionConflict extends errorClass('SCHEMAS.VERSION_CONFLICT', 'conflict') {}

/**
 * The schema violates the type's compatibility mode; `faults` says where.
 * @remedy Change the schema, or the mode. `detail` suggests `BACKWARD_LENIENT` if that helps.
 */
export class SchemaIncompatible extends errorClass('SCHEMAS.INCOMPATIBLE', 'conflict') {}

/**
 * The schema uses a keyword that Millrace cannot check for compatibility, and the type's mode
 * requires that check.
 * @remedy Remove the keyword, or set the mode `NONE`.
 */
export class CompatibilityUndecidable extends errorClass(
  'SCHEMAS.COMPATIBILITY_UNDECIDABLE',
  'conflict',
) {}

/** A request turns a schema setting on, and turns off one that it includes. */
export class SchemaSettingsConflict extends FieldInvalid {
  constructor(on: string, off: string) {
    super(off, `"${on}": true contradicts "${off}": false. Send only one of them.`);
  }
}

/**
 * The topic cannot begin or cease to [ignore CloudEvents headers](docs/kafka/stream-processors.md),
 * or cannot take [this `tenantFrom` or `typeFrom`](docs/reference/events.md#tenants-and-types-of-plain-records). Events are under
 * way, Millrace publishes there, or another setting of the topic rules it out.
 * @remedy Follow `detail`. `subscriptions`, `jobs`, `sources` or `field` name the obstacles.
 */
export class HeadersInUse extends errorClass('TOPICS.HEADERS_IN_USE', 'conflict') {}

/** The dependents that a change would break. Each list has ids. */
export interface Dependents {
  readonly subscriptions: readonly string[];
  readonly sources: readonly string[];
  readonly schedules: readonly string[];
  /** Further harm, which no change of a definition can avert. */
  readonly others: readonly string[];
}

/**
 * The change or the deletion of the topic would break the `subscriptions`, `sources` or `schedules`
 * that publish to it, or do the harm that `others` names.
 * @remedy Change or delete those first, or confirm with `force`.
 */
export class TopicHasDependents extends errorClass('TOPICS.HAS_DEPENDENTS', 'conflict') {
  /** @param harms a sentence for each dependent */
  constructor(topic: string, harms: readonly string[], dependents: Dependents) {
    const more = harms.length - USERS_IN_MESSAGE;
    const named = harms.slice(0, USERS_IN_MESSAGE).join(' ');
    super(
      `This would break what depends on "${topic}". ${named}${more > 0 ? ` And ${more} more.` : ''} To do it anyway, confirm with force.`,
      { topic, ...dependents },
    );
  }
}
