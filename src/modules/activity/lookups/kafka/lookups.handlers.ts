import { Controller } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';

import { excludeBlocks, summarizeAttempts } from '#kafka/contracts/activity.contracts.js';
import type { ReplyOf, RequestOf } from '#kafka/contracts/contract.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { SummarizeAttempts } from '../../attempts/use-cases/summarize-attempts.js';
import { ExcludeBlocks } from '../use-cases/exclude-blocks.js';

/** Lets other modules use the block filters and the attempt log. */
@Controller()
export class LookupsHandlers {
  constructor(
    private readonly blocks: ExcludeBlocks,
    private readonly attempts: SummarizeAttempts,
  ) {}

  @HandlesRequest(summarizeAttempts)
  async summarize(
    @Payload() request: RequestOf<typeof summarizeAttempts>,
  ): Promise<ReplyOf<typeof summarizeAttempts>> {
    return { runs: await this.attempts.execute(request) };
  }

  @HandlesRequest(excludeBlocks)
  async exclude(
    @Payload() request: RequestOf<typeof excludeBlocks>,
  ): Promise<ReplyOf<typeof excludeBlocks>> {
    return { ranges: await this.blocks.execute(request) };
  }
}
