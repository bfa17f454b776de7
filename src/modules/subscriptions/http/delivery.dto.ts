import { ApiPropertyOptional } from '@nestjs/swagger';
import { Type } from 'class-transformer';
import {
  ArrayMaxSize,
  ArrayMinSize,
  IsArray,
  IsDefined,
  ValidateIf,
  ValidateNested,
} from 'class-validator';

import { downstreamSchema } from '#kafka/contracts/activity.contracts.js';
import { rangeCountSchema } from '#kafka/contracts/delivery-requests.js';
import { bodyOf, OptionalField, OptionalText, QueryInteger } from '#lib/http/fields.js';
import { PageQuery } from '#lib/http/page-query.js';
import * as s from '#lib/json/schema.js';
import {
  deadLetterSchema,
  debugField,
  groupIdSchema,
  recordHeaderSchema,
  soughtPartitionSchema,
} from '#model/deliveries/delivery-shapes.js';
import { MAX_PARTITION } from '#model/log/log-record.js';
import * as sample from '#model/samples.js';
import { startSchema } from '#model/subscriptions/event-shapes.js';
import { MAX_NAME } from '#model/subscriptions/subscription-shapes.js';
import type { FilterExpression } from '#model/subscriptions/subscription-state.js';
import { retryStates } from '../domain/retry-choice.js';

/** The maximum number of dead letters or events in one request. */
const MAX_NAMED = 1_000;

const MAX_ID = 1_024;

const PARTITION = { minimum: 0, maximum: MAX_PARTITION, description: 'See `offset`.' };
const OFFSET = {
  minimum: 0,
  maximum: Number.MAX_SAFE_INTEGER,
  description: 'With `partition`, it chooses among the duplicates of one id.',
};

const ownIds = {
  source: 'The source of own ids. Default: `/topics/{topic}`.',
  tenant: "The tenant of own ids. Default: the subscription's.",
};

/** Selects by id; missing or null: all. */
const ChosenIds = (description: string): PropertyDecorator =>
  OptionalField(
    s.array(s.string({ maxLength: MAX_ID }), { minItems: 1, maxItems: MAX_NAMED, description }),
  );

/** The fields of an action that a caller can preview, and confirm later. */
class TwoStepBody extends bodyOf({
  dryRun: s.optional(
    s.nullable(s.boolean('Change nothing. Return what would happen, and a `confirmation`.')),
  ),
  // Null is rejected: a script that has lost its confirmation must not act on all dead letters.
  confirmation: s.optional(s.string('Carries out a dry run. Send it without other fields.')),
}) {}

/** Query of GET …/dead-letters. */
export class LettersQuery extends PageQuery {
  @OptionalText(
    1024,
    "Only those with this message id, publisher's id or key, or the one at this `partition:offset` with its duplicates.",
  )
  readonly name?: string;
}

/** Query of GET and DELETE …/dead-letters/{messageId}. */
export class LetterQuery {
  @QueryInteger(PARTITION)
  readonly partition?: number;

  @QueryInteger(OFFSET)
  readonly offset?: number;
}

class ChoiceBody extends TwoStepBody {
  @OptionalField(s.integer(PARTITION))
  readonly partition?: number;

  @OptionalField(s.integer(OFFSET))
  readonly offset?: number;
}

/** Body of POST …/dead-letters/delete. */
export class DeleteLettersBody extends ChoiceBody {
  @ChosenIds('Only those with these message ids.')
  readonly ids?: string[];

  @OptionalField(groupIdSchema)
  readonly group?: string;

  @OptionalField(s.boolean('Deletes all dead letters.'))
  readonly all?: boolean;
}

/** Body of POST …/retry. It needs `ids`, `state` or `confirmation`. */
export class RetryChoiceBody extends ChoiceBody {
  @ChosenIds("Message ids, or the publisher's own ids.")
  readonly ids?: string[];

  @OptionalField(s.string({ maxLength: MAX_ID, description: ownIds.source }))
  readonly source?: string;

  @OptionalField(s.string({ maxLength: MAX_ID, description: ownIds.tenant }))
  readonly tenant?: string;

  @OptionalField(
    s.choice(retryStates, 'Required without `ids`. `filter` and `dryRun` need `dead`.'),
  )
  readonly state?: (typeof retryStates)[number];

  @OptionalField(groupIdSchema)
  readonly group?: string;

  @OptionalField(s.anyObject('Only dead letters whose events pass this filter expression.'))
  readonly filter?: FilterExpression;
}

const topicSchema = s.string({
  maxLength: MAX_NAME,
  description: 'Required for a webhook with several topics.',
});

