import { MAX_STATUSES } from '#kafka/contracts/status-requests.js';
import { DEFAULT_PAGE_LIMIT } from '#lib/collections/paging.js';
import { bulkBodyOf, OptionalField, OptionalText, QueryInteger } from '#lib/http/fields.js';
import { PageQuery } from '#lib/http/page-query.js';
import * as s from '#lib/json/schema.js';
import { problemSchema } from '#lib/openapi/problem-schema.js';
import {
  attemptFaultSchema,
  eventSummaryFields,
  keyFields,
  positionFields,
} from '#model/deliveries/delivery-shapes.js';
import { stateFields } from '#model/deliveries/public-state.js';
import { dataTests } from '#model/events/filter/filter-node.js';
import {
  subscriptionKinds,
  subscriptionStatuses,
} from '#model/subscriptions/subscription-state.js';
import { attemptSchema } from '../../attempts/domain/attempt.js';
import { groupLineSchema } from '../../groups/domain/group-view.js';
import { SHOWN_ATTEMPTS, shownStateOf, type EventDelivery } from '../domain/event-delivery.js';
import { matchResults, unreadReasons, type MatchResult } from '../domain/match.js';
import { nextSteps } from '../domain/outcome.js';

const MAX_TEXT = 16 * 1024;

const clause = s.object({
  field: s.string('An attribute, or `data` and a path into the payload.'),
  test: s.choice(dataTests),
  negated: s.boolean('Whether the filter requires the test to fail.'),
  expected: s.string('JSON text, cut if it is long. An array lists alternatives.'),
  found: s.optional(
    s.nullable(
      s.string(),
      'Like `expected`. Null: the event lacks the field. Needs the scope `consume` or `browse`.',
    ),
  ),
});

const filter = s.object({
  revision: s.integer("The revision that applies at the event's offset."),
  isCurrent: s.boolean('False: the filter has changed since.'),
  clauses: s.array(clause, 'The conditions that decide the result.'),
  moreClauses: s.integer(),
  unreadPayload: s.optional(
    s.choice(
      unreadReasons,
      "Why the filter could not look into the payload. `not-decoded`: it has a schema's id, and the topic needs `decode`.",
    ),
  ),
});

/** The fields of an event's delivery in one subscription. */
export const outcomeFields = {
  subscription: s.object({
    id: s.string(),
    kind: s.choice(subscriptionKinds),
    tenant: s.nullable(s.string(), "Null: the operator's."),
    status: s.choice(subscriptionStatuses),
    consumerGroup: s.optional(s.string('Only for a queue that gives this group its retries.')),
  }),
  match: s.object({
    result: s.choice(matchResults),
    startOffset: s.integer("The subscription's start in the partition."),
    filter: s.nullable(filter, 'Null: no filter was applied to the event.'),
  }),
  ...stateFields,
  finished: s.boolean('Nothing more happens to the event unless a user asks for it.'),
  next: s.nullable(
    s.object({
      step: s.choice(nextSteps),
      at: s.nullable(s.time(), 'Null: it has no fixed time.'),
    }),
    'Null: nothing more happens, or that is not known.',
  ),
  deliveredAt: s.nullable(
    s.time(),
    'The newest success in the attempt log, which follows a second later.',
  ),
  attempts: s.array(attemptSchema, `The newest ${SHOWN_ATTEMPTS}, oldest first.`),
  hasEarlierAttempts: s.boolean(),
  isOnlyWatched: s.optional(s.confirmed('Only watchers read this stream, so it commits nothing.')),
  error: s.optional(attemptFaultSchema),
  progress: s.optional(
    s.anyValue("A job's newest progress. It and `result` need the scope `consume` or `browse`."),
  ),
  result: s.optional(s.anyValue("The result of a completed job, for the queue's `resultSeconds`.")),
  resultKept: s.boolean('True without `result`: the handler returned no value.'),
  resultError: s.optional(
    s.string('The worker has succeeded, but its result is missing, for this reason.'),
  ),
  hasDeadLetter: s.optional(
    s.confirmed('A dead letter is stored, even if a replay has succeeded.'),
  ),
  waitsForOffset: s.optional(s.integer('The earlier event of the same key and partition.')),
  supersededByOffset: s.optional(s.integer('The later event of the same key and partition.')),
  file: s.optional(s.object({ url: s.string(), writtenAt: s.time() })),
};
const outcomeSchema = s.object(outcomeFields);

/** Shows an event's delivery in one subscription. */
export const outcomeView = (delivery: EventDelivery) =>
  s.pick(outcomeSchema, {
    ...delivery,
    ...shownStateOf(delivery),
    resultKept: delivery.resultKept === true,
    hasDeadLetter: delivery.deadLetterId ? true : undefined,
  });

const storedAt = s.nullable(s.time(), 'The time of the Kafka record.');

