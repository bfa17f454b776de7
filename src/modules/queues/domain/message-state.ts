import { hash } from 'node:crypto';

import { stringifyKeepingDigits } from '#common/json/long-numbers.js';
import type { ChosenEvent } from '#kafka/contracts/delivery-shapes.js';
import {
  isUnfinished,
  offsetStates,
  pendingRecordStates,
  type DeliveryStatus,
} from '#kafka/contracts/delivery-status.js';
import * as s from '#common/json/schema.js';

/** The state of one message of a queue. */
export const messageStateSchema = s.named('MessageState', {
  state: s.choice(
    [...pendingRecordStates, ...offsetStates],
    "As in an event's fate. `leased`: it runs. `delivered`: it has succeeded. `dead-letter`: it has failed for good.",
  ),
  finished: s.boolean('Nothing more happens to the message unless a user asks for it.'),
  progress: s.optional(
    s.anyValue('The newest progress of an unfinished message or a dead letter.'),
  ),
  result: s.optional(s.anyValue("The result of its ack, for the queue's `resultSeconds`.")),
  resultError: s.optional(s.string('Why the result of a success is missing.')),
  supersededByOffset: s.optional(s.integer('The later event of the same key and partition.')),
  error: s.optional(s.object({ code: s.string(), message: s.string() })),
  partition: s.optional(s.integer()),
  offset: s.optional(s.integer()),
  version: s.string('Changes with the other fields. Send it as `after` to wait for a change.'),
});
export type MessageState = s.Infer<typeof messageStateSchema>;

/** A message's state for a caller. A token sees no error, because its text can contain anything. */
export function messageState(
  { state, progress, result, resultError, supersededByOffset, error }: DeliveryStatus,
  { partition, offset }: ChosenEvent,
  caller: 'key' | 'token',
): MessageState {
  const forKeys = {
    resultError,
    supersededByOffset,
    error: error && { code: error.code, message: error.message },
    partition,
    offset,
  };
  const shown = {
    state,
    finished: !isUnfinished(state),
    progress,
    result,
    ...(caller === 'key' && forKeys),
  };
  return { ...shown, version: hash('sha256', stringifyKeepingDigits(shown)).slice(0, 16) };
}
