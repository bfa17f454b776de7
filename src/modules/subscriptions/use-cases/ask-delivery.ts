import { Injectable } from '@nestjs/common';

import type { OperationState } from '#kafka/contracts/delivery-shapes.js';
import { operationEntry } from '#shared/telemetry/audit/audit-entry.js';
import type { Principal } from '#shared/auth/principal.js';
import { newOperationId } from '#shared/subscriptions/domain/operation.js';
import {
  DeliveryKinds,
  type KindRequest,
  type ReplyOf,
  type RequestOf,
} from '../kinds/delivery-kinds.js';
import { GetSubscription } from './get-subscription.js';

/** The requests that start an operation, with their actions in the audit log. */
const ACTIONS = {
  redrive: 'subscription.redriven',
  resend: 'subscription.resent',
  retry: 'subscription.retried',
  flush: 'subscription.flushed',
} as const;
type Operation = keyof typeof ACTIONS;

/** Sends requests to the module of a subscription's kind if the caller may see the subscription. */
@Injectable()
export class AskDelivery {
  constructor(
    private readonly getSubscription: GetSubscription,
    private readonly kinds: DeliveryKinds,
  ) {}

  /** @throws SubscriptionNotFound, UnsupportedByKind, RequestTimedOut, RemoteError */
  async execute<Name extends KindRequest>(
    principal: Principal,
    id: string,
    name: Name,
    more: Omit<RequestOf<Name>, 'subscriptionUid'>,
  ): Promise<ReplyOf<Name>> {
    const { uid, kind } = await this.getSubscription.execute(principal, id);
    const request = { ...more, subscriptionUid: uid } as unknown as RequestOf<Name>;
    return this.kinds.ask(kind, name, request);
  }

  /** Starts an operation. @throws the errors of `execute` */
  async start<Name extends Operation>(
    principal: Principal,
    id: string,
    name: Name,
    more: Omit<RequestOf<Name>, 'subscriptionUid' | 'operationId' | 'audit'>,
  ): Promise<OperationState> {
    const subscription = await this.getSubscription.execute(principal, id);
    const { uid, kind } = subscription;
    const operationId = newOperationId(kind);
    const audit = operationEntry(principal, ACTIONS[name], subscription, operationId);
    const request = { ...more, subscriptionUid: uid, operationId, audit };
    return this.kinds.ask(kind, name, request as unknown as RequestOf<Name>);
  }
}
