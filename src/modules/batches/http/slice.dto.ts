import { Transform, Type } from 'class-transformer';

import { Field, OptionalField, OptionalText, QueryInteger } from '#lib/http/fields.js';
import * as s from '#lib/json/schema.js';
import { gapReasons } from '#model/deliveries/delivery-shapes.js';
import type { Gap } from '#model/log/position.js';
import * as sample from '#model/samples.js';
import { envelopeFields } from '#model/subscriptions/event-shapes.js';
import { jobStatuses } from '../domain/jobs/job.js';
import { MAX_RESULT_BYTES, sliceStatuses, type Slice } from '../domain/jobs/slice.js';

const gapsSchema = s.array(
  s.object({ fromOffset: s.integer(), toOffset: s.integer(), reason: s.choice(gapReasons) }),
  'Offsets that were gone when the job read them. `toOffset` is exclusive.',
);

/** A gap in a response. */
export const gapView = ({ from, to, reason }: Gap) => ({ fromOffset: from, toOffset: to, reason });

/** Offsets of a partition in a response. */
export const rangeFields = {
  partition: s.integer(),
  fromOffset: s.integer(),
  toOffset: s.integer('Exclusive.'),
};

/** A slice in a response. */
export const sliceSchema = s.named('SliceView', {
  ...rangeFields,
  number: s.integer('Starts at 1.'),
  status: s.choice(sliceStatuses),
  nextOffset: s.integer('The saved progress: all events before it are done.'),
  epoch: s.integer('Rises with each lease of the slice.'),
  leaseExpiresAt: s.nullable(s.time()),
  result: s.oneOf<s.Schema>([{}], 'The JSON that a worker saved last, or null.'),
  error: s.nullable(s.string('The reason why the slice failed.')),
  gaps: gapsSchema,
});
export type SliceView = s.Infer<typeof sliceSchema>;

/** Converts a slice for a response. */
export const sliceView = (slice: Slice): SliceView =>
  s.pick(sliceSchema, {
    ...slice,
    fromOffset: slice.from,
    toOffset: slice.to,
    leaseExpiresAt: slice.leaseExpiresAt?.toISOString() ?? null,
    gaps: slice.gaps.map(gapView),
  });

/** The response to a claim. */
export const claimSchema = s.named('ClaimView', {
  status: s.choice(jobStatuses, 'Of the job. Claim again while it is `running`.'),
  lease: s.nullable(s.string('Null: no slice is free.')),
  slice: s.nullable(sliceSchema),
});
export type ClaimView = s.Infer<typeof claimSchema>;

/** A page of a slice's events in OpenAPI. */
export const eventPageSchema = s.object({
  events: s.array(
    s.object(envelopeFields),
    'In the order of their offsets. Any page may be empty.',
  ),
  gaps: gapsSchema,
  nextOffset: s.integer('The start of the next page.'),
  done: s.boolean('Whether this is the last page of the slice.'),
});

const offset = { minimum: 0, maximum: Number.MAX_SAFE_INTEGER };
const DEFAULT_LIMIT = 1_000;

/** Names a lease. It is the body of POST /v1/batch-jobs/{id}/release. */
export class LeaseBody {
  @Field(s.string('As `claim` returned it.'))
  readonly lease!: string;
}

/** Query of GET /v1/batch-jobs/{id}/events. */
export class SliceEventsQuery extends LeaseBody {
  // An empty text would become offset 0, and the worker would count saved events again.
  @Type(() => String)
  @Transform(({ value }) => (value === '' ? undefined : Number(value)))
  @OptionalField(
    s.integer({
      ...offset,
      description: '`nextOffset` of the previous page. Default: the saved progress.',
    }),
  )
  readonly from?: number;

  @QueryInteger({ minimum: 1, maximum: 10_000, default: DEFAULT_LIMIT })
  readonly limit: number = DEFAULT_LIMIT;
}

/** Body of POST /v1/batch-jobs/{id}/complete. */
export class CompleteSliceBody extends LeaseBody {
  @OptionalField(
    s.oneOf([{}], `Any JSON of up to ${MAX_RESULT_BYTES} bytes. Default: the saved result.`),
  )
  readonly result?: unknown;
}

/** Body of POST /v1/batch-jobs/{id}/progress. */
export class SliceProgressBody extends CompleteSliceBody {
  @OptionalField(
    s.integer({
      ...offset,
      description:
        'All events before it are done. Required with `result`. Default: the saved progress.',
    }),
  )
  readonly nextOffset?: number;
}

/** Body of POST /v1/batch-jobs/{id}/fail. */
export class FailSliceBody extends LeaseBody {
  @OptionalText(4096, 'The reason, for the list of slices.')
  readonly error?: string;
}

/** For the examples of routes. */
export const rangeExample = { partition: 0, fromOffset: 0, toOffset: 42 };

/** For the examples of routes. */
export const sliceExample = {
  number: 0,
  status: 'leased',
  ...rangeExample,
  nextOffset: 0,
  epoch: 1,
  leaseExpiresAt: sample.later,
  result: null,
  error: null,
  gaps: [],
};
