import { Controller } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';

import { MAX_REPLY_BYTES, type RequestOf } from '#kafka/contracts/contract.js';
import {
  createSubscription,
  deleteSubscription,
  getSubscription,
  listSubscriptions,
  pauseSubscription,
  putSubscription,
  resumeSubscription,
  updateSubscription,
} from '#kafka/contracts/subscription-commands.contracts.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { OpenTo, pageOf, viewOf } from '#kits/auth/narrow-scopes/open-to.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { DEFAULT_PAGE_LIMIT, fitPage, mapPage, type Page } from '#lib/collections/paging.js';
import { EntityIdPipe } from '#lib/http/entity-id.js';
import { validationPipe } from '#lib/http/validation-pipe.js';
import type { SubscriptionView } from '#model/subscriptions/subscription-shapes.js';
import {
  CreateSubscriptionBody,
  PatchSubscriptionBody,
  PutSubscriptionBody,
} from '../http/subscription.dto.js';
import { SubscriptionViews } from '../kinds/subscription-views.js';
import { ChangeStatus } from '../use-cases/change-status.js';
import { ChangeSubscription } from '../use-cases/change-subscription.js';
import { CreateSubscription } from '../use-cases/create-subscription.js';
import { DeleteSubscription } from '../use-cases/delete-subscription.js';
import { ReadSubscriptions } from '../use-cases/read-subscriptions.js';

/** Commands about subscriptions over Kafka. REST's bodies check them, and its views answer. */
@Controller()
export class SubscriptionCommandsHandlers {
  constructor(
    private readonly creating: CreateSubscription,
    private readonly changing: ChangeSubscription,
    private readonly subscriptions: ReadSubscriptions,
    private readonly deleting: DeleteSubscription,
    private readonly changeStatus: ChangeStatus,
    private readonly views: SubscriptionViews,
  ) {}

  @HandlesRequest(createSubscription)
  @RequireScope('manage')
  async create(
    @CurrentPrincipal() principal: Principal,
    @Payload('subscription', validationPipe()) body: CreateSubscriptionBody,
    @Payload() { dryRun = false }: RequestOf<typeof createSubscription>,
  ): Promise<SubscriptionView> {
    return this.views.showInReply(await this.creating.execute(principal, body.id, body, dryRun));
  }

  @HandlesRequest(putSubscription)
  @RequireScope('manage')
  async put(
    @CurrentPrincipal() principal: Principal,
    @Payload('id', new EntityIdPipe()) id: string,
    @Payload('subscription', validationPipe()) body: PutSubscriptionBody,
    @Payload() { dryRun = false, ifMatch }: RequestOf<typeof putSubscription>,
  ): Promise<SubscriptionView> {
    const result = await this.changing.put(principal, id, body, { ifMatch, dryRun });
    return this.views.showInReply(result.subscription);
  }

  @HandlesRequest(updateSubscription)
  @RequireScope('manage')
  async update(
    @CurrentPrincipal() principal: Principal,
    @Payload('patch', validationPipe()) body: PatchSubscriptionBody,
    @Payload() { id, dryRun = false, ifMatch }: RequestOf<typeof updateSubscription>,
  ): Promise<SubscriptionView> {
    return this.views.showInReply(
      await this.changing.patch(principal, id, body, { ifMatch, dryRun }),
    );
  }

  @HandlesRequest(getSubscription)
  @RequireScope('manage')
  @OpenTo('inspect', viewOf('subscription'))
  async get(
    @CurrentPrincipal() principal: Principal,
    @Payload('id') id: string,
  ): Promise<SubscriptionView> {
    return this.views.showInReply(await this.subscriptions.get(principal, id));
  }

  @HandlesRequest(listSubscriptions)
  @RequireScope('manage')
  @OpenTo('inspect', pageOf('subscription'))
  async list(
    @CurrentPrincipal() principal: Principal,
    @Payload() query: RequestOf<typeof listSubscriptions>,
  ): Promise<Page<SubscriptionView>> {
    const page = await this.subscriptions.list(principal, { limit: DEFAULT_PAGE_LIMIT, ...query });
    const shown = mapPage(page, (subscription) => this.views.showInReply(subscription));
    return fitPage(shown, MAX_REPLY_BYTES, ({ id }) => [id]);
  }

  @HandlesRequest(pauseSubscription)
  @RequireScope('manage')
  @OpenTo('operate', viewOf('subscription'))
  async pause(
    @CurrentPrincipal() principal: Principal,
    @Payload('id') id: string,
  ): Promise<SubscriptionView> {
    return this.views.showInReply(await this.changeStatus.pause(principal, id));
  }

  @HandlesRequest(resumeSubscription)
  @RequireScope('manage')
  @OpenTo('operate', viewOf('subscription'))
  async resume(
    @CurrentPrincipal() principal: Principal,
    @Payload('id') id: string,
  ): Promise<SubscriptionView> {
    return this.views.showInReply(await this.changeStatus.resume(principal, id));
  }

  @HandlesRequest(deleteSubscription)
  @RequireScope('manage')
  async delete(
    @CurrentPrincipal() principal: Principal,
    @Payload() { id, ...options }: RequestOf<typeof deleteSubscription>,
  ): Promise<object> {
    await this.deleting.execute(principal, id, options);
    return {};
  }
}