/** The position of an event in the subscription's topic. */
export class ChosenEventBody extends bodyOf({
  topic: s.optional(topicSchema),
  partition: s.integer({ minimum: 0, maximum: MAX_PARTITION }),
  offset: s.integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER }),
}) {}

/** Body of POST …/resend. It needs `ids` or `events`. */
export class ResendBody extends bodyOf({
  ids: s.optional(
    s.array(s.string({ minLength: 1, maxLength: 4_096 }), {
      minItems: 1,
      maxItems: 100,
      description: "Message ids, or the publisher's own ids.",
    }),
  ),
  source: s.optional(s.string(ownIds.source)),
  tenant: s.optional(s.string(ownIds.tenant)),
}) {
  @ApiPropertyOptional({
    type: [ChosenEventBody],
    minItems: 1,
    maxItems: MAX_NAMED,
    description: 'Instead of `ids`: any events of the topic, also those that the filter rejects.',
  })
  @ValidateIf(({ ids }: ResendBody) => ids === undefined)
  @IsArray()
  @ArrayMinSize(1)
  @ArrayMaxSize(MAX_NAMED)
  @ValidateNested({ each: true })
  @Type(() => ChosenEventBody)
  readonly events?: ChosenEventBody[];
}

/** Body of POST …/resend-range. It needs `from` and `to`, or `confirmation`. */
export class ResendRangeBody extends TwoStepBody {
  @ApiPropertyOptional({
    ...startSchema,
    description: 'Inclusive. With offsets, the range has only the partitions that they name.',
  })
  @ValidateIf(({ confirmation }: ResendRangeBody) => confirmation === undefined)
  @IsDefined()
  readonly from?: unknown;

  @ApiPropertyOptional({ ...startSchema, description: 'Exclusive.' })
  @ValidateIf(({ confirmation }: ResendRangeBody) => confirmation === undefined)
  @IsDefined()
  readonly to?: unknown;

  @OptionalField(topicSchema)
  readonly topic?: string;
}

/** Body of POST …/seek. It needs `to` or `confirmation`. */
export class SeekBody extends TwoStepBody {
  @ApiPropertyOptional({
    ...startSchema,
    description:
      'Where to continue; required without `confirmation`. Partitions without an offset stay where they are.',
  })
  @ValidateIf(({ confirmation }: SeekBody) => confirmation === undefined)
  @IsDefined()
  readonly to?: unknown;

  @OptionalField(topicSchema)
  readonly topic?: string;
}

/** Body of POST …/test. */
export class TestBody extends bodyOf({
  event: s.optional(
    s.anyObject(
      'A CloudEvent in JSON format; `specversion`, `id`, `source`, `type` and `time` are optional. Default: an event of type `millrace.test`.',
    ),
  ),
}) {}

/** A dead letter with its event. */
export const deadLetterWithEventSchema = s.named('DeadLetterWithEventView', {
  ...deadLetterSchema.properties,
  debug: debugField,
  headers: s.array(
    recordHeaderSchema,
    'Headers of the Kafka record that are not attributes of the event.',
  ),
  event: s.anyObject('The event in CloudEvents JSON format.'),
});
export type DeadLetterWithEventView = s.Infer<typeof deadLetterWithEventSchema>;

const confirmableFields = {
  confirmation: s.string('Send it to the same route to carry out this dry run.'),
  expiresAt: s.time('When the confirmation expires.'),
};

/** The dry run of a retry or a deletion. */
export const deadLetterCountSchema = s.named('DeadLetterCountView', {
  ...confirmableFields,
  total: s.integer('Number of the selected dead letters.'),
});
export type DeadLetterCountView = s.Infer<typeof deadLetterCountSchema>;

/** The dry run of the resend of a range. */
export const resendPreviewSchema = s.named('ResendPreviewView', {
  ...rangeCountSchema.properties,
  partitions: s.optional(
    s.array(
      s.object({ partition: s.integer(), from: s.integer(), to: s.integer('Exclusive.') }),
      "The range as offsets. Not for a tenant's key.",
    ),
  ),
  downstream: downstreamSchema,
  ...confirmableFields,
});
export type ResendPreviewView = s.Infer<typeof resendPreviewSchema>;

/** The dry run of a seek. */
export const seekPreviewSchema = s.named('SeekPreviewView', {
  partitions: s.array(soughtPartitionSchema),
  ...confirmableFields,
});

const error = {
  code: 'WEBHOOKS.TIMEOUT_HEADERS',
  message: 'The receiver did not answer within timeoutSeconds.',
};

/** For the examples of routes. */
export const failedExample = {
  messageId: sample.messageId,
  partition: 0,
  offset: 41,
  key: sample.event.partitionkey,
  eventId: sample.event.id,
  source: sample.event.source,
  type: sample.event.type,
  attempts: 3,
  error,
};
