import { Injectable } from '@nestjs/common';
import type { DeadLetterDeletion } from '#kafka/contracts/delivery-requests.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { recording } from '#shared/telemetry/audit/record-action.js';
import { DeliveryDeadLetterNotFound } from '../delivery.errors.js';
import { DeadLetterStore } from '../persistence/dead-letter.store.js';

/** Deletes a dead letter for good. */
@Injectable()
export class DeleteDeadLetter {
  constructor(
    private readonly deadLetters: DeadLetterStore,
    private readonly unitOfWork: UnitOfWork,
  ) {}

  /** @throws DeliveryDeadLetterNotFound, DatabaseUnavailable */
  async execute({ subscriptionUid, id, audit }: DeadLetterDeletion): Promise<void> {
    const onRemoved = audit && recording(this.unitOfWork, audit);
    if (!(await this.deadLetters.remove(subscriptionUid, id, onRemoved)))
      throw new DeliveryDeadLetterNotFound(id);
  }
}
