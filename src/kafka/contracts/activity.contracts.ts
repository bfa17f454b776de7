import * as s from '#lib/json/schema.js';
import { activityReportSchema } from '#model/deliveries/attempt-report.js';
import { positionFields, topicField } from '#model/deliveries/delivery-shapes.js';
import { subscriptionKinds } from '#model/subscriptions/subscription-state.js';
import { defineReport, defineRequest } from './contract.js';
import { naturalNumber } from './request-schemas.js';
import { statusNoteRequest } from './status-waits.js';

/** Attempts and counts, which all processes send to `activity`. */
export const activityReports = defineReport({
  name: 'activity.attempts.v1',
  topic: 'attempts',
  owner: 'activity',
  description: 'The attempts and counts of one process since its last report.',
  schema: activityReportSchema,
});

/** Reading fewer offsets is as quick as asking for their block filters. */
export const MIN_FILTERED_OFFSETS = 1_000;

/** It also marks the topic as searched, so that it gets filters (ADR 281). */
export const excludeBlocks = defineRequest({
  name: 'activity.blocks.exclude.v1',
  owner: 'activity',
  description: 'Returns ranges of a topic in which no event has this id or correlation id.',
  schema: s.closed({ topic: s.string(), topicId: s.string(), term: s.string() }),
  replySchema: s.object({
    ranges: s.array(
      s.object({
        partition: naturalNumber,
        from: naturalNumber,
        to: s.annotated(naturalNumber, 'Exclusive.'),
      }),
    ),
  }),
  timeoutMs: 4_000,
});

/** The sender has checked its caller's right to the subscription. */
export const locateDeliveries = defineRequest({
  name: 'activity.deliveries.locate.v1',
  owner: 'activity',
  description: "Returns the positions of a subscription's events with these ids.",
  schema: s.closed({
    subscriptionUid: s.string(),
    ids: s.array(s.string()),
    source: s.optional(s.string()),
    tenant: s.optional(s.string()),
    holder: s.array(s.string(), 'Whose share of the quota `scans` the search uses.'),
  }),
  replySchema: s.object({ events: s.array(s.object({ topic: topicField, ...positionFields })) }),
  timeoutMs: 30_000,
  // A search may be long. The quota limits searches, and is fair to tenants.
  concurrency: 1_000,
});

/** Who gets the events that a subscription's handlers publish, directly or through others. */
export const downstreamSchema = s.object({
  consumers: s.array(
    s.object({
      kind: s.choice([...subscriptionKinds, 'group']),
      name: s.nullable(s.string(), 'Its id. Null: it stands for `count` of its kind.'),
      count: s.integer(),
      topic: s.string('The topic through which the new events reach it.'),
    }),
    'Those that the map knows, the nearest first.',
  ),
  omissions: s.array(s.string(), 'Sentences on what may be missing, and why.'),
});
export type Downstream = s.Infer<typeof downstreamSchema>;

/** The sender has checked that its caller may see the map, and passes on the key's limits. */
export const findDownstream = defineRequest({
  name: 'activity.downstream.find.v1',
  owner: 'activity',
  description: 'Returns the consumers that the map shows after a subscription.',
  schema: s.closed({
    subscriptionUid: s.string(),
    topics: s.nullable(s.array(s.string())),
    subscriptionTopics: s.nullable(s.array(s.string())),
  }),
  replySchema: downstreamSchema,
  timeoutMs: 10_000,
});

/** Status and times are those of the newest attempt. Null: the log has no attempt. */
export const summarizeAttempts = defineRequest({
  name: 'activity.attempts.summarize.v1',
  owner: 'activity',
  description: 'Returns the start, the end and the number of attempts of some jobs of a queue.',
  schema: s.closed({
    subscriptionUid: s.string(),
    events: s.array(
      s.object({
        topicId: s.string(),
        partition: naturalNumber,
        offset: naturalNumber,
        since: s.optional(s.string('Attempts before this time had another event.')),
      }),
    ),
  }),
  replySchema: s.object({
    runs: s.array(
      s.nullable(
        s.object({
          status: s.choice(['completed', 'failed', 'dead', 'released']),
          attempts: naturalNumber,
          startedAt: s.optional(s.time()),
          finishedAt: s.time(),
        }),
      ),
    ),
  }),
  timeoutMs: 1_000,
});

/** Ends the waits for events. */
export const noteActivityStatuses = statusNoteRequest('activity');
