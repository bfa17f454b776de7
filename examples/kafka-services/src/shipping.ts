import { Controller, Inject, Module } from '@nestjs/common';
import { ClientKafka, Ctx, EventPattern, KafkaContext, Payload } from '@nestjs/microservices';
import { lastValueFrom } from 'rxjs';

import { producerOf } from './kafka.js';

@Controller()
class ShippingController {
  constructor(@Inject('KAFKA') private readonly kafka: ClientKafka) {}

  /** Payments have no key, so the parcels' numbers rely on the order of their partition. */
  @EventPattern<string>('payments.made')
  async ship(@Payload() { id }: { id: string }, @Ctx() context: KafkaContext): Promise<void> {
    const status = `in parcel ${context.getMessage().offset}`;
    await lastValueFrom(this.kafka.emit('parcels.sent', { id, status }));
  }
}

/** Sends a parcel for each payment. */
@Module({ imports: [producerOf('shipping')], controllers: [ShippingController] })
export class ShippingModule {}
