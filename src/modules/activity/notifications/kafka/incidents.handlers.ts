import { Controller } from '@nestjs/common';
import { Ctx, Payload } from '@nestjs/microservices';

import { keyExpiring } from '#kafka/contracts/access.contracts.js';
import {
  queueDeadLettersAdded,
  webhookDeadLettersAdded,
} from '#kafka/contracts/backlog.contracts.js';
import {
  batchHealthReported,
  queueHealthReported,
  streamHealthReported,
  webhookHealthReported,
} from '#kafka/contracts/health.contracts.js';
import { incidentReported } from '#kafka/contracts/incidents.contracts.js';
import {
  subscriptionBroken,
  subscriptionDisabled,
} from '#kafka/contracts/subscriptions.contracts.js';
import { HandlesEvent } from '#kafka/transport/server/handles.decorators.js';
import { MessageContext } from '#kafka/transport/server/message-context.js';
import type { ExpiringKey } from '#model/access/key-state.js';
import type { DeadLettersAdded } from '#model/deliveries/backlog.js';
import type { ReportedIncident } from '#model/publishing/incident.js';
import type { HealthReport } from '#model/subscriptions/health.js';
import type { SubscriptionLifecycle } from '#model/subscriptions/subscription-state.js';
import {
  deadLetterIncident,
  disabledIncident,
  healthIncidents,
  type Incident,
} from '../domain/notification.js';
import { IncidentStore } from '../persistence/incident.store.js';
import { SendNotifications } from '../use-cases/send-notifications.js';

/** The domain events that raise notifications. */
@Controller()
export class IncidentsHandlers {
  constructor(
    private readonly incidents: IncidentStore,
    private readonly send: SendNotifications,
  ) {}

  @HandlesEvent(
    [streamHealthReported, queueHealthReported, webhookHealthReported, batchHealthReported],
    'activity',
  )
  onHealth(@Payload() report: HealthReport, @Ctx() context: MessageContext): Promise<void> {
    return this.raise(context, ...healthIncidents(report));
  }

  @HandlesEvent([webhookDeadLettersAdded, queueDeadLettersAdded], 'activity')
  onDeadLetters(@Payload() added: DeadLettersAdded, @Ctx() context: MessageContext): Promise<void> {
    return this.raise(context, deadLetterIncident(added));
  }

  /** Unlike the event of `webhooks`, `subscriptionDisabled` comes once, however many attempts failed. */
  @HandlesEvent([subscriptionDisabled, subscriptionBroken], 'activity')
  onStopped(
    @Payload() change: SubscriptionLifecycle,
    @Ctx() context: MessageContext,
  ): Promise<void> {
    return this.raise(context, disabledIncident(change));
  }

  @HandlesEvent(keyExpiring, 'activity')
  onKeyExpiring(@Payload() key: ExpiringKey, @Ctx() context: MessageContext): Promise<void> {
    return this.raise(context, { ...key, type: 'key-expiring' });
  }

  @HandlesEvent(incidentReported, 'activity')
  onReported(@Payload() incident: ReportedIncident, @Ctx() context: MessageContext): Promise<void> {
    return this.raise(context, incident);
  }

  private async raise({ manager }: MessageContext, ...incidents: Incident[]): Promise<void> {
    for (const incident of incidents) await this.incidents.add(manager, incident);
    if (incidents.length > 0) this.send.soon();
  }
}
