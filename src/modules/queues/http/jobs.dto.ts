import { ApiHideProperty } from '@nestjs/swagger';
import { Allow } from 'class-validator';

import { DEFAULT_PAGE_LIMIT, MAX_PAGE_LIMIT } from '#lib/collections/paging.js';
import { bodyOf, bulkBodyOf, OptionalField, OptionalText, QueryInteger } from '#lib/http/fields.js';
import * as s from '#lib/json/schema.js';
import { problemSchema } from '#lib/openapi/problem-schema.js';
import { groupIdSchema } from '#model/deliveries/delivery-shapes.js';
import { publicStates, type PublicState } from '#model/deliveries/public-state.js';
import { priorities, type Priority } from '#model/events/priority.js';
import { MAX_PARTITION } from '#model/log/log-record.js';
import { queueLimits } from '#model/subscriptions/queue-settings.js';
import { jobSchema } from '../domain/job-view.js';
import { purgeStates } from '../domain/purge-cursor.js';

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

  @OptionalField(s.choice(priorities, 'Only jobs that were added with this priority.'))
  readonly priority?: Priority;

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

  @QueryInteger({ minimum: 0, maximum: MAX_PARTITION, description: 'See `offset`.' })
  readonly partition?: number;

  @QueryInteger({
    minimum: 0,
    description:
      'From publishing, with `partition`. It replaces the search, `source` and `tenant`. The id `-` then stands for any.',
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

/** Body of POST /v1/queues/{id}/jobs/{jobId}/reject. */
export class RejectJobBody extends bodyOf({
  reason: s.optional(
    s.string({
      maxLength: queueLimits.reasonLength,
      description: "The dead letter's error. Default: the job keeps its last one.",
    }),
  ),
}) {}

/** Body of POST /v1/queues/{id}/waits. */
export class JobWaitsBody extends bulkBodyOf({
  waits: s.array(
    s.closed({
      id: s.string({
        maxLength: 64,
        description: 'Choose a new random one for each wait, and keep it when you ask again.',
      }),
      jobId: s.string({
        maxLength: 4_096,
        description: "The job's message id, or its publisher's id.",
      }),
      source: s.optional(s.string({ maxLength: 4_096, description: 'As when you show a job.' })),
      tenant: s.optional(s.string({ maxLength: 4_096, description: 'As when you show a job.' })),
      withoutResult: s.optional(s.boolean('True: the answer leaves the value out.')),
      partition: s.optional(s.integer({ minimum: 0, maximum: MAX_PARTITION })),
      offset: s.optional(
        s.integer({
          minimum: 0,
          maximum: Number.MAX_SAFE_INTEGER,
          description:
            'From publishing, with `partition`. With them and the message id, the answer is quickest.',
        }),
      ),
    }),
    { minItems: 1, maxItems: 500 },
  ),
  waitSeconds: s.number({
    minimum: 0,
    maximum: 20,
    description:
      'With 0, the response also lists unfinished jobs. Ask again for any that it omits.',
  }),
}) {}

const { state, reason, result, resultKept, resultError, error } = jobSchema.properties;

/** The schema of the response to waits for jobs. */
export const jobEndsSchema = s.object({
  data: s.array(
    s.object({
      id: s.string(),
      finished: s.boolean(),
      job: s.optional(s.object({ state, reason, result, resultKept, resultError, error })),
      problem: s.optional(problemSchema),
    }),
    'Ask again for the waits that are missing.',
  ),
});

/** Body of POST /v1/queues/{id}/jobs/purge. */
export class PurgeJobsBody extends bodyOf({
  states: s.array(s.choice(purgeStates), { minItems: 1, maxItems: purgeStates.length }),
  type: s.optional(
    s.string({ minLength: 1, maxLength: 4_096, description: 'Only jobs of this type.' }),
  ),
  dryRun: s.optional(s.boolean('True: it only counts the jobs.')),
  cursor: s.optional(
    s.string({ maxLength: 65_536, description: '`nextCursor` of the previous step.' }),
  ),
}) {}

/** The response to one step of a purge. */
export const purgeStepSchema = s.object({
  count: s.integer('The jobs that this step has cancelled, or would cancel.'),
  nextCursor: s.nullable(s.string('Null: the purge is complete.')),
});
