import { Controller } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';

import { commitCursor } from '#kafka/contracts/streams.contracts.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { CommitCursor } from '../use-cases/commit-cursor.js';

/** The commands of readers that use Kafka instead of REST. */
@Controller()
export class StreamsHandlers {
  constructor(private readonly commitUseCase: CommitCursor) {}

  @HandlesRequest(commitCursor)
  @RequireScope('consume')
  async commit(
    @CurrentPrincipal() principal: Principal,
    @Payload() command: { readonly subscription: string; readonly cursor: string },
  ): Promise<{ readonly committed: true }> {
    await this.commitUseCase.execute(principal, command.subscription, command.cursor);
    return { committed: true };
  }
}
