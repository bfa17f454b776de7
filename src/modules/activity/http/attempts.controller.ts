import { Controller, Get, Param, Query } from '@nestjs/common';
import { ApiResponse, ApiTags } from '@nestjs/swagger';

import { RequestInvalid } from '#common/http/request-errors.js';
import { Explain, PathExamples } from '#common/openapi/explain.decorator.js';
import * as sample from '#kafka/contracts/samples.js';
import { CurrentPrincipal } from '#shared/auth/current-principal.decorator.js';
import type { Principal } from '#shared/auth/principal.js';
import { RequireScope } from '#shared/auth/require-scope.decorator.js';
import { ListAttempts, type AttemptFilter } from '../use-cases/attempts/list-attempts.js';
import { attemptPageSchema, AttemptsQuery } from './attempt.dto.js';
import { timeOf } from './time-range.js';

function eventOf({ partition, offset }: AttemptsQuery): AttemptFilter['event'] {
  if (partition !== undefined && offset !== undefined) return { partition, offset };
  if (partition === undefined && offset === undefined) return undefined;
  throw new RequestInvalid('To select an event, set both partition and offset.');
}

const error = {
  code: 'WEBHOOKS.TIMEOUT_HEADERS',
  message: 'The receiver did not answer within timeoutSeconds.',
};

/** The attempt log of a subscription. */
@ApiTags('subscriptions')
@PathExamples({ id: 'mail' })
@Controller('subscriptions/:id')
export class AttemptsController {
  constructor(private readonly listAttempts: ListAttempts) {}

  @Get('attempts')
  @RequireScope('manage')
  @Explain({
    summary: 'List attempts',
    description:
      'Returns the attempts of a webhook, a queue or a batch subscription, newest first: one item per event and attempt. An attempt appears some seconds after its end. A stream has none.',
    response: {
      ...sample.page({
        at: sample.at,
        partition: 0,
        offset: 41,
        status: 'failed',
        trigger: 'schedule',
        number: 3,
        durationMs: 15_002,
        responseStatus: null,
        error,
        messageId: sample.messageId,
        file: null,
      }),
      completeSince: sample.at,
    },
  })
  @ApiResponse({ status: 200, schema: attemptPageSchema })
  list(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Query() query: AttemptsQuery,
  ) {
    return this.listAttempts.execute(principal, id, {
      status: query.status,
      since: timeOf(query, 'since'),
      until: timeOf(query, 'until'),
      event: eventOf(query),
      limit: query.limit,
      cursor: query.cursor,
    });
  }
}
