import type { KeptRecord } from '#engine/core/checkpoint.js';
import { waitsIn, type StoredOverflow } from '#engine/core/overflow/overflow-range.js';
import { withoutSeek } from '#engine/core/stored-states.js';
import { asDelivered } from '#engine/runtime/decoding.js';
import type { Decoder } from '#engine/runtime/ports.js';
import { ReadEvent } from '#engine/runtime/read-event.js';
import { SubscriptionMatcher } from '#kits/subscriptions/domain/subscription-matcher.js';
import type { EventPosition } from '#model/deliveries/delivery-status.js';
import { isShownTo } from '#model/events/codec/event-view.js';
import { priorityOf } from '#model/events/priority.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';

/** Turns a record from the log into an event, for code that searches for jobs to show to a user. */
export const fromLog = (record: LogRecord): ReadEvent => ReadEvent.of(record);

/** Like `fromLog`, for the copy of a record that Postgres keeps, such as a dead letter's. */
export const fromRow = ({ record, ...at }: EventPosition & { record: KeptRecord }): ReadEvent =>
  ReadEvent.at(record, at);

/**
 * Whether an event is in one of these overflow ranges, where jobs of a limited tenant or key wait
 * in the log.
 */
export const hasOverflow = (read: ReadEvent, overflow?: StoredOverflow): boolean =>
  overflow !== undefined && waitsIn(overflow, read.offset, read.grouped);

/** Kafka's id of an event's topic, without the suffix that a seek adds to earlier dead letters. */
export const topicIdOf = ({ record }: ReadEvent): string => withoutSeek(record.topicId);

/**
 * Returns the filter for a job list. That function takes an event found in the log or in Postgres,
 * and returns it decoded. It returns undefined if the event is not one of the queue's jobs, or
 * lacks the `type`, `tenant`, `key` or `priority` that the user asked for.
 */
export function selector(
  decoder: Decoder,
  queue: SubscriptionState,
  { type, tenant, key, priority }: Partial<Record<'type' | 'tenant' | 'key' | 'priority', string>>,
) {
  const matcher = new SubscriptionMatcher(queue);
  const fits = (wanted?: string | null, value?: string) => wanted == null || wanted === value;
  return async ({ read: raw, known }: { read?: ReadEvent; known?: object }) => {
    // After a truncation of the log, even a known offset can have another tenant's event.
    if (!raw || !isShownTo(queue.tenant, raw.event) || !fits(tenant, raw.event.tenant))
      return undefined;
    if (!fits(priority, priority && priorityOf(raw.event))) return undefined;
    const read = await asDelivered(decoder, queue, raw);
    const isWanted = fits(type, read.event.type) && fits(key, read.event.partitionkey);
    // A job that is known from memory or a row need not match the filter: it may have been resent.
    return isWanted && (known || matcher.matches(read.record.topicId, read)) ? read : undefined;
  };
}