/** The schema of an event's deliveries. */
export const eventDeliveriesSchema = s.object({
  messageId: s.nullable(s.string(), 'Null: the log has no readable event at this offset.'),
  ...keyFields,
  key: s.nullable(
    s.string(),
    "The event's key. It and the next two need the scope `consume` or `inspect`.",
  ),
  storedAt,
  attemptsCompleteSince: s.nullable(
    s.time(),
    'Earlier attempts may be missing. Null: the attempt log is switched off.',
  ),
  totals: s.object(
    {
      subscriptions: s.integer(),
      matched: s.integer(),
      unknown: s.integer(),
      beforeStart: s.integer(),
      filtered: s.integer(),
      otherTenant: s.integer(),
    },
    "All of the topic's subscriptions that the key may see, whatever the query selects.",
  ),
  groups: s.array(
    groupLineSchema,
    "The topic's consumer groups, by their commits of a few seconds ago. Empty with `subscription`.",
  ),
  data: s.array(outcomeSchema),
  nextCursor: s.nullable(s.string(), 'Null: this is the last page.'),
});

const wait = s.closed({
  id: s.string({
    maxLength: 64,
    description: 'Choose a new random one for each wait, and keep it when you ask again.',
  }),
  partition: s.optional(s.integer({ minimum: 0 })),
  offset: s.optional(s.integer({ minimum: 0 })),
  messageId: s.optional(
    s.string({
      maxLength: 64,
      description:
        'With it, the scope `publish` is enough. Without a position, it names a scheduled event.',
    }),
  ),
});

/** The body of `POST /v1/topics/{topic}/waits`. */
export class WaitsBody extends bulkBodyOf({
  waits: s.array(wait, { minItems: 1, maxItems: 500 }),
  subscriptions: s.optional(
    s.array(s.string({ maxLength: 255 }), {
      minItems: 1,
      maxItems: MAX_STATUSES,
      description: 'Their ids. Default: all that match the event.',
    }),
  ),
  waitSeconds: s.number({
    minimum: 0,
    maximum: 20,
    description:
      'With 0, the response also lists unfinished events. Ask again for any that it omits.',
  }),
}) {}

/** The schema of the response to waits. */
export const waitAnswersSchema = s.object({
  data: s.array(
    s.object({
      id: s.string(),
      finished: s.boolean(),
      outcomes: s.array(
        outcomeSchema,
        'As in the deliveries of an event, but `attempts` and `deliveredAt` may be left empty.',
      ),
      problem: s.optional(problemSchema),
    }),
    'Ask again for the waits that are missing.',
  ),
});

/** The schema of a search's result. */
export const foundSchema = s.object({
  data: s.array(
    s.object({
      ...eventSummaryFields,
      ...positionFields,
      topic: s.string(),
      tenant: s.nullable(s.string()),
      storedAt,
      excerpt: s.nullable(
        s.string(),
        "The payload or the header around `q`, or the payload's start. Null: it is binary.",
      ),
    }),
  ),
  nextCursor: s.nullable(
    s.string(),
    'Continues the search, also after an empty page. Null: it is complete.',
  ),
  searched: s.object({
    from: s.time(),
    to: s.time(),
    backTo: s.time('All topics were searched from `to` back to this time.'),
    topics: s.integer(),
    skippedTopics: s.array(s.string(), 'This request could not read parts of them.'),
  }),
});

/** The query of `GET /v1/topics/{topic}/events/{partition}/{offset}/deliveries`. */
export class EventDeliveriesQuery extends PageQuery {
  @QueryInteger({ minimum: 1, maximum: MAX_STATUSES, default: DEFAULT_PAGE_LIMIT })
  override readonly limit: number = DEFAULT_PAGE_LIMIT;

  @OptionalField(s.choice(matchResults, 'Only subscriptions with this result.'))
  readonly match?: MatchResult;

  @OptionalText(6_500, 'Only the subscriptions with these ids, separated by commas.')
  readonly subscription?: string;

  @OptionalText(
    64,
    "The event's message id. With it, the scope `publish` is enough to see the outcomes.",
  )
  readonly messageId?: string;
}

/** The query of `GET /v1/events/{messageId}`. */
export class FindEventQuery extends PageQuery {
  @OptionalText(MAX_TEXT, '`nextCursor` of the previous page.')
  override readonly cursor?: string = undefined;

  @OptionalText(249, 'Default: all topics that the key may read.')
  readonly topic?: string;

  @OptionalText(64, { format: 'date-time', description: 'Inclusive.' })
  readonly from?: string;

  @OptionalText(64, { format: 'date-time', description: 'Exclusive. Default: now.' })
  readonly to?: string;
}

/** The query of `GET /v1/events`. */
export class ListEventsQuery extends FindEventQuery {
  @OptionalText(
    1024,
    "A message id, or a part of an event's id, key, subject, payload, extensions or Kafka headers. A tenant's key searches no headers.",
  )
  readonly q?: string;

  @OptionalText(
    4_096,
    "An event's whole id, key, message id or correlation id. In a large log, this is much quicker than `q`.",
  )
  readonly exact?: string;

  @OptionalText(249, "Only this tenant's events.")
  readonly tenant?: string;

  @OptionalText(1024, 'Only events of this type. A final `*` stands for any rest.')
  readonly type?: string;

  @OptionalText(MAX_TEXT, 'A filter expression as JSON.')
  readonly filter?: string;
}
