import { Controller, Get, Query } from '@nestjs/common';
import { ApiOkResponse, ApiTags } from '@nestjs/swagger';

import { DeclareScope } from '#lib/http/route-access.js';
import { Explain } from '#lib/openapi/explain.decorator.js';
import { InspectTopics } from '../use-cases/inspect-topics.js';
import { TopicListQuery } from './topic.dto.js';

import * as s from '#lib/json/schema.js';
import * as sample from '#model/samples.js';

/** Its path is not below `/v1/topics`, where each word can be the name of a topic. */
@ApiTags('catalog')
@Controller('adoptable-topics')
export class AdoptableTopicsController {
  constructor(private readonly inspectTopics: InspectTopics) {}

  @Get()
  @DeclareScope('manage', undefined, { unlimited: true })
  @Explain({
    summary: 'List the topics that can be adopted',
    description:
      'Returns the topics that Kafka has and the catalog lacks, without internal ones. `PUT /v1/topics/{topic}` adopts one. The key must have no limits and no tenant.',
    response: sample.page({ name: 'shop.public.orders' }),
  })
  @ApiOkResponse({ schema: s.page(s.object({ name: s.string() })) })
  list(@Query() { limit, cursor, q }: TopicListQuery) {
    return this.inspectTopics.listAdoptable(limit, cursor, q);
  }
}
