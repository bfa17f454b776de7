import { Controller } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';

import {
  reencryptSources,
  type Reencryption,
  type ReencryptionRequest,
} from '#kafka/contracts/encryption.contracts.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { ReencryptSources } from '../use-cases/reencrypt-sources.js';

/** This module's part in a rotation of the encryption key. */
@Controller()
export class EncryptionHandlers {
  constructor(private readonly useCase: ReencryptSources) {}

  @HandlesRequest(reencryptSources)
  reencrypt(@Payload() request: ReencryptionRequest): Promise<Reencryption> {
    return this.useCase.execute(request);
  }
}
