import { Controller } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';

import { findRunningJobs } from '#kafka/contracts/batches.contracts.js';
import {
  reencryptJobs,
  type Reencryption,
  type ReencryptionRequest,
} from '#kafka/contracts/encryption.contracts.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { JobStore } from '../persistence/jobs/job.store.js';
import { ReencryptJobs } from '../use-cases/jobs/reencrypt-jobs.js';

/** Requests about batch jobs. */
@Controller()
export class JobsHandlers {
  constructor(
    private readonly reencryptUseCase: ReencryptJobs,
    private readonly jobs: JobStore,
  ) {}

  @HandlesRequest(findRunningJobs)
  async running(@Payload() { topicUid }: { topicUid: string }): Promise<{ ids: string[] }> {
    return { ids: await this.jobs.runningOn(topicUid) };
  }

  @HandlesRequest(reencryptJobs)
  reencrypt(@Payload() request: ReencryptionRequest): Promise<Reencryption> {
    return this.reencryptUseCase.execute(request);
  }
}
