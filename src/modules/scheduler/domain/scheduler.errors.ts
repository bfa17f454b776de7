import { errorClass } from '#common/errors/millrace-error.js';
import { eventErrorClass } from '#common/events/event.errors.js';

/** `publishAt` or `delaySeconds` is missing, malformed or out of range. */
export class TimeInvalid extends eventErrorClass('SCHEDULER.TIME_INVALID', 'invalid') {}

/** `replace` is no boolean, stands in the wrong place, or has no id to replace. */
export class ReplaceInvalid extends eventErrorClass('SCHEDULER.REPLACE_INVALID', 'invalid') {}

/** The id belongs to a scheduled event with other content or another time. */
export class IdTaken extends eventErrorClass('SCHEDULER.ID_TAKEN', 'conflict') {}

/** Several sources have scheduled an event with this id. */
export class IdAmbiguous extends errorClass('SCHEDULER.ID_AMBIGUOUS', 'conflict') {}

/** The event was never scheduled, was cancelled, or was published more than a day ago. */
export class ScheduledEventNotFound extends errorClass('SCHEDULER.EVENT_NOT_FOUND', 'not-found') {}

/** The event is published, or is being published. */
export class TooLate extends errorClass('SCHEDULER.TOO_LATE', 'conflict') {}

/** The topic's deduplication has dropped a due event in favour of another publisher's. */
export class DroppedAsDuplicate extends errorClass('SCHEDULER.DUPLICATE', 'invalid') {
  constructor(partition: number, offset: number) {
    super(
      `The topic has dropped the event, because the one at offset ${offset} of partition ${partition} has the same source and id.`,
    );
  }
}

/** The tenant has too many events, or too many bytes, in the scheduler. */
export class TenantFull extends errorClass('SCHEDULER.TENANT_FULL', 'conflict') {}

/** No schedule has this id, or the key cannot see it. */
export class ScheduleNotFound extends errorClass('SCHEDULES.NOT_FOUND', 'not-found') {
  constructor(id: string) {
    super(`The schedule "${id}" does not exist.`, { id });
  }
}

/** A tenant has as many schedules as its keys may create. */
export class TooManySchedules extends errorClass('SCHEDULES.TOO_MANY', 'conflict') {
  constructor(limit: number) {
    super(`A tenant may have at most ${limit} schedules. Delete one first.`, { limit });
  }
}
