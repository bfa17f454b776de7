import { errorClass } from '#lib/errors/millrace-error.js';

/**
 * Another reader has taken over partitions of the cursor, or a [seek](docs/events/replay.md) has
 * moved them; `lost` lists them.
 * @remedy Continue with the events that come now. Events of the lost partitions may be delivered
 * again.
 */
export class LeaseLost extends errorClass('STREAMS.LEASE_LOST', 'conflict') {
  constructor(lost: readonly number[], committed: readonly number[]) {
    super(
      'Another reader has taken over the partitions in `lost`, or a seek has moved them. They were not committed.',
      { lost, committed },
    );
  }
}

/**
 * `to` is so recent that earlier events may still be on their way to Kafka.
 * @remedy Try again after `Retry-After`, or use `to=latest`.
 */
export class RangeNotOver extends errorClass('STREAMS.RANGE_NOT_OVER', 'unavailable') {
  constructor(private readonly seconds: number) {
    super(`Events from before \`to\` may still arrive. Try again in ${seconds} s.`);
  }
  override get retryAfterSeconds(): number {
    return this.seconds;
  }
}

/**
 * The key, the token or the tenant has used up its [share](docs/reference/limits.md) of the
 * readers.
 * @remedy Connect again after `Retry-After`, or to another instance.
 */
export class TooManyReaders extends errorClass('STREAMS.TOO_MANY_READERS', 'overloaded') {
  constructor() {
    super('You use your whole share of readers. Close one, or try again later.');
  }
  override get retryAfterSeconds(): number {
    return 5;
  }
}

/**
 * Millrace supports none of the formats in `Accept`.
 * @remedy Accept `text/event-stream`, `application/x-ndjson` or `application/json`.
 */
export class FormatUnknown extends errorClass('STREAMS.FORMAT_UNKNOWN', 'invalid') {
  constructor() {
    super('`Accept` must allow text/event-stream, application/x-ndjson or application/json.');
  }
}
