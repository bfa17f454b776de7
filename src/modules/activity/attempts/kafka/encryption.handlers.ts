import { Controller } from '@nestjs/common';

import { awaitMessages, type Reencryption } from '#kafka/contracts/encryption.contracts.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { AwaitMessages } from '../use-cases/await-messages.js';

/** The part of this module in a rotation of the encryption key. */
@Controller()
export class EncryptionHandlers {
  constructor(private readonly awaitUseCase: AwaitMessages) {}

  @HandlesRequest(awaitMessages)
  awaitMessages(): Promise<Reencryption> {
    return this.awaitUseCase.execute();
  }
}
