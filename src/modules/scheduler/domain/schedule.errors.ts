import { errorClass } from '#common/errors/millrace-error.js';

/** A field of a schedule is invalid. */
export class ScheduleInvalid extends errorClass('SCHEDULER.SCHEDULE_INVALID', 'invalid') {
  constructor(field: string, message: string, options?: ErrorOptions) {
    super(message, { field }, options);
  }
}

/** No schedule has this id, or the key cannot see it. */
export class ScheduleNotFound extends errorClass('SCHEDULER.SCHEDULE_NOT_FOUND', 'not-found') {
  constructor(id: string) {
    super(`The schedule "${id}" does not exist.`, { id });
  }
}

/** A tenant has as many schedules as its keys may create. */
export class TooManySchedules extends errorClass('SCHEDULER.TOO_MANY_SCHEDULES', 'conflict') {
  constructor(limit: number) {
    super(`A tenant may have at most ${limit} schedules. Delete one first.`, { limit });
  }
}
