import { Controller, Inject, Module, ValidationPipe } from '@nestjs/common';
import { ClientKafka, EventPattern, Payload } from '@nestjs/microservices';
import { IsNumber, IsUUID } from 'class-validator';
import type { Observable } from 'rxjs';

import { producerOf } from './kafka.js';

const LIMIT = 1_000;

class Order {
  @IsUUID() id!: string;
  @IsNumber() total!: number;
}

@Controller()
class PaymentsController {
  constructor(@Inject('KAFKA') private readonly kafka: ClientKafka) {}

  @EventPattern<string>('orders.placed')
  charge(@Payload(new ValidationPipe()) { id, total }: Order): Observable<unknown> {
    if (total > LIMIT) return this.kafka.emit('payments.declined', { id, status: 'declined' });
    return this.kafka.emit('payments.made', { id, total });
  }
}

/** Charges each order. An order without a total is a bad record. */
@Module({ imports: [producerOf('payments')], controllers: [PaymentsController] })
export class PaymentsModule {}
