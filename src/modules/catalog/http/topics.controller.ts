import {
  Body,
  Controller,
  Delete,
  Get,
  Headers,
  Inject,
  Optional,
  Param,
  Put,
  Query,
  Res,
} from '@nestjs/common';
import { ApiCreatedResponse, ApiResponse, ApiTags } from '@nestjs/swagger';
import type { FastifyReply } from 'fastify';

import {
  topicExample,
  topicInputExample,
  topicSchema,
  type TopicView,
} from '#kafka/contracts/catalog.contracts.js';
import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { OpenTo, pageOf, viewOf } from '#kits/auth/narrow-scopes/open-to.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { mapPage, type Page } from '#lib/collections/paging.js';
import { DEV_MODE } from '#lib/config/dev-mode.js';
import { DeclareScope } from '#lib/http/route-access.js';
import { setVersion, type Write } from '#lib/http/set-version.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import { Responds } from '#lib/openapi/responds.decorator.js';
import { isInternalName } from '#model/topics/topic-name-rules.js';
import type { Topic } from '../domain/topic.js';
import { DeleteTopic } from '../use-cases/delete-topic.js';
import { InspectTopics } from '../use-cases/inspect-topics.js';
import { PutTopic } from '../use-cases/put-topic.js';
import {
  DeleteTopicQuery,
  offsetsSchema,
  PutTopicQuery,
  TopicBody,
  TopicListQuery,
  topicView,
} from './topic.dto.js';

import * as s from '#lib/json/schema.js';
import * as sample from '#model/samples.js';

const show = (reply: FastifyReply, topic: Topic, write?: Write): TopicView => {
  setVersion(reply, topic, write);
  return topicView(topic);
};

@ApiTags('catalog')
@PathExamples({ topic: 'orders' })
@Controller('topics')
export class TopicsController {
  constructor(
    private readonly putTopic: PutTopic,
    private readonly inspectTopics: InspectTopics,
    private readonly deleteTopic: DeleteTopic,
    @Optional() @Inject(DEV_MODE) private readonly isDevelopment: boolean = false,
  ) {}

  /** Two scopes allow this, so the use case checks them. */
  @Get()
  @DeclareScope()
  @OpenTo('inspect', pageOf('topic'))
  @Explain({
    summary: 'List topics',
    description:
      "Returns the topics within the key's limits, sorted by name. The scope `consume` is enough.",
    response: sample.page(topicExample),
  })
  @ApiResponse({ status: 200, schema: s.page(topicSchema) })
  async list(
    @CurrentPrincipal() principal: Principal,
    @Query() { limit, cursor, q }: TopicListQuery,
  ): Promise<Page<TopicView>> {
    return mapPage(await this.inspectTopics.list(principal, limit, cursor, q), topicView);
  }

  @Get(':topic')
  @RequireScope('manage')
  @OpenTo('inspect', viewOf('topic'))
  @Explain({
    summary: 'Read a topic',
    description: 'Returns its settings, with partitions and retention as Kafka has them now.',
    response: topicExample,
  })
  @ApiResponse({ status: 200, schema: topicSchema })
  async read(
    @CurrentPrincipal() principal: Principal,
    @Param('topic') name: string,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<TopicView> {
    return show(reply, await this.inspectTopics.get(principal, name));
  }

  @Get(':topic/offsets')
  @RequireScope('manage')
  @OpenTo('inspect', viewOf('offsets'))
  @Explain({
    summary: "Read a topic's offsets",
    description:
      'Returns where each partition begins and ends, and names the partitions that have no leader.',
    response: { partitions: [{ partition: 0, fromOffset: 0, toOffset: 42 }] },
  })
  @ApiResponse({ status: 200, schema: offsetsSchema })
  offsets(@CurrentPrincipal() principal: Principal, @Param('topic') name: string) {
    return this.inspectTopics.offsetRanges(principal, name);
  }

  @Put(':topic')
  @RequireScope('manage')
  @Explain({
    summary: 'Create, adopt or change a topic',
    description:
      'Omitted fields keep their values. Millrace adopts a topic that already exists in Kafka, and does not change it there.',
    request: topicInputExample,
    response: topicExample,
  })
  @ApiCreatedResponse({ schema: topicSchema, description: 'The topic was created or adopted.' })
  @ApiResponse({ status: 200, schema: topicSchema })
  async put(
    @CurrentPrincipal() principal: Principal,
    @Param('topic') name: string,
    @Body() body: TopicBody,
    @Query() { dryRun, adopt, brokerPartitions }: PutTopicQuery,
    @Headers('if-match') ifMatch: string | undefined,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<TopicView> {
    const { topic, created } = await this.putTopic.execute(principal, name, body, {
      ifMatch,
      dryRun,
      // Under `millrace dev`, all topics are the developer's, except other programs' internal ones.
      adopt: this.isDevelopment && adopt === false && !isInternalName(name) ? undefined : adopt,
      brokerPartitions,
    });
    return show(reply, topic, { created, dryRun });
  }

  @Delete(':topic')
  @RequireScope('manage')
  @Explain({
    summary: 'Delete a topic',
    description:
      'Deletes a managed topic with its events, which needs `?data=delete`. An adopted topic stays in Kafka. Returns 409 while it has subscriptions, and without `force` while anything publishes to it.',
  })
  @Responds({ status: 204 })
  async remove(
    @CurrentPrincipal() principal: Principal,
    @Param('topic') name: string,
    @Query() { data, force }: DeleteTopicQuery,
    @Headers('if-match') ifMatch: string | undefined,
  ): Promise<void> {
    const deleteData = data === 'delete';
    await this.deleteTopic.execute(principal, name, { deleteData, force, ifMatch });
  }
}
