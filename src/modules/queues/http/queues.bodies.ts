import { ApiProperty, ApiPropertyOptional } from '@nestjs/swagger';
import { Type } from 'class-transformer';
import { ArrayMaxSize, ArrayMinSize, IsArray, IsString, MaxLength } from 'class-validator';

import { OptionalInteger, OptionalText } from '../../../common/http/fields.js';
import { queueLimits } from '../../../kafka/contracts/queue-settings.js';

const MAX_MESSAGES = 1_000;
const MAX_RECEIPT = 256;
const MAX_REASON = 1_000;
const { leaseSeconds, delaySeconds } = queueLimits;

/** Body of POST /v1/queues/{id}/receive. */
export class ReceiveBody {
  @OptionalInteger({ type: 'integer', minimum: 1, maximum: MAX_MESSAGES, default: 10 })
  readonly max: number = 10;

  @OptionalInteger({
    type: 'integer',
    minimum: 0,
    maximum: 20,
    default: 1,
    description: 'How long to wait for the first message.',
  })
  readonly waitSeconds: number = 1;

  @OptionalInteger({
    type: 'integer',
    ...leaseSeconds,
    description: "How long the worker has the messages. Default: the queue's setting.",
  })
  readonly leaseSeconds?: number;
}

/** Body of POST /v1/queues/{id}/ack and /release. */
export class ReceiptsBody {
  @ApiProperty({ type: [String], minItems: 1, maxItems: MAX_MESSAGES })
  @IsArray()
  @ArrayMinSize(1)
  @ArrayMaxSize(MAX_MESSAGES)
  @IsString({ each: true })
  @MaxLength(MAX_RECEIPT, { each: true })
  readonly receipts!: string[];
}

/** Body of POST /v1/queues/{id}/nack. */
export class NackBody extends ReceiptsBody {
  @OptionalInteger({
    type: 'integer',
    ...delaySeconds,
    description: "How long the messages wait. Default: the queue's `backoffSeconds`.",
  })
  readonly delaySeconds?: number;
}

/** Body of POST /v1/queues/{id}/extend. */
export class ExtendBody extends ReceiptsBody {
  @OptionalInteger({
    type: 'integer',
    ...leaseSeconds,
    description: "How long the leases last from now on. Default: the queue's setting.",
  })
  readonly leaseSeconds?: number;
}

/** Body of POST /v1/queues/{id}/reject. */
export class RejectBody extends ReceiptsBody {
  @OptionalText(MAX_REASON, { description: 'Shown with the dead letters.' })
  readonly reason?: string;
}

/** Query of GET /v1/queues/{id}/peek. */
export class PeekQuery {
  @ApiPropertyOptional()
  @Type(() => Number)
  @OptionalInteger({ type: 'integer', minimum: 1, maximum: 100, default: 10 })
  readonly limit: number = 10;
}
