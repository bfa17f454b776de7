import { Controller } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';

import {
  checkEventTypes,
  checkTopic,
  createNotificationsTopic,
  deleteTopic,
  getTopic,
  listTopics,
  putTopic,
  type TopicView,
} from '#kafka/contracts/catalog.contracts.js';
import { MAX_REPLY_BYTES, type RequestOf } from '#kafka/contracts/contract.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { OpenTo, pageOf, viewOf } from '#kits/auth/narrow-scopes/open-to.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { DEFAULT_PAGE_LIMIT, fitPage, mapPage, type Page } from '#lib/collections/paging.js';
import { topicView } from '../http/topic.dto.js';
import { SchemaStore } from '../persistence/schema.store.js';
import { DeleteTopic } from '../use-cases/delete-topic.js';
import { InspectTopics } from '../use-cases/inspect-topics.js';
import { PutTopic } from '../use-cases/put-topic.js';

/** Commands about topics over Kafka. */
@Controller()
export class TopicsHandlers {
  constructor(
    private readonly putting: PutTopic,
    private readonly inspectTopics: InspectTopics,
    private readonly deleting: DeleteTopic,
    private readonly schemas: SchemaStore,
  ) {}

  @HandlesRequest(putTopic)
  @RequireScope('manage')
  async put(
    @CurrentPrincipal() principal: Principal,
    @Payload() { name, topic, ifMatch, dryRun, adopt }: RequestOf<typeof putTopic>,
  ): Promise<TopicView> {
    const result = await this.putting.execute(principal, name, topic, { ifMatch, dryRun, adopt });
    return topicView(result.topic);
  }

  @HandlesRequest(getTopic)
  @RequireScope('manage')
  @OpenTo('inspect', viewOf('topic'))
  async get(
    @CurrentPrincipal() principal: Principal,
    @Payload() { name }: RequestOf<typeof getTopic>,
  ): Promise<TopicView> {
    return topicView(await this.inspectTopics.get(principal, name));
  }

  @HandlesRequest(createNotificationsTopic)
  async createForNotifications(
    @Payload() { name }: RequestOf<typeof createNotificationsTopic>,
  ): Promise<object> {
    await this.putting.ensureForNotifications(name);
    return {};
  }

  @HandlesRequest(checkTopic)
  async check(
    @Payload() { name, uid }: RequestOf<typeof checkTopic>,
  ): Promise<{ exists: boolean }> {
    return { exists: await this.inspectTopics.exists(name, uid) };
  }

  @HandlesRequest(checkEventTypes)
  async checkTypes(
    @Payload() { types }: RequestOf<typeof checkEventTypes>,
  ): Promise<{ unknown: readonly string[] }> {
    return { unknown: await this.schemas.unknownToPortal(types) };
  }

  @HandlesRequest(listTopics)
  @RequireScope('consume', 'manage')
  @OpenTo('inspect', pageOf('topic'))
  async list(
    @CurrentPrincipal() principal: Principal,
    @Payload() { limit = DEFAULT_PAGE_LIMIT, cursor, q }: RequestOf<typeof listTopics>,
  ): Promise<Page<TopicView>> {
    const page = await this.inspectTopics.list(principal, limit, cursor, q);
    return fitPage(mapPage(page, topicView), MAX_REPLY_BYTES, ({ name }) => [name]);
  }

  @HandlesRequest(deleteTopic)
  @RequireScope('manage')
  async delete(
    @CurrentPrincipal() principal: Principal,
    @Payload() { name, data, force, ifMatch }: RequestOf<typeof deleteTopic>,
  ): Promise<object> {
    await this.deleting.execute(principal, name, { deleteData: data === 'delete', force, ifMatch });
    return {};
  }
}
