import { OptionalField, OptionalText } from '#lib/http/fields.js';
import { SortedQuery } from '#lib/http/page-query.js';
import * as s from '#lib/json/schema.js';
import type { HealthState } from '#model/subscriptions/health.js';
import { MAX_NAME, searchChoices, searchTexts } from '#model/subscriptions/subscription-shapes.js';
import {
  subscriptionKinds,
  type SubscriptionKind,
} from '#model/subscriptions/subscription-state.js';
import { listedTopicSchema } from '#model/topics/topic-state.js';
import {
  subscriptionFiguresSchema,
  subscriptionList,
  topicList,
  trendField,
} from '../domain/lists.js';
import type { TopicFigures } from '../use-cases/list-topic-figures.js';

const list = {
  total: s.integer('The length of the whole list.'),
  since: s.time('Events and attempts count from this time.'),
};

/** The response of GET /v1/activity/subscriptions. */
export const subscriptionListSchema = s.page(subscriptionFiguresSchema, {
  ...list,
  unavailable: s.array(s.choice(subscriptionKinds), 'Kinds whose module did not answer.'),
});

const topic: s.Schema<TopicFigures> = s.named('TopicFiguresView', {
  ...listedTopicSchema.properties,
  published: s.integer("Events that were stored. For a tenant's key: those of its tenant."),
  trend: trendField('published'),
  sizeBytes: s.nullable(s.integer("Of one replica. Null: unknown, or the key is a tenant's.")),
  subscriptions: s.integer('Subscriptions that the key sees.'),
});

/** The response of GET /v1/activity/topics. */
export const topicListSchema = s.page(topic, list);

/** The query of GET /v1/activity/subscriptions. */
export class SubscriptionFiguresQuery extends SortedQuery {
  @OptionalField(s.choice(Object.keys(subscriptionList.columns), { default: 'id' }))
  readonly sort: keyof typeof subscriptionList.columns = 'id';

  @OptionalText(MAX_NAME, searchTexts.q)
  readonly q?: string;

  @OptionalText(MAX_NAME, searchTexts.topic)
  readonly topic?: string;

  @OptionalText(MAX_NAME, searchTexts.tenant)
  readonly tenant?: string;

  @OptionalField(searchChoices.kind)
  readonly kind?: SubscriptionKind;

  @OptionalField(searchChoices.health)
  readonly health?: HealthState;
}

/** The query of GET /v1/activity/topics. */
export class TopicFiguresQuery extends SortedQuery {
  @OptionalField(s.choice(Object.keys(topicList.columns), { default: 'name' }))
  readonly sort: keyof typeof topicList.columns = 'name';

  @OptionalText(MAX_NAME, 'A part of the name, in any case.')
  readonly q?: string;
}
