import { decodePageCursor, encodePageCursor } from '#common/collections/paging.js';
import { CursorInvalid } from '#common/http/request-errors.js';
import * as s from '#common/json/schema.js';
import {
  debugField,
  eventSummaryFields,
  positionFields,
} from '#kafka/contracts/delivery-shapes.js';
import { holds, offsetStates } from '#kafka/contracts/delivery-status.js';
import { listStates, type ListState } from '#kafka/contracts/lease-shapes.js';

const { eventId: _eventId, ...summaryFields } = eventSummaryFields;

/** A message in a queue's list. */
export const listedMessageSchema = s.named('ListedMessageView', {
  id: s.string("The event's id."),
  ...summaryFields,
  ...positionFields,
  tenant: s.nullable(s.string()),
  state: s.choice(listStates),
  outcome: s.optional(
    s.choice(offsetStates, 'For `finished`: its fate. `delivered` is a success.'),
  ),
  publishedAt: s.optional(s.time()),
  startedAt: s.optional(s.time('For `running`: when its first delivery began.')),
  attempts: s.optional(s.integer('Failed deliveries. A finished message has no count.')),
  until: s.optional(s.time('When its delay, its pause or its lease ends.')),
  heldBy: s.optional(s.choice([...holds, 'key'], '`key`: an earlier message of its key.')),
  cancelling: s.optional(s.boolean('It is cancelled, and its worker has not stopped yet.')),
  progress: s.optional(s.anyValue('The newest progress.')),
  result: s.optional(s.anyValue("The result of its ack, for the queue's `resultSeconds`.")),
  resultError: s.optional(s.string('Why the result of a success is missing.')),
  error: s.optional(s.object({ code: s.string(), message: s.string() })),
  deadLetterId: s.optional(s.string()),
  debug: debugField,
  event: s.optional(s.anyObject('As a worker gets it. It needs the scope `consume`.')),
});
export type ListedMessage = s.Infer<typeof listedMessageSchema>;

/** Whether a list begins with the newest message. */
export const isNewestFirst = (state: ListState): boolean =>
  state === 'dead' || state === 'finished';

/** Before the first message of a list, in its direction. */
export const startOf = (state: ListState): number =>
  isNewestFirst(state) ? Number.MAX_SAFE_INTEGER : -1;

/** Encodes the last examined offset of each partition. */
export const encodeListCursor = (state: ListState, after: readonly number[]): string =>
  encodePageCursor([
    state,
    after.map((at) => (at === startOf(state) ? '' : at.toString(36))).join(),
  ]);

/** @returns an offset for each partition, also for a new one @throws CursorInvalid */
export function decodeListCursor(state: ListState, length: number, cursor?: string): number[] {
  const [owner, text] = cursor === undefined ? [state, ''] : decodePageCursor(cursor, 2);
  const parts = String(text).split(',');
  if (owner !== state || !parts.every((part) => /^[\da-z]{0,10}$/.test(part)))
    throw new CursorInvalid();
  return Array.from({ length }, (_, at) => (parts[at] ? parseInt(parts[at], 36) : startOf(state)));
}
