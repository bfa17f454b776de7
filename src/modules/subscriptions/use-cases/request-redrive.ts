import { Injectable } from '@nestjs/common';

import { compileFilter } from '#common/events/filter/compile-filter.js';
import type { RedriveRequest } from '#kafka/contracts/delivery-requests.js';
import type { OperationState, RedriveCount } from '#kafka/contracts/delivery-shapes.js';
import type { FilterExpression } from '#kafka/contracts/subscriptions.contracts.js';
import { operationEntry } from '#shared/telemetry/audit/audit-entry.js';
import type { Principal } from '#shared/auth/principal.js';
import { newOperationId } from '#shared/subscriptions/domain/operation.js';
import { ConfirmationOutdated, RedriveChoiceInvalid } from '../domain/subscription.errors.js';
import type { Subscription } from '../domain/subscription.js';
import { Confirmations, requireAlone, type Confirmable } from '../kinds/confirmations.js';
import { DeliveryKinds } from '../kinds/delivery-kinds.js';
import { AskDelivery } from './ask-delivery.js';
import { GetSubscription } from './get-subscription.js';

/** Selects dead letters by id, by a filter over their events, or all. */
export interface RedriveChoice {
  readonly ids?: readonly string[] | null;
  readonly filter?: FilterExpression | null;
  /** Whether only to count them. */
  readonly dryRun?: boolean | null;
  /** Selects those that a dry run has counted. */
  readonly confirmation?: string;
}

/** Starts a redrive, at once or after a dry run. */
@Injectable()
export class RequestRedrive {
  constructor(
    private readonly askDelivery: AskDelivery,
    private readonly getSubscription: GetSubscription,
    private readonly kinds: DeliveryKinds,
    private readonly confirmations: Confirmations,
  ) {}

  /**
   * @throws RedriveChoiceInvalid, FilterInvalid, ConfirmationNotAlone, ConfirmationOutdated, and
   *   the errors of AskDelivery
   */
  async execute(
    principal: Principal,
    id: string,
    { confirmation, ...choice }: RedriveChoice,
  ): Promise<OperationState | (RedriveCount & Confirmable)> {
    if (confirmation !== undefined) {
      requireAlone(choice);
      return this.confirm(principal, id, confirmation);
    }
    const { ids = null, filter = null, dryRun } = choice;
    if (ids !== null && filter !== null) throw new RedriveChoiceInvalid();
    compileFilter(filter);
    return dryRun === true
      ? this.count(await this.getSubscription.execute(principal, id), { ids, filter })
      : this.askDelivery.start(principal, id, 'redrive', { ids, filter });
  }

  private async count(
    { uid, kind }: Subscription,
    letters: Pick<RedriveRequest, 'ids' | 'filter'>,
  ) {
    const plan = { operationId: newOperationId(kind) };
    const request = { subscriptionUid: uid, ...plan, ...letters };
    const { total } = await this.kinds.ask(kind, 'countRedrive', request);
    return { total, ...this.confirmations.issue('redrive', uid, plan) };
  }

  private async confirm(principal: Principal, id: string, confirmation: string) {
    const subscription = await this.getSubscription.execute(principal, id);
    const { uid, kind } = subscription;
    const plan = this.confirmations.open('redrive', uid, confirmation);
    const audit = operationEntry(
      principal,
      'subscription.redriven',
      subscription,
      plan.operationId,
    );
    const request = { subscriptionUid: uid, ...plan, audit };
    const { operation } = await this.kinds.ask(kind, 'confirmRedrive', request);
    if (operation === null) throw new ConfirmationOutdated('newer dry runs have replaced it');
    return operation;
  }
}
