import { randomUUID } from 'node:crypto';
import { Controller, Inject, Module } from '@nestjs/common';
import { ClientKafka, EventPattern, MessagePattern, Payload } from '@nestjs/microservices';
import { lastValueFrom } from 'rxjs';

import { producerOf } from './kafka.js';

@Controller()
class OrdersController {
  private readonly statuses = new Map<string, string>();

  constructor(@Inject('KAFKA') private readonly kafka: ClientKafka) {}

  @MessagePattern('orders.place')
  async place(@Payload() { total }: { total: number }): Promise<{ id: string }> {
    const id = randomUUID();
    this.statuses.set(id, 'placed');
    await lastValueFrom(this.kafka.emit('orders.placed', { key: id, value: { id, total } }));
    return { id };
  }

  @MessagePattern('orders.status')
  status(@Payload() { id }: { id: string }): { status?: string } {
    return { status: this.statuses.get(id) };
  }

  @EventPattern(['parcels.sent', 'payments.declined'])
  ended(@Payload() { id, status }: { id: string; status: string }): void {
    this.statuses.set(id, status);
  }
}

/** Takes orders, and knows what has become of them. */
@Module({ imports: [producerOf('orders')], controllers: [OrdersController] })
export class OrdersModule {}
