import * as s from '#common/json/schema.js';
import { defineEvent, defineRequest } from './contract.js';
import type { Undelivered } from './delivery-shapes.js';
import type { DeliveryHealth } from './health.contracts.js';
import type { ModuleName } from './module-names.js';
import { anyList } from './request-schemas.js';
import * as sample from './samples.js';

/** The events that a subscription has not finished. */
export interface Backlog {
  readonly uid: string;
  readonly undelivered: Undelivered;
  /** Events of the topic (matching or not) from its floors or cursors to the end. */
  readonly lag: number;
  /** The undelivered events in each of its topics, in their order, as its gauge counts them. */
  readonly byTopic: readonly number[];
  /** Retries, and the events that wait behind them. */
  readonly waiting: number;
  readonly deadLetters: number;
  /** Null: there was never anything to report. */
  readonly health: DeliveryHealth | null;
}

/** Asks for the subscriptions after a uid; null: from the first. */
export interface BacklogRequest {
  readonly after: string | null;
}

/** Subscriptions with nothing to report are left out, so a page before the last can be empty. */
export interface BacklogPage {
  readonly backlogs: readonly Backlog[];
  readonly next: string | null;
}

/** The request for the backlogs of a module's subscriptions. */
export const backlogRequest = (owner: ModuleName) =>
  defineRequest<BacklogRequest, BacklogPage>({
    name: `${owner}.backlogs.list.v1`,
    owner,
    access: 'internal',
    description: `Lag, health and dead letters of all subscriptions of ${owner}.`,
    schema: s.object({ after: s.nullable(s.string()) }),
    replySchema: s.object({ backlogs: anyList, next: s.nullable(s.string()) }),
  });

/** The dead letters that a subscription got since the last such event. */
const deadLettersAddedSchema = s.object({
  subscriptionUid: s.string(),
  count: s.integer(),
  at: s.time('When the last one was stored.'),
});
export type DeadLettersAdded = s.Infer<typeof deadLettersAddedSchema>;

const deadLettersAdded = (owner: ModuleName) =>
  defineEvent({
    name: `${owner}.dead-letters.added.v1`,
    owner,
    description: 'A subscription has new dead letters. At most one event a minute for each.',
    schema: deadLettersAddedSchema,
    example: { subscriptionUid: sample.uid, count: 3, at: sample.at },
  });

export const queueDeadLettersAdded = deadLettersAdded('queues');
export const webhookDeadLettersAdded = deadLettersAdded('webhooks');
