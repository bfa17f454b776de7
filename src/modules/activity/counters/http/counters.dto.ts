import { OptionalText, QueryInteger } from '#lib/http/fields.js';
import * as s from '#lib/json/schema.js';
import { stateCountFields } from '#model/deliveries/queue-shapes.js';
import { subscriptionKinds } from '#model/subscriptions/subscription-state.js';
import { groupSchema } from '../../groups/domain/group-view.js';
import { backlogFields, concernSchema, LISTED } from '../domain/attention.js';
import { KEPT_MINUTES } from '../domain/minutes.js';
import type { Overview } from '../use-cases/get-overview.js';
import type { Point } from '../use-cases/get-series.js';

const flow = {
  published: s.integer('Events that were stored.'),
  delivered: s.integer('Events that were delivered, once for each subscription.'),
  failed: s.integer('Failed attempts, once for each event.'),
  deadLettered: s.integer('Events that became dead letters.'),
};

const top = <Item>(item: s.Schema<Item>, description: string) =>
  s.object(
    {
      total: s.integer('The length of the whole list.'),
      data: s.array(item, { maxItems: LISTED }),
    },
    description,
  );

const count = s.integer();

/** The response of GET /v1/activity/overview. */
export const overviewSchema: s.Schema<Overview> = s.object({
  since: s.time('Events and attempts count from this time.'),
  topics: s.integer('Topics that the key sees.'),
  subscriptions: s.integer('Subscriptions that the key sees.'),
  groups: s.integer("Other programs' consumer groups that the key sees."),
  notificationsTopic: s.nullable(s.string(), 'Null: there were none, or the key does not see it.'),
  ...flow,
  ...backlogFields,
  flows: top(s.object({ topic: s.string(), ...flow }), 'The busiest topics.'),
  health: s.object(
    {
      healthy: count,
      behind: count,
      failing: count,
      stalled: count,
      paused: count,
      disabled: count,
    },
    'The number of subscriptions in each state.',
  ),
  unhealthy: top(
    concernSchema,
    'Stalled, failing, disabled, behind and paused subscriptions, in this order.',
  ),
  unhealthyGroups: top(
    groupSchema,
    'The consumer groups that need attention and are not muted, worst first.',
  ),
  withGaps: top(
    concernSchema,
    'The subscriptions that have lost events in the last 7 days, latest first.',
  ),
  withDeadLetters: top(concernSchema, 'The subscriptions with the most dead letters.'),
  unavailable: s.array(
    s.choice(['kafka', ...subscriptionKinds]),
    'Kinds whose lag, health and dead letters are missing. `kafka`: the newest events are missing.',
  ),
});

const point: s.Schema<Point> = s.object({
  at: s.time('The start of the minute.'),
  ...flow,
  p50Seconds: s.nullable(s.number('The median duration of attempts; null: there were none.')),
  p99Seconds: s.nullable(s.number('99 % of the attempts took at most this long.')),
  backlog: s.nullable(
    s.integer(
      'Undelivered events at the start of the minute, as far as they were counted; null: unknown.',
    ),
  ),
});

/** The response of GET /v1/activity/series. */
export const seriesSchema = s.object({
  data: s.array(
    point,
    'One point for each minute, oldest first. The last minute is still running.',
  ),
});

const DEFAULT_SECONDS = 3_600;

/** How far the counters look back. */
export class RangeQuery {
  @QueryInteger({
    minimum: 60,
    maximum: KEPT_MINUTES * 60,
    default: DEFAULT_SECONDS,
    description: 'How far to look back, rounded up to whole minutes.',
  })
  readonly rangeSeconds: number = DEFAULT_SECONDS;
}

/** The query of GET /v1/activity/series. */
export class SeriesQuery extends RangeQuery {
  @OptionalText(249, 'Only this topic and its subscriptions.')
  readonly topic?: string;

  @OptionalText(64, 'Only this subscription. Then `published` is 0.')
  readonly subscription?: string;
}

/** The response of GET /v1/subscriptions/{id}/counts. */
export const countsSchema = s.named('CountsView', {
  ...stateCountFields,
  completed: s.integer(
    'Since `completedSince`. It follows a few seconds late, and a crash can lose some.',
  ),
  completedSince: s.time(),
  approximate: s.array(
    s.choice(['waiting', 'completed']),
    'The counts that are not exact. `waiting` is estimated in a large backlog.',
  ),
});
