import { OptionalField, OptionalText, QueryInteger } from '#common/http/fields.js';
import { PageQuery } from '#common/http/page-query.js';
import * as s from '#common/json/schema.js';
import { attemptStatuses, type AttemptStatus } from '#kafka/contracts/activity.contracts.js';
import { attemptSchema } from '../domain/attempts/attempt.js';

/** The query of `GET /v1/subscriptions/{id}/attempts`. */
export class AttemptsQuery extends PageQuery {
  @OptionalField(s.choice(attemptStatuses, '`failed` includes `dead-lettered`.'))
  readonly status?: AttemptStatus;

  @OptionalText(64, { format: 'date-time', description: 'Only attempts at or after this time.' })
  readonly since?: string;

  @OptionalText(64, { format: 'date-time', description: 'Only attempts before this time.' })
  readonly until?: string;

  @QueryInteger({ minimum: 0, maximum: 2 ** 31 - 1, description: 'With `offset`: one event.' })
  readonly partition?: number;

  @QueryInteger({
    minimum: 0,
    maximum: Number.MAX_SAFE_INTEGER,
    description: 'With `partition`: one event.',
  })
  readonly offset?: number;
}

/** A page of attempts, newest first. */
export const attemptPageSchema = s.page(attemptSchema, {
  completeSince: s.nullable(
    s.time(),
    'Attempts before this time may be missing. Null: the attempt log is switched off.',
  ),
});
