import { chosenPosition } from '#lib/http/chosen-position.js';
import { RequestInvalid } from '#lib/http/request-errors.js';
import { isMessageId, messageId } from '#model/events/message-id.js';
import type { FilterExpression } from '#model/subscriptions/subscription-state.js';
import { ChoiceInvalid } from './subscription.errors.js';

/** The states of which a retry can take all. */
export const retryStates = ['retrying', 'dead'] as const;

/** Selects the jobs or deliveries of a retry. */
export interface RetryChoice {
  /** Message ids, or publishers' own ids with `source` and `tenant`. */
  readonly ids?: readonly string[];
  readonly source?: string;
  readonly tenant?: string;
  /** With `offset`, it chooses among the duplicates of one id. */
  readonly partition?: number;
  readonly offset?: number;
  readonly state?: (typeof retryStates)[number];
  readonly group?: string;
  readonly filter?: FilterExpression;
  readonly dryRun?: boolean | null;
}

/** Refuses a choice that could retry more than its caller means. @throws RequestInvalid */
export function requireClearChoice(choice: RetryChoice): void {
  const { ids, source, tenant, state, group, filter, dryRun } = choice;
  if ([ids, group, filter].filter((each) => each !== undefined).length > 1)
    throw new ChoiceInvalid('`ids`, `group` or `filter`');
  if (!ids && !state)
    throw new RequestInvalid('Give `ids`, or set `state` to "retrying" or "dead".');
  if (!ids && (source ?? tenant) !== undefined)
    throw new RequestInvalid('`source` and `tenant` need `ids`. To select by them, use `filter`.');
  if ((filter || dryRun) && state !== 'dead')
    throw new RequestInvalid('`filter` and `dryRun` are for dead letters. Set `state` to "dead".');
}

/** The position that chooses among the duplicates of a single id, if any. @throws RequestInvalid */
export function positionOfId(choice: Pick<RetryChoice, 'ids' | 'partition' | 'offset'>) {
  const at = chosenPosition(choice);
  if (at && choice.ids?.length !== 1)
    throw new RequestInvalid('`partition` and `offset` need exactly one id in `ids`.');
  return at;
}

/** The message ids that a choice names; null: it has no `ids`. An own id has one in each topic. */
export const messageIdsOf = (
  { ids, source, tenant }: RetryChoice,
  topics: readonly string[],
): string[] | null =>
  ids?.flatMap((id) =>
    isMessageId(id)
      ? id
      : topics.map((topic) =>
          messageId(topic, { id, source: source ?? `/topics/${topic}`, tenant }),
        ),
  ) ?? null;
