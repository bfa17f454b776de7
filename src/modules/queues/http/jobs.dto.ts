import { ApiHideProperty } from '@nestjs/swagger';
import { Allow } from 'class-validator';

import { DEFAULT_PAGE_LIMIT, MAX_PAGE_LIMIT } from '#lib/collections/paging.js';
import { OptionalField, OptionalText, QueryInteger } from '#lib/http/fields.js';
import * as s from '#lib/json/schema.js';
import { groupIdSchema } from '#model/deliveries/delivery-shapes.js';
import { publicStates, type PublicState } from '#model/deliveries/public-state.js';

/** Query of GET /v1/queues/{id}/jobs. Its cursor grows with the number of partitions. */
export class ListQuery {
  @OptionalField(s.choice(publicStates, 'Default: all states, newest first.'))
  readonly state?: PublicState;

  @OptionalField(groupIdSchema)
  readonly group?: string;

  @OptionalText(4_096, 'Only jobs of this type.')
  readonly type?: string;

  @OptionalText(4_096, 'Only jobs of this tenant.')
  readonly tenant?: string;

  @OptionalText(4_096, 'Only jobs with this key.')
  readonly key?: string;

  @QueryInteger({ minimum: 1, maximum: MAX_PAGE_LIMIT, default: DEFAULT_PAGE_LIMIT })
  readonly limit: number = DEFAULT_PAGE_LIMIT;

  @OptionalText(16_384, '`nextCursor` of the previous page.')
  readonly cursor?: string;
}

/** Completes an event's id, which is unique only within its source and tenant. A message id needs none. */
export class JobQuery {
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

/** Query of GET /v1/queues/{id}/jobs/{jobId}. */
export class FollowQuery extends JobQuery {
  /** The guard has already checked it. */
  @ApiHideProperty()
  @Allow()
  readonly access_token?: unknown;

  @QueryInteger({ minimum: 0, maximum: 30, default: 0, description: 'Waits for the end.' })
  readonly waitSeconds: number = 0;

  @OptionalText(64, 'The `version` of the last response. Any change then ends the wait.')
  readonly after?: string;
}
