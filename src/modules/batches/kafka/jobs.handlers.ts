import { Controller } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';

import {
  reencryptJobs,
  type Reencryption,
  type ReencryptionRequest,
} from '#kafka/contracts/encryption.contracts.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { ReencryptJobs } from '../use-cases/jobs/reencrypt-jobs.js';

/** Requests about batch jobs. */
@Controller()
export class JobsHandlers {
  constructor(private readonly reencryptUseCase: ReencryptJobs) {}

  @HandlesRequest(reencryptJobs)
  reencrypt(@Payload() request: ReencryptionRequest): Promise<Reencryption> {
    return this.reencryptUseCase.execute(request);
  }
}
