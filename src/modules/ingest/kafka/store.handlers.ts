import { Controller } from '@nestjs/common';
import { Ctx, Payload } from '@nestjs/microservices';

import { mapBatch } from '#common/events/event.errors.js';
import type { ReplyOf, RequestOf } from '#kafka/contracts/contract.js';
import { checkEvents, storeEvents, type AttachedEvent } from '#kafka/contracts/ingest.contracts.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { MessageContext } from '#kafka/transport/server/message-context.js';
import { toErrorOnWire } from '#kafka/transport/wire/wire-error.js';
import { eventOf, payloadsIn } from '#shared/publishing/attached-events.js';
import { CheckEvents } from '../use-cases/check-events.js';
import { StoreEntries } from '../use-cases/store-entries.js';

/** The requests with which other modules publish. */
@Controller()
export class StoreHandlers {
  constructor(
    private readonly entries: StoreEntries,
    private readonly checks: CheckEvents,
  ) {}

  @HandlesRequest(storeEvents)
  async store(
    @Payload() { topic, entries }: RequestOf<typeof storeEvents>,
    @Ctx() { attachment, deadline }: MessageContext,
  ): Promise<ReplyOf<typeof storeEvents>> {
    const events = entries.map(({ event }) => event);
    const payloads = payloadsIn(attachment, events);
    const outcomes = await this.entries.execute(topic, entries, payloads, deadline);
    return {
      outcomes: outcomes.map((each) =>
        each instanceof Error ? { error: toErrorOnWire(each) } : each,
      ),
    };
  }

  @HandlesRequest(checkEvents)
  async check(
    @Payload() request: RequestOf<typeof checkEvents>,
    @Ctx() { attachment }: MessageContext,
  ): Promise<ReplyOf<typeof checkEvents>> {
    const { topic, principal, batch } = request;
    const payloads = payloadsIn(attachment, request.events);
    const read = (event: AttachedEvent, index: number) => eventOf(event, payloads[index]);
    const events = batch ? mapBatch(request.events, read) : request.events.map(read);
    const { uid } = await this.checks.execute({ topic, events, batch }, principal.tenant);
    return { topicUid: uid };
  }
}
