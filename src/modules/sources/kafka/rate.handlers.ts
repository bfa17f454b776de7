import { Controller } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';

import type { ReplyOf, RequestOf } from '#kafka/contracts/contract.js';
import { noteSourceUses } from '#kafka/contracts/sources.contracts.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { OpenSources } from '../receiving/open-sources.js';

/** Receives the notes with which processes share the sources' rates. */
@Controller()
export class RateHandlers {
  constructor(private readonly sources: OpenSources) {}

  @HandlesRequest(noteSourceUses)
  async note(
    @Payload() note: RequestOf<typeof noteSourceUses>,
  ): Promise<ReplyOf<typeof noteSourceUses>> {
    this.sources.chargeUsesOf(note);
    return {};
  }
}
