import { MillraceError, type ErrorKind } from '#lib/errors/millrace-error.js';

/** Base of the errors between Millrace and Kafka's log. */
export abstract class LogError extends MillraceError {}

const logErrorClass = (code: string, kind: ErrorKind) =>
  class extends LogError {
    readonly code = code;
    readonly kind = kind;
  };

/**
 * Kafka does not respond, or cannot handle the request now; `detail` has the cause. The events are
 * _possibly_ stored.
 * @remedy Send again after `Retry-After`, with the same ids.
 */
export class LogUnavailable extends logErrorClass('LOG.UNAVAILABLE', 'unavailable') {}

/** A partition has no leader. That lasts until a broker with an in-sync replica returns. */
export class LogPartitionOffline extends LogUnavailable {
  constructor(topic: string, partition: number) {
    super(
      `Partition ${partition} of ${topic} has no leader. It is offline until its broker is back.`,
    );
  }
}

/** Kafka's authorizer denies an operation. That lasts until somebody grants it. */
export class LogForbidden extends LogUnavailable {
  constructor(operation: string, topic: string) {
    super(`Millrace's Kafka user lacks ${operation} on the topic "${topic}". Grant it in Kafka.`);
  }
}

/**
 * Kafka's authorizer denies Millrace's user an operation on a consumer group or its topic.
 * @remedy Grant [the permission](docs/kafka/permissions.md) that `detail` names.
 */
export class LogGroupForbidden extends logErrorClass('LOG.GROUP_FORBIDDEN', 'conflict') {
  constructor(operation: string, resource: 'group' | 'topic', name: string) {
    super(
      `Millrace's Kafka user lacks ${operation} on the ${resource} "${name}". Grant it in Kafka.`,
    );
  }
}

/** Kafka lacks a part of the protocol that Millrace needs. That lasts until somebody upgrades it. */
export class LogTooOld extends LogUnavailable {}

/** The public words for trouble with Kafka's credentials. */
export const SIGN_IN_TROUBLE = 'Millrace cannot authenticate with Kafka. Its log has the reason.';

/** The message quotes the issuer or the broker, so it is only for the log. */
export class LogSignInFailed extends LogUnavailable {
  override get publicMessage(): string {
    return SIGN_IN_TROUBLE;
  }
}

/**
 * The disk of the embedded servers has only its [reserve](docs/operations/troubleshooting.md) left.
 * The event was not stored. Delivery continues.
 * @remedy Free disk space, shorten a topic's retention, or delete a topic. Then send the event
 * again.
 */
export class LogDiskFull extends logErrorClass('LOG.DISK_FULL', 'unavailable') {
  constructor() {
    super(
      "The broker's disk is full, so the event was not stored. Free disk space, shorten a topic's retention, or delete a topic.",
    );
  }

  override get retryAfterSeconds(): number {
    return 5;
  }
}

/**
 * Kafka has refused each attempt to write the event, or Millrace could not send it. It was not
 * stored. `detail` has the cause, such as too few replicas in sync. After a crash, a command over
 * Kafka may run twice, and this says nothing about its first run.
 * @remedy Send again after `Retry-After`. If it lasts, mend the cause in Kafka.
 */
export class LogNotStored extends logErrorClass('LOG.NOT_STORED', 'unavailable') {
  /** @param reason whole sentences */
  constructor(reason: string, options?: ErrorOptions) {
    super(`The record was not stored. ${reason}`, {}, options);
  }
}

/**
 * Millrace has used up its [quota in Kafka](docs/reference/kafka-cluster.md#quotas), and Kafka makes it wait longer
 * than the request can. The event was not stored.
 * @remedy Send again after `Retry-After`, or ask for a higher quota.
 */
export class LogThrottled extends logErrorClass('LOG.THROTTLED', 'overloaded') {
  constructor(private readonly waitMs: number) {
    super(
      `The record was not stored. Millrace has used up its quota in Kafka, which throttles its writes for another ${Math.ceil(waitMs / 1_000)} s.`,
    );
  }

  override get retryAfterSeconds(): number {
    return Math.max(1, Math.ceil(this.waitMs / 1_000));
  }
}

/**
 * Too many events are waiting to be written to Kafka. Nothing in the request was stored.
 * @remedy Send again after `Retry-After`, more slowly.
 */
export class LogOverloaded extends logErrorClass('LOG.OVERLOADED', 'overloaded') {}

/**
 * Kafka rejects a record of this size in this topic.
 * @remedy Make it smaller, or raise the topic's `max.message.bytes`.
 */
export class LogRecordTooLarge extends logErrorClass('LOG.RECORD_TOO_LARGE', 'too-large') {}

/**
 * The topic does not exist in Kafka, or was deleted and created again.
 * @remedy Register it again.
 */
export class LogTopicGone extends logErrorClass('LOG.TOPIC_GONE', 'not-found') {}

/**
 * The topic already exists in Kafka.
 * @remedy Adopt it, or choose another name.
 */
export class LogTopicExists extends logErrorClass('LOG.TOPIC_EXISTS', 'conflict') {}

/**
 * Kafka rejected the request: a name, a config or a partition count is invalid.
 * @remedy Correct it; `detail` has Kafka's message.
 */
export class LogRequestInvalid extends logErrorClass('LOG.REQUEST_INVALID', 'invalid') {}

/** Kafka has fewer brokers than a topic needs replicas. That passes if others are still starting. */
export class LogTooFewBrokers extends LogRequestInvalid {}

/**
 * The position is before the log's start or after its end.
 * @remedy Start between `startOffset` and `endOffset`.
 */
export class LogOffsetOutOfRange extends logErrorClass('LOG.OFFSET_OUT_OF_RANGE', 'conflict') {
  /** @param leaderEpoch the leader epoch for a position within the bounds; undefined: unknown */
  constructor(
    readonly bounds: {
      readonly requested: number;
      readonly startOffset: number;
      readonly endOffset: number;
    },
    readonly leaderEpoch?: number,
  ) {
    super(
      `Offset ${bounds.requested} is outside the log, which holds ${bounds.startOffset} to ${bounds.endOffset}.`,
      bounds,
    );
  }
}

/**
 * This process is no longer in the current generation of its consumer group. Another process owns
 * the partition, or will own it shortly.
 * @remedy Nothing. The process joins again by itself, and the partition's next owner continues.
 */
export class LogMembershipLost extends logErrorClass('LOG.MEMBERSHIP_LOST', 'conflict') {}

/**
 * Kafka has the event, but it is [unreadable](docs/operations/troubleshooting.md); `detail` says
 * why.
 * @remedy Read the next event, or publish this one again.
 * @privateRemarks No replica can return the records, or they have an unknown codec or an old format.
 * Thrown only if that is certain. Reading can continue at `nextOffset`.
 */
export class LogUnreadable extends logErrorClass('LOG.UNREADABLE', 'not-found') {
  constructor(
    readonly range: {
      readonly topic: string;
      readonly partition: number;
      readonly offset: number;
      readonly nextOffset: number;
      /** Follows a colon. */
      readonly reason: string;
    },
  ) {
    const { topic, partition, offset, nextOffset, reason } = range;
    const last = nextOffset - 1;
    const offsets = last === offset ? `Offset ${offset}` : `Offsets ${offset} to ${last}`;
    super(`${offsets} of ${topic}/${partition} cannot be read: ${reason}.`, range);
  }
}
