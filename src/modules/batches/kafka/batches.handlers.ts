import { Controller } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';

import { flushBatches, listFiles, type FilePage } from '#kafka/contracts/batches.contracts.js';
import type { OperationRequest, PageRequest } from '#kafka/contracts/delivery-requests.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import type { OperationState } from '#model/deliveries/delivery-shapes.js';
import { FileStore } from '../persistence/file.store.js';
import { FlushBatches } from '../use-cases/flush-batches.js';

/** Requests that only the module `batches` handles. */
@Controller()
export class BatchesHandlers {
  constructor(
    private readonly flushUseCase: FlushBatches,
    private readonly fileStore: FileStore,
  ) {}

  @HandlesRequest(listFiles)
  async files(@Payload() request: PageRequest): Promise<FilePage> {
    return this.fileStore.page(request);
  }

  @HandlesRequest(flushBatches)
  async flush(@Payload() request: OperationRequest): Promise<OperationState> {
    return this.flushUseCase.execute(request);
  }
}
