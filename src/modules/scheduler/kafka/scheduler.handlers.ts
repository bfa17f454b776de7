import { Controller } from '@nestjs/common';
import { Ctx, Payload } from '@nestjs/microservices';

import type { ReplyOf, RequestOf } from '#kafka/contracts/contract.js';
import { listSchedulePublishers } from '#kafka/contracts/publishers.contracts.js';
import {
  cancelScheduledEvent,
  listReminders,
  locateScheduledEvents,
  putSchedule,
  scheduleEvents,
  findScheduled,
  type Scheduled,
} from '#kafka/contracts/scheduler.contracts.js';
import { CommandBarrier } from '#kafka/transport/server/command-barrier.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { MessageContext } from '#kafka/transport/server/message-context.js';
import { JsonReply } from '#kafka/transport/server/special-replies.js';
import { TransportCore } from '#kafka/transport/transport-core.js';
import { DeadlinePassed, ReplyAddressInvalid } from '#kafka/transport/transport.errors.js';
import { headerNames } from '#kafka/transport/wire/headers.js';
import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { holderOf } from '#kits/auth/holder.js';
import { OpenTo, viewOf } from '#kits/auth/narrow-scopes/open-to.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { parseJsonBody } from '#lib/http/body-parsers.js';
import { EntityIdPipe } from '#lib/http/entity-id.js';
import { validationPipe } from '#lib/http/validation-pipe.js';
import { Quotas } from '#lib/quota/quotas.js';
import { parseJsonBatchBytes } from '#model/events/codec/json-format.js';
import { withTrace } from '#model/events/trace-context.js';
import { ScheduledEventNotFound } from '../domain/scheduler.errors.js';
import { definitionOf, ScheduleBody, scheduleText } from '../http/schedule.dto.js';
import { scheduledEventView } from '../http/scheduled-event.dto.js';
import { ScheduleStore } from '../persistence/schedule.store.js';
import { ChangeScheduledEvent } from '../use-cases/change-scheduled-event.js';
import { FindScheduledEvents } from '../use-cases/find-scheduled-events.js';
import { PutSchedule } from '../use-cases/put-schedule.js';
import { ScheduleEvents } from '../use-cases/schedule-events.js';
import { isAccepted } from '../use-cases/store-scheduled-events.js';

/**
 * The scheduler's commands over Kafka. docs/design/publishing.md#scheduling-over-kafka explains
 * their order and their repeats.
 */
@Controller()
export class SchedulerHandlers {
  private readonly earlierScheduling: CommandBarrier;

  constructor(
    private readonly scheduling: ScheduleEvents,
    private readonly change: ChangeScheduledEvent,
    private readonly putting: PutSchedule,
    private readonly quotas: Quotas,
    private readonly finding: FindScheduledEvents,
    private readonly schedules: ScheduleStore,
    core: TransportCore,
  ) {
    this.earlierScheduling = new CommandBarrier(core, scheduleEvents);
  }

  @HandlesRequest(locateScheduledEvents)
  locate(@Payload() request: RequestOf<typeof locateScheduledEvents>): Promise<object> {
    return this.finding.locate(request);
  }

  @HandlesRequest(listReminders)
  reminders(@Payload() request: RequestOf<typeof listReminders>): Promise<object> {
    return this.finding.ofChain(request);
  }

  @HandlesRequest(findScheduled)
  find(
    @Payload() { withoutTenant, ...topic }: RequestOf<typeof findScheduled>,
  ): Promise<Scheduled> {
    return this.schedules.ofTopic(topic, withoutTenant);
  }

  @HandlesRequest(listSchedulePublishers)
  async publishers(): Promise<ReplyOf<typeof listSchedulePublishers>> {
    return { publishers: await this.schedules.publishers() };
  }

  @RequireScope('publish')
  @HandlesRequest(scheduleEvents)
  async schedule(
    @Payload() { topic, publishAt, delaySeconds, replace }: RequestOf<typeof scheduleEvents>,
    @Payload('events') batch: Buffer,
    @CurrentPrincipal() principal: Principal,
    @Ctx() { headers, recordId, deadline }: MessageContext,
  ): Promise<ReplyOf<typeof scheduleEvents>> {
    // Commands run side by side, so only a sender that waits knows which replacement is the last.
    if (replace && headers[headerNames.replyTopic] === undefined)
      throw new ReplyAddressInvalid(`\`replace\` needs the header ${headerNames.replyTopic}.`);
    const accepted = await this.scheduling.execute({
      topic,
      events: parseJsonBatchBytes(batch).map((event) => withTrace(event, headers)),
      batch: true,
      principal,
      time: { publishAt, delaySeconds, replace },
      // A record never changes, so it needs no fingerprint.
      idempotency: { key: recordId!, fingerprint: '' },
      deadline,
    });
    return { events: accepted.filter(isAccepted).map(scheduledEventView) };
  }

  @RequireScope('publish', 'manage')
  @OpenTo('operate', viewOf('nothing'))
  @HandlesRequest(cancelScheduledEvent)
  async cancel(
    @Payload() { ifMatch, tenant, ...name }: RequestOf<typeof cancelScheduledEvent>,
    @CurrentPrincipal() principal: Principal,
    @Ctx() { deadline }: MessageContext,
  ): Promise<ReplyOf<typeof cancelScheduledEvent>> {
    const change = { principal, name: { ...name, tenant: tenant ?? null }, ifMatch };
    try {
      await this.change.cancel(change);
    } catch (error) {
      if (!(error instanceof ScheduledEventNotFound)) throw error;
      await this.quotas.during('cancel_waits', holderOf(principal), () =>
        this.earlierScheduling.pass(),
      );
      // A sender that has given up may have scheduled the id again.
      if (Date.now() >= deadline!) throw new DeadlinePassed('The event was not found in time.');
      await this.change.cancel(change);
    }
    return {};
  }

  @RequireScope('manage')
  @HandlesRequest(putSchedule)
  async put(
    @Payload() { tenant, ifMatch, dryRun }: RequestOf<typeof putSchedule>,
    @Payload('id', new EntityIdPipe()) id: string,
    @Payload('schedule') text: Buffer,
    @CurrentPrincipal() principal: Principal,
  ): Promise<JsonReply> {
    const asBody = { type: 'body', metatype: ScheduleBody } as const;
    const input = definitionOf(await validationPipe().transform(parseJsonBody(text), asBody), text);
    const put = await this.putting.execute(principal, { id, tenant }, input, { ifMatch, dryRun });
    return new JsonReply(Buffer.from(scheduleText(put.schedule)));
  }
}
