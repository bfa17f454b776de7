import { errorClass } from '#common/errors/millrace-error.js';
import { eventErrorClass } from '#common/events/event.errors.js';

/** `publishAt` or `delaySeconds` is missing, malformed or too far ahead. */
export class TimeInvalid extends errorClass('SCHEDULER.TIME_INVALID', 'invalid') {}

/** The id belongs to a scheduled event with other content or another time. */
export class IdTaken extends eventErrorClass('SCHEDULER.ID_TAKEN', 'conflict') {}

/** Several sources have scheduled an event with this id. */
export class IdAmbiguous extends errorClass('SCHEDULER.ID_AMBIGUOUS', 'conflict') {}

/** The event was never scheduled, was cancelled, or was published more than a day ago. */
export class ScheduledEventNotFound extends errorClass('SCHEDULER.EVENT_NOT_FOUND', 'not-found') {}

/** The event is published, or is being published. */
export class TooLate extends errorClass('SCHEDULER.TOO_LATE', 'conflict') {}

/** The tenant has too many events, or too many bytes, in the scheduler. */
export class TenantFull extends errorClass('SCHEDULER.TENANT_FULL', 'conflict') {}
