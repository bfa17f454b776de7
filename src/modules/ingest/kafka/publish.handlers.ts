import { Controller } from '@nestjs/common';
import { Ctx, Payload } from '@nestjs/microservices';

import { publishEvents } from '#kafka/contracts/ingest.contracts.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { MessageContext } from '#kafka/transport/server/message-context.js';
import { JsonReply } from '#kafka/transport/server/special-replies.js';
import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { parseJsonBatchBytes } from '#model/events/codec/json-format.js';
import { withTrace } from '#model/events/trace-context.js';
import { writeResponse } from '../domain/write-response.js';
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
    @Ctx() { headers, deadline }: MessageContext,
  ): Promise<JsonReply> {
    const events = parseJsonBatchBytes(batch).map((event) => withTrace(event, headers));
    const stored = await this.publish.execute({ topic, events, batch: true, principal, deadline });
    return new JsonReply(writeResponse(stored, true));
  }
}
