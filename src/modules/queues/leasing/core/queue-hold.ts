import { storageMessages, type StorageLevel } from '#kits/subscriptions/domain/failure-storage.js';
import type { Hold } from '#model/deliveries/lease-shapes.js';
import { BRAKED_PER_SECOND } from './failure-brake.js';

/** The state of a queue that hands out nothing at the moment. */
export interface QueueFacts {
  readonly maxOutstanding: number;
  readonly leased: number;
  /** Whether the queue has several owners, and this one has used its part of `maxOutstanding`. */
  readonly isAtPart: boolean;
  /** Set while `FailureBrake` is on: its limit. */
  readonly brakedAfter: number | undefined;
  /** Whether messages are ready or due, or the topic has unread ones. */
  readonly hasWaiting: boolean;
  /** Whether the topic has unread messages, and no lane has room to read them. */
  readonly cannotRead: boolean;
  /** Whether a lane has unread messages, and debounces as many keys as it may. */
  readonly cannotDebounce: boolean;
  /** Whether messages wait for an earlier one of their key. */
  readonly hasBlocked: boolean;
  /** Whether messages wait for `perTenant` or `perKey`. */
  readonly hasLimited: boolean;
  /** The reason of the first unmet condition. */
  readonly unmet: QueueHold | undefined;
  readonly waitsForRegistry: boolean;
  /** Set while the queue, or one of its tenants, has no room for further failures. */
  readonly storage: StorageLevel | undefined;
  /** Whether the queue has as many rows in memory as it may have. */
  readonly hasFullRows: boolean;
}

/** Why a queue hands out nothing. `stalls` is false if the queue only obeys its settings. */
export interface QueueHold extends Pick<Hold, 'reason' | 'message'> {
  readonly stalls: boolean;
}

const stall = (reason: Hold['reason'], message: string): QueueHold => ({
  reason,
  message,
  stalls: true,
});

/** The stall at `maxOutstanding`. @param reached the start of its message */
export const tooManyLeased = (reached: string, limit: number): QueueHold =>
  stall(
    'too-many-leased',
    `${reached} concurrency of ${limit} with leased messages. Settle them, or raise the limit.`,
  );

function limitOf({ maxOutstanding, unmet, brakedAfter, hasFullRows, isAtPart }: QueueFacts) {
  if (brakedAfter !== undefined) {
    return stall(
      'too-many-failures',
      `${brakedAfter} messages in a row have failed, so workers get only ${BRAKED_PER_SECOND} new ones a second. The next success ends that.`,
    );
  }
  if (isAtPart)
    return tooManyLeased('Some partitions have reached their part of the', maxOutstanding);
  if (unmet?.stalls) return unmet;
  if (!hasFullRows) return undefined;
  return stall(
    'too-many-waiting',
    'The queue has reached maxPending, its limit on waiting messages in memory. It goes on as workers finish them.',
  );
}

/** Why a queue hands out nothing; undefined: no message waits, or a request will read one. Pure. */
export function holdOf(facts: QueueFacts): QueueHold | undefined {
  const { hasWaiting, hasBlocked, cannotRead } = facts;
  const limit = hasWaiting ? limitOf(facts) : undefined;
  if (limit !== undefined) return limit;
  if (facts.waitsForRegistry) {
    return stall(
      'registry-unavailable',
      'The next messages need a schema that the schema registry does not deliver. They come when it answers.',
    );
  }
  if (hasWaiting && facts.unmet) return facts.unmet;
  if (facts.storage) return stall('storage-full', storageMessages[facts.storage]);
  if (facts.cannotDebounce) {
    return stall(
      'too-many-waiting',
      'So many debounced keys wait that the queue cannot read further, for any tenant. Shorten the debounce, or raise the limits that these keys wait for.',
    );
  }
  if (facts.hasLimited) {
    const message = 'The waiting messages belong to tenants or keys that are at their limits.';
    return { reason: 'limited', message, stalls: false };
  }
  if (!hasBlocked || (hasWaiting && !cannotRead)) return undefined;
  if (cannotRead) {
    return stall(
      'too-many-waiting',
      'So many messages wait for an earlier one of their key that the queue cannot read further. Finish or reject the first message of the stuck key.',
    );
  }
  const message =
    'Each waiting message is behind an earlier one of its key or partition, which is leased, returned or delayed.';
  return { reason: 'key-blocked', message, stalls: facts.leased === 0 };
}
