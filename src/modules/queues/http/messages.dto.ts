import { ApiHideProperty } from '@nestjs/swagger';
import { Allow } from 'class-validator';

import { OptionalText, QueryInteger } from '#common/http/fields.js';
import * as s from '#common/json/schema.js';

/** Completes an event's id, which is unique only within its source and tenant. */
export class MessageQuery {
  @OptionalText(4_096, "The event's source. Default: /topics/{topic}.")
  readonly source?: string;

  @OptionalText(4_096, "The event's tenant. Default: that of the queue, or none.")
  readonly tenant?: string;

  @QueryInteger({ minimum: 0, description: 'See `offset`.' })
  readonly partition?: number;

  @QueryInteger({
    minimum: 0,
    description:
      'From publishing, with `partition`. It replaces the search, `source` and `tenant`.',
  })
  readonly offset?: number;
}

/** Query of GET /v1/queues/{id}/messages/{eventId}. */
export class FollowQuery extends MessageQuery {
  /** The guard has already checked it. */
  @ApiHideProperty()
  @Allow()
  readonly access_token?: unknown;

  @QueryInteger({ minimum: 0, maximum: 30, default: 0, description: 'Waits for the end.' })
  readonly waitSeconds: number = 0;

  @OptionalText(64, 'The `version` of the last response. Any change then ends the wait.')
  readonly after?: string;
}

/** Response of POST /v1/queues/{id}/messages/{eventId}/cancel. */
export const cancelledSchema = s.object({
  state: s.choice(
    ['cancelled', 'cancelling'],
    '`cancelling`: a worker still has the message. It ends with that lease.',
  ),
});
export type Cancelled = s.Infer<typeof cancelledSchema>;
