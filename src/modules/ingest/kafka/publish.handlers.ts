import { Controller } from '@nestjs/common';
import { Ctx, Payload } from '@nestjs/microservices';

import { parseJsonBatchBytes } from '#common/events/codec/json-format.js';
import { withTrace } from '#common/events/trace-context.js';
import { publishEvents, type PublishedEvent } from '#kafka/contracts/ingest.contracts.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { MessageContext } from '#kafka/transport/server/message-context.js';
import { CurrentPrincipal } from '#shared/auth/current-principal.decorator.js';
import type { Principal } from '#shared/auth/principal.js';
import { RequireScope } from '#shared/auth/require-scope.decorator.js';
import { PublishEvents } from '../use-cases/publish-events.js';

/** The publish command over Kafka. It always contains a batch. */
@Controller()
export class PublishHandlers {
  constructor(private readonly publish: PublishEvents) {}

  @RequireScope('publish')
  @HandlesRequest(publishEvents)
  async handle(
    @Payload('topic') topic: string,
    @Payload('events') batch: Buffer,
    @CurrentPrincipal() principal: Principal,
    @Ctx() { headers }: MessageContext,
  ): Promise<{ readonly events: readonly PublishedEvent[] }> {
    const events = parseJsonBatchBytes(batch).map((event) => withTrace(event, headers));
    return { events: await this.publish.execute({ topic, events, batch: true, principal }) };
  }
}
