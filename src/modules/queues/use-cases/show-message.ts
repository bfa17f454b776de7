import { writeEvent } from '#common/events/codec/write-event.js';
import { recordTime } from '#common/events/record-time.js';
import { JsonWriter } from '#common/json/json-writer.js';
import { stringifyKeepingDigits } from '#common/json/long-numbers.js';
import { debugInfoOf } from '#kafka/contracts/delivery-shapes.js';
import { isUnfinished, type DeliveryStatus } from '#kafka/contracts/delivery-status.js';
import type { ListState } from '#kafka/contracts/lease-shapes.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import { hasScope } from '#shared/auth/permissions.js';
import type { Principal } from '#shared/auth/principal.js';
import { briefError } from '#shared/subscriptions/domain/delivery-status.js';
import { shapeFor } from '#shared/subscriptions/domain/shape-for.js';
import type { ListedMessage } from '../domain/listed-message.js';
import type { Step } from '../leasing/engine/partition-walk.js';

/** Whether a candidate belongs in a list. The state of a known one counts, even if it was short. */
export function belongsIn(list: ListState, { known }: Step, { state }: DeliveryStatus): boolean {
  if (list === 'finished') return !isUnfinished(state) && state !== 'dead-letter';
  return known !== undefined || ['pending', 'due', 'parked'].includes(state);
}

/** The JSON of a `ListedMessage`, with the fields that the caller may see. */
export function showMessage(
  principal: Principal,
  queue: SubscriptionState,
  state: ListState,
  step: Step,
  status: DeliveryStatus,
): string {
  const { event, summary, partition, offset, timestamp } = step.read!;
  const { eventId: id, ...names } = summary;
  const { attempts = 0, due, isBlocked, cancelling, rowId, debug, error } = step.known ?? {};
  const { progress, result, resultError } = status;
  const limit = status.heldBy === 'backlog' ? undefined : status.heldBy;
  const hasEnd = state === 'running' || state === 'delayed' || state === 'retrying';
  const seesData = hasScope(principal, 'consume');
  const json = stringifyKeepingDigits({
    id,
    ...names,
    partition,
    offset,
    tenant: event.tenant ?? null,
    state,
    publishedAt: recordTime(timestamp),
    ...(state === 'finished'
      ? { outcome: status.state as ListedMessage['outcome'] }
      : { attempts }),
    ...(state === 'waiting' && { heldBy: isBlocked ? 'key' : limit }),
    ...(state === 'dead' && { deadLetterId: rowId }),
    ...(seesData && { progress, result, resultError }),
    until: hasEnd && due ? new Date(due).toISOString() : undefined,
    startedAt: recordTime(step.known?.startedAt ?? -1),
    cancelling,
    error: error ? briefError(error) : status.error,
    debug: debug && principal.tenant === null ? debugInfoOf(debug) : undefined,
  } satisfies ListedMessage);
  if (!seesData) return json;
  // The payload is copied, because it may be nested too deeply to parse and write again.
  const out = new JsonWriter();
  writeEvent(out, shapeFor(queue, event));
  return `${json.slice(0, -1)},"event":${out.take().toString()}}`;
}
