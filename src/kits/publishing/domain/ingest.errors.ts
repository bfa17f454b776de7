import { errorClass } from '#lib/errors/millrace-error.js';
import { eventErrorClass } from '#model/events/event.errors.js';

/**
 * The topic is compacted: Kafka keeps the newest event of each key, and takes no event without one.
 * @remedy Set `partitionkey` or `partitionkeybase64`; for plain JSON, the query parameter `key`.
 */
export class KeyMissing extends eventErrorClass('INGEST.KEY_MISSING', 'invalid') {}

/**
 * Some events of the batch may not be stored; `events` has the result for each, in the order of the
 * request.
 * @remedy Send those with an `error` again, with the same ids. With an `Idempotency-Key`, repeat
 * the whole request.
 */
export class PartlyStored extends errorClass('INGEST.PARTLY_STORED', 'unavailable') {}

/**
 * Millrace could not find out within 15 seconds whether an event is a repeat, because Postgres is
 * slow or other requests with that event keep failing. This request has stored nothing. As the
 * error of one event, it also holds back the later events of that partition.
 * @remedy Send it again.
 */
export class RepeatUndecided extends errorClass('INGEST.REPEAT_UNDECIDED', 'unavailable') {}

/**
 * Millrace remembers ten million [deduplicated events](docs/events/idempotency.md) of this tenant.
 * This request has stored nothing.
 * @remedy Send it again when older events have left their window. Use shorter windows, or publish
 * without deduplication.
 */
export class TooManyReservations extends errorClass('INGEST.TOO_MANY_CLAIMS', 'overloaded') {
  constructor(limit: number) {
    super(
      `Millrace remembers at most ${limit} deduplicated events of a tenant. Try again when older ones have expired.`,
      { limit },
    );
  }
}

/**
 * A tenant has used up its [`eventsPerSecond`](docs/webhooks/tenants.md), which `limit` shows. This
 * request has stored nothing. For a key without a tenant, `tenant` names it.
 * @remedy Send its events again after `Retry-After`, and those of other tenants at once.
 */
export class TenantRateExceeded extends errorClass('INGEST.TENANT_RATE_EXCEEDED', 'overloaded') {
  /** @param tenant undefined: that of the key, which has no other events to send meanwhile */
  constructor(
    limit: number,
    private readonly waitMs: number,
    tenant: string | undefined,
  ) {
    const who = tenant === undefined ? 'You' : `The tenant "${tenant}"`;
    super(`${who} may publish at most ${limit} events a second. Try again later.`, {
      limit,
      tenant,
    });
  }

  override get retryAfterSeconds(): number {
    return Math.ceil(this.waitMs / 1_000);
  }
}
