import { Controller } from '@nestjs/common';
import { Ctx, Payload } from '@nestjs/microservices';

import type { ReplyOf, RequestOf } from '#kafka/contracts/contract.js';
import { noteRateUses, storeEvents, takeRate } from '#kafka/contracts/ingest.contracts.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { MessageContext } from '#kafka/transport/server/message-context.js';
import { toErrorOnWire } from '#kafka/transport/wire/wire-error.js';
import { payloadsIn } from '#kits/publishing/attached-events.js';
import { LimitTenantRates } from '../use-cases/limit-tenant-rates.js';
import { StoreEntries } from '../use-cases/store-entries.js';

/** The requests with which other modules publish, and processes share the tenants' rates. */
@Controller()
export class StoreHandlers {
  constructor(
    private readonly entries: StoreEntries,
    private readonly rates: LimitTenantRates,
  ) {}

  @HandlesRequest(storeEvents)
  async store(
    @Payload() request: RequestOf<typeof storeEvents>,
    @Ctx() { attachment, deadline }: MessageContext,
  ): Promise<ReplyOf<typeof storeEvents>> {
    const events = request.entries.map(({ event }) => event);
    const payloads = payloadsIn(attachment, events);
    const outcomes = await this.entries.execute(request, payloads, deadline);
    return {
      outcomes: outcomes.map((each) =>
        each instanceof Error ? { error: toErrorOnWire(each) } : each,
      ),
    };
  }

  @HandlesRequest(takeRate)
  async take(
    @Payload() { demands, whole }: RequestOf<typeof takeRate>,
  ): Promise<ReplyOf<typeof takeRate>> {
    if (whole) {
      const counts = new Map(demands.map(({ tenant, events }) => [tenant, events]));
      const total = demands.reduce((sum, { events }) => sum + events, 0);
      this.rates.admitCounts(counts, total, null);
      return { grants: demands.map(({ events }) => ({ admitted: events })) };
    }
    const grants = demands.map(({ tenant, events }) => {
      const { admitted, refusal } = this.rates.admitFirst(tenant, events);
      return { admitted, error: refusal && toErrorOnWire(refusal) };
    });
    return { grants };
  }

  @HandlesRequest(noteRateUses)
  async note(
    @Payload() note: RequestOf<typeof noteRateUses>,
  ): Promise<ReplyOf<typeof noteRateUses>> {
    this.rates.chargeUsesOf(note);
    return {};
  }
}
