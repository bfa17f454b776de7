import { errorClass } from '#lib/errors/millrace-error.js';
import { eventErrorClass } from '#model/events/event.errors.js';

/**
 * The request has neither or both of `publishAt` and `delaySeconds`, or the value is malformed or
 * more than ten years ahead. A `PATCH` also refuses a time more than 5 minutes in the past.
 * @remedy Send one of them: in the query of a `POST` or in each of its events, or in the body of a
 * `PATCH`. `delaySeconds: 0` means now.
 */
export class TimeInvalid extends eventErrorClass('SCHEDULER.TIME_INVALID', 'invalid') {}

/**
 * `replace` is neither true nor false, its event has no `id`, or it came as an extension.
 * @remedy Give the event an id, and put `replace` into the query or the Kafka command.
 */
export class ReplaceInvalid extends eventErrorClass('SCHEDULER.REPLACE_INVALID', 'invalid') {}

/**
 * A scheduled event with this tenant, source and id has other content or another time. Nothing of
 * the request was kept.
 * @remedy Set [`replace`](docs/events/scheduled-events.md), or use another id.
 */
export class IdTaken extends eventErrorClass('SCHEDULER.ID_TAKEN', 'conflict') {}

/**
 * Several sources have scheduled an event with this id.
 * @remedy Add `?source=`; `sources` names two of them.
 */
export class IdAmbiguous extends errorClass('SCHEDULER.ID_AMBIGUOUS', 'conflict') {}

/**
 * No [scheduled event](docs/events/scheduled-events.md) has this id: it was never scheduled, was
 * cancelled, or was published more than a day ago.
 * @remedy If the event has a tenant and your key has none, add `?tenant=`.
 */
export class ScheduledEventNotFound extends errorClass('SCHEDULER.EVENT_NOT_FOUND', 'not-found') {}

/**
 * The scheduled event is published, or is being published.
 * @remedy Expect that subscribers get it. To undo its effect, publish another event.
 */
export class TooLate extends errorClass('SCHEDULER.TOO_LATE', 'conflict') {}

/**
 * Only in the `error` of a scheduled event or a run. The topic has [dropped
 * it](docs/events/idempotency.md), because another event had the same source and id.
 * @remedy Delete it. If it is not a duplicate, schedule it with another id.
 */
export class DroppedAsDuplicate extends errorClass('SCHEDULER.DUPLICATE', 'invalid') {
  constructor(partition: number, offset: number) {
    super(
      `The topic has dropped the event, because the one at offset ${offset} of partition ${partition} has the same source and id.`,
    );
  }
}

/**
 * The tenant has reached a [limit](docs/events/scheduled-events.md) of scheduled events.
 * @remedy Delete failed events, cancel waiting ones, or try again later.
 */
export class TenantFull extends errorClass('SCHEDULER.TENANT_FULL', 'conflict') {}

/**
 * No schedule has this id, or the key is limited to other topics.
 * @remedy If the schedule has a tenant and your key has none, add `?tenant=`.
 */
export class ScheduleNotFound extends errorClass('SCHEDULES.NOT_FOUND', 'not-found') {
  constructor(id: string) {
    super(`The schedule "${id}" does not exist.`, { id });
  }
}

/**
 * The tenant has `limit` schedules, and its keys cannot create more.
 * @remedy Delete one, or create it with a key that has no tenant.
 */
export class TooManySchedules extends errorClass('SCHEDULES.TOO_MANY', 'conflict') {
  constructor(limit: number) {
    super(`A tenant may have at most ${limit} schedules. Delete one first.`, { limit });
  }
}
