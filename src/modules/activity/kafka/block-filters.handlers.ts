import { Controller } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';

import { excludeBlocks } from '#kafka/contracts/activity.contracts.js';
import type { ReplyOf, RequestOf } from '#kafka/contracts/contract.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { ExcludeBlocks } from '../use-cases/blocks/exclude-blocks.js';

/** Lets other modules use the block filters. */
@Controller()
export class BlockFiltersHandlers {
  constructor(private readonly useCase: ExcludeBlocks) {}

  @HandlesRequest(excludeBlocks)
  async exclude(
    @Payload() request: RequestOf<typeof excludeBlocks>,
  ): Promise<ReplyOf<typeof excludeBlocks>> {
    return { ranges: await this.useCase.execute(request) };
  }
}
