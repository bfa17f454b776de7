import { errorClass } from '#lib/errors/millrace-error.js';
import { eventErrorClass } from '#model/events/event.errors.js';

/**
 * The event's key, headers and data together exceed the topic's limit.
 * @remedy Make the event smaller, or send a reference to its data.
 */
export class EventTooLarge extends eventErrorClass('INGEST.EVENT_TOO_LARGE', 'too-large') {}

/**
 * The event's `delaySeconds` is not a number of seconds, its `runAt` is not a time, or it has both.
 * Or the delay is more than seven days, or leaves too little of the topic's `retentionSeconds`.
 * @remedy Send a shorter delay without a unit, or raise the retention. See
 * [delays](docs/jobs/delayed-jobs.md), or [schedule the event](docs/events/scheduled-events.md).
 */
export class DelayInvalid extends eventErrorClass('INGEST.DELAY_INVALID', 'invalid') {}

/**
 * The request has more events than allowed.
 * @remedy Send several smaller batches.
 */
export class BatchTooLarge extends errorClass('INGEST.BATCH_TOO_LARGE', 'too-large') {}

/** The event's tenant differs from the key's. */
export class TenantMismatch extends eventErrorClass('AUTH.TENANT_FORBIDDEN', 'forbidden') {}

/**
 * The topic enforces schemas, and this event does not match its schema.
 * @remedy Correct the event; `detail` says where.
 */
export class SchemaMismatch extends eventErrorClass('INGEST.SCHEMA_MISMATCH', 'invalid') {}

/**
 * The topic requires schemas, and the event's type has none.
 * @remedy Register one for the type or for `*`, or turn off `requireSchemas`.
 */
export class SchemaMissing extends eventErrorClass('INGEST.SCHEMA_MISSING', 'invalid') {}

/**
 * A registered schema cannot be compiled, so events of its type cannot be checked.
 * @remedy Register a new version of the schema.
 */
export class SchemaUnusable extends eventErrorClass('INGEST.SCHEMA_UNUSABLE', 'internal') {}
