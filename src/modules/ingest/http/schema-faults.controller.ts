import { Controller, Get, Param } from '@nestjs/common';
import { ApiOkResponse, ApiTags } from '@nestjs/swagger';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { OpenTo, viewOf } from '#kits/auth/narrow-scopes/open-to.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { faultReasons } from '#kits/publishing/domain/check-schema.js';
import * as s from '#lib/json/schema.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import * as sample from '#model/samples.js';
import { schemaCheckings } from '#model/topics/topic-state.js';
import { ListSchemaFaults, type SchemaFaultReport } from '../use-cases/list-schema-faults.js';

const ofLastEvent = s.integer('Of the last event.');

const group = {
  type: s.string(),
  tenant: s.nullable(s.string()),
  count: s.integer(),
  firstAt: s.time(),
  lastAt: s.time(),
  detail: s.string('The first fault of the last event.'),
};
const faults = s.object({
  ...group,
  reason: s.choice(faultReasons),
  partition: ofLastEvent,
  offset: ofLastEvent,
});
const reportSchema = s.object({
  checking: s.choice(schemaCheckings, '`off`: nothing is counted now.'),
  health: s.object({
    state: s.choice(['healthy', 'faulty'], '`faulty`: a fault or a rejection in the last hour.'),
    message: s.nullable(s.string('The last one in words.')),
    isSample: s.boolean("Whether some of the Kafka producers' records were not checked."),
  }),
  faults: s.array(faults),
  rejected: s.array(
    s.object(group),
    "Events that a schema has rejected, such as an outbox's. Each attempt counts.",
  ),
});

const fault = {
  type: sample.event.type,
  tenant: null,
  reason: 'mismatch',
  count: 3,
  firstAt: sample.at,
  lastAt: sample.later,
  detail: 'The data does not match the schema of type "order.created": /total must be number.',
  partition: 0,
  offset: 17,
};

/** Shows the events that a topic stored although their schema check failed. */
@ApiTags('ingest')
@PathExamples({ topic: 'orders' })
@Controller('topics/:topic/schema-faults')
export class SchemaFaultsController {
  constructor(private readonly listFaults: ListSchemaFaults) {}

  @Get()
  @RequireScope('manage')
  @OpenTo('inspect', viewOf('schemaFaults'))
  @Explain({
    summary: "Read a topic's schema faults",
    description:
      "Counts stored events that failed their schema check, also the records of Kafka producers, by type, tenant and reason. Returns up to 1,000 groups, the most recent first. A tenant's key gets only its own.",
    response: {
      checking: 'check',
      health: { state: 'healthy', message: null, isSample: false },
      faults: [fault],
      rejected: [],
    },
  })
  @ApiOkResponse({ schema: reportSchema })
  list(
    @CurrentPrincipal() principal: Principal,
    @Param('topic') topic: string,
  ): Promise<SchemaFaultReport> {
    return this.listFaults.execute(principal, topic);
  }
}
