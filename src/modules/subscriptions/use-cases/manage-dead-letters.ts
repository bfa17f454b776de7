import { Injectable } from '@nestjs/common';

import { compileFilter } from '#common/events/filter/compile-filter.js';
import type { LetterChoice, RedriveRequest } from '#kafka/contracts/delivery-requests.js';
import type {
  DeadLetterWithEvent,
  OperationState,
  RedriveCount,
} from '#kafka/contracts/delivery-shapes.js';
import type { FilterExpression } from '#kafka/contracts/subscriptions.contracts.js';
import { withVisibleDebugInfo } from '#shared/auth/permissions.js';
import type { Principal } from '#shared/auth/principal.js';
import { newOperationId } from '#shared/subscriptions/domain/operation.js';
import { auditEntry, operationEntry, subjectOf } from '#shared/telemetry/audit/audit-entry.js';
import {
  ChoiceInvalid,
  ConfirmationOutdated,
  RedriveChoiceInvalid,
} from '../domain/subscription.errors.js';
import type { Subscription } from '../domain/subscription.js';
import { Confirmations, requireAlone, type Confirmable } from '../kinds/confirmations.js';
import { DeliveryKinds } from '../kinds/delivery-kinds.js';
import { AskDelivery } from './ask-delivery.js';
import { ReadSubscriptions } from './read-subscriptions.js';

/** Selects dead letters by id, by failure group, by a filter over their events, or all. */
export interface RedriveChoice {
  readonly ids?: readonly string[] | null;
  readonly group?: string;
  readonly filter?: FilterExpression | null;
  /** Whether only to count them. */
  readonly dryRun?: boolean | null;
  /** Selects those that a dry run has counted. */
  readonly confirmation?: string;
}

type DeletionChoice = LetterChoice &
  Pick<RedriveChoice, 'dryRun' | 'confirmation'> & { readonly all?: boolean };

/** Reads, deletes and redrives dead letters. The module of the subscription's kind stores them. */
@Injectable()
export class ManageDeadLetters {
  constructor(
    private readonly askDelivery: AskDelivery,
    private readonly subscriptions: ReadSubscriptions,
    private readonly kinds: DeliveryKinds,
    private readonly confirmations: Confirmations,
  ) {}

  /** Returns a dead letter with its event. @throws the errors of AskDelivery */
  async get(principal: Principal, id: string, deadLetterId: string): Promise<DeadLetterWithEvent> {
    const request = { id: deadLetterId };
    const found = await this.askDelivery.execute(principal, id, 'deadLetter', request);
    // As for a topic's events, only the operator sees the headers that applications add.
    const headers = principal.tenant === null ? found.headers : [];
    const shown = { ...withVisibleDebugInfo(principal, found), headers };
    if (principal.tenant === null) return shown;
    const { topic, deletedTopics } = await this.subscriptions.get(principal, id);
    if (!deletedTopics?.includes(found.deadLetter.topic ?? topic)) return shown;
    // Nobody knows any more which fields the deleted topic has hidden.
    return { ...shown, event: { ...found.event, data: undefined, data_base64: undefined } };
  }

  /**
   * Asks the module of a subscription's kind to delete a dead letter, and to record who did it.
   * @throws SubscriptionNotFound, UnsupportedByKind, RequestTimedOut, RemoteError
   */
  async delete(principal: Principal, id: string, deadLetterId: string): Promise<void> {
    const subscription = await this.subscriptions.get(principal, id);
    const subject = subjectOf('subscription', subscription);
    await this.kinds.ask(subscription.kind, 'deleteDeadLetter', {
      subscriptionUid: subscription.uid,
      id: deadLetterId,
      audit: auditEntry(principal, 'dead-letter.deleted', subject, { deadLetterId }),
    });
  }

  /**
   * Starts a deletion of many dead letters, at once or after a dry run.
   * @throws ChoiceInvalid, ConfirmationNotAlone, ConfirmationOutdated, and the errors of AskDelivery
   */
  async deleteMany(
    principal: Principal,
    id: string,
    { confirmation, ...choice }: DeletionChoice,
  ): Promise<OperationState | (RedriveCount & Confirmable)> {
    const subscription = await this.subscriptions.get(principal, id);
    const { uid, kind } = subscription;
    if (confirmation !== undefined) requireAlone(choice);
    const plan =
      confirmation === undefined
        ? await this.planDeletion(subscription, choice)
        : this.confirmations.open('deletion', uid, confirmation);
    const { total } = plan.letters;
    if (choice.dryRun) return { total, ...this.confirmations.issue('deletion', uid, plan) };
    const subject = subjectOf('subscription', subscription);
    const details = { operationId: plan.operationId, count: total };
    const audit = auditEntry(principal, 'dead-letters.deleted', subject, details);
    return this.kinds.ask(kind, 'deleteDeadLetters', { subscriptionUid: uid, ...plan, audit });
  }

  /**
   * Starts a redrive, at once or after a dry run.
   * @throws RedriveChoiceInvalid, FilterInvalid, ConfirmationNotAlone, ConfirmationOutdated, and
   *   the errors of AskDelivery
   */
  async redrive(
    principal: Principal,
    id: string,
    { confirmation, ...choice }: RedriveChoice,
  ): Promise<OperationState | (RedriveCount & Confirmable)> {
    if (confirmation !== undefined) {
      requireAlone(choice);
      return this.confirm(principal, id, confirmation);
    }
    const { ids = null, filter = null, group, dryRun } = choice;
    if ([ids, filter, group].filter(Boolean).length > 1) throw new RedriveChoiceInvalid();
    compileFilter(filter);
    return dryRun === true
      ? this.count(await this.subscriptions.get(principal, id), { ids, filter, group })
      : this.askDelivery.start(principal, id, 'redrive', { ids, filter, group });
  }

  private async planDeletion({ uid, kind }: Subscription, { ids, group, all }: DeletionChoice) {
    // A script that has lost its group must not delete all dead letters.
    if ([ids, group, all].filter(Boolean).length !== 1)
      throw new ChoiceInvalid('`ids`, `group` or `"all": true`');
    const request = { subscriptionUid: uid, ids, group };
    const letters = await this.kinds.ask(kind, 'countDeletion', request);
    return { operationId: newOperationId(kind), letters };
  }

  private async count(
    { uid, kind }: Subscription,
    letters: Pick<RedriveRequest, 'ids' | 'filter' | 'group'>,
  ) {
    const plan = { operationId: newOperationId(kind) };
    const request = { subscriptionUid: uid, ...plan, ...letters };
    const { total } = await this.kinds.ask(kind, 'countRedrive', request);
    return { total, ...this.confirmations.issue('redrive', uid, plan) };
  }

  private async confirm(principal: Principal, id: string, confirmation: string) {
    const subscription = await this.subscriptions.get(principal, id);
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
