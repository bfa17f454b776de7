import { errorClass } from '#common/errors/millrace-error.js';
import { eventErrorClass } from '#common/events/event.errors.js';

/** Key, headers and data of the event exceed the topic's limit. */
export class EventTooLarge extends eventErrorClass('INGEST.EVENT_TOO_LARGE', 'too-large') {}

/** The event's `delayseconds` is no number of seconds, or longer than a queue or the topic allows. */
export class DelayInvalid extends eventErrorClass('INGEST.DELAY_INVALID', 'invalid') {}

/** The request contains too many events. */
export class BatchTooLarge extends errorClass('INGEST.BATCH_TOO_LARGE', 'too-large') {}

/** The event's tenant differs from the key's. */
export class TenantMismatch extends eventErrorClass('AUTH.TENANT_FORBIDDEN', 'forbidden') {}

/** The topic enforces schemas, and the event does not match its schema. */
export class SchemaMismatch extends eventErrorClass('INGEST.SCHEMA_MISMATCH', 'invalid') {}

/** The topic requires schemas, and there is none for the event's type or for `*`. */
export class SchemaMissing extends eventErrorClass('INGEST.SCHEMA_MISSING', 'invalid') {}

/** A registered schema cannot be compiled, so its events cannot be checked. */
export class SchemaUnusable extends eventErrorClass('INGEST.SCHEMA_UNUSABLE', 'internal') {}
