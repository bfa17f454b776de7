import { errorClass } from '#common/errors/millrace-error.js';
import { FieldInvalid } from '#common/http/request-errors.js';

/** The topic's name is not allowed. */
export class TopicNameInvalid extends errorClass('TOPICS.NAME_INVALID', 'invalid') {}

/** A change of the topic is still under way. */
export class TopicBusy extends errorClass('TOPICS.BUSY', 'unavailable') {
  constructor(topic: string, activity = 'Another request is creating or deleting') {
    super(`${activity} the topic "${topic}". Try again.`, { topic });
  }
}

/** The topic was adopted, so Millrace does not change or delete it in Kafka. */
export class TopicNotManaged extends errorClass('TOPICS.NOT_MANAGED', 'conflict') {}

/** An adopted topic was deleted in Kafka. */
export class TopicMissingInKafka extends errorClass('TOPICS.MISSING_IN_KAFKA', 'conflict') {}

/** Kafka cannot remove partitions. */
export class PartitionsCannotShrink extends errorClass(
  'TOPICS.PARTITIONS_CANNOT_SHRINK',
  'conflict',
) {}

/** Adding partitions breaks the order by key, and the request does not allow that. */
export class ReorderNotAllowed extends errorClass('TOPICS.REORDER_NOT_ALLOWED', 'conflict') {}

/** A queue of the topic holds its messages back for longer than the new retention. */
export class RetentionBelowDelay extends errorClass('TOPICS.RETENTION_BELOW_DELAY', 'conflict') {
  /** @param others the ids of further such queues */
  constructor(queue: string, delaySeconds: number, others: readonly string[]) {
    super(
      `The subscription ${queue} holds events back for ${delaySeconds} s, so the topic must keep events at least that long. Lower its delaySeconds or debounce.seconds first.`,
      { queue, delaySeconds, queues: [queue, ...others] },
    );
  }
}

/** Opening the topic to tenants would show them outcomes that a queue does not share. */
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

/** A topic cannot require a tenant while subscriptions or sources without one use it. */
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

/** The replication factor cannot change after a topic is created. */
export class ReplicationFixed extends errorClass('TOPICS.REPLICATION_FIXED', 'conflict') {}

/** Deleting a managed topic deletes its events, and the request does not confirm that. */
export class DataDeleteRequired extends errorClass('TOPICS.DATA_DELETE_REQUIRED', 'conflict') {
  constructor(topic: string) {
    super(`Deleting "${topic}" also deletes its events in Kafka. Confirm this with ?data=delete.`, {
      topic,
    });
  }
}

/** The topic still has subscriptions. */
export class TopicHasSubscriptions extends errorClass('TOPICS.HAS_SUBSCRIPTIONS', 'conflict') {
  constructor(topic: string, count: number, wasInPortal: boolean) {
    const hint = wasInPortal
      ? " To keep customers' endpoints, set `portal: false` on this topic and `portal: true` on another."
      : '';
    super(`"${topic}" has ${count} subscriptions. Delete them first.${hint}`, { topic, count });
  }
}

/** Webhooks have removed the topic, but have not delivered its earlier events yet. */
export class TopicHasUndelivered extends errorClass('TOPICS.HAS_UNDELIVERED', 'conflict') {
  constructor(topic: string, subscriptions: readonly string[]) {
    super(
      `Events of "${topic}" may still wait for webhooks that had it before, such as ${subscriptions[0]}. Let them deliver, or seek them to "latest" in this topic. Then try again.`,
      { topic, subscriptions },
    );
  }
}

/** A tenant's key cannot change topics and schemas. */
export class CatalogReadOnly extends errorClass('TOPICS.READ_ONLY_FOR_TENANTS', 'forbidden') {
  constructor() {
    super('A key that belongs to a tenant cannot change topics and schemas.');
  }
}

/** The topic does not list the type, or the type lacks this version of its schema. */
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

/** The schema exceeds the size or depth limit. */
export class SchemaTooLarge extends errorClass('SCHEMAS.TOO_LARGE', 'too-large') {}

/** The examples of a type exceed the size or depth limit. */
export class ExamplesTooLarge extends errorClass('SCHEMAS.EXAMPLES_TOO_LARGE', 'too-large') {}

/** An example does not match the schema that applies to its type. */
export class ExampleMismatch extends errorClass('SCHEMAS.EXAMPLE_MISMATCH', 'conflict') {}

/** A test needs an example that the type does not have. */
export class ExampleNotFound extends errorClass('SCHEMAS.EXAMPLE_NOT_FOUND', 'not-found') {}

/** The version exists with another schema, or is not the next one. */
export class SchemaVersionConflict extends errorClass('SCHEMAS.VERSION_CONFLICT', 'conflict') {}

/** The schema violates the type's compatibility mode; `details.faults` says where. */
export class SchemaIncompatible extends errorClass('SCHEMAS.INCOMPATIBLE', 'conflict') {}

/** The schema uses a keyword that Millrace cannot check for compatibility. */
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

/** Something relies on the present `cloudEventsHeaders` of a topic. */
export class HeadersInUse extends errorClass('TOPICS.HEADERS_IN_USE', 'conflict') {}
