import { Controller } from '@nestjs/common';

import type { ReplyOf } from '#kafka/contracts/contract.js';
import { listSourcePublishers } from '#kafka/contracts/publishers.contracts.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { SourceStore } from '../persistence/source.store.js';

/** This module's part of the map. */
@Controller()
export class PublishersHandlers {
  constructor(private readonly store: SourceStore) {}

  @HandlesRequest(listSourcePublishers)
  async list(): Promise<ReplyOf<typeof listSourcePublishers>> {
    return { publishers: await this.store.publishers() };
  }
}
