import { MillraceServer } from '@millrace/nest/kafka';
import type { INestMicroservice, LogLevel } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Transport } from '@nestjs/microservices';

import { kafkaOptions } from './kafka.js';
import { OrdersModule } from './orders.js';
import { PaymentsModule } from './payments.js';
import { ShippingModule } from './shipping.js';

const modules = { orders: OrdersModule, payments: PaymentsModule, shipping: ShippingModule };

/** The names of the services. */
export const services = Object.keys(modules) as (keyof typeof modules)[];

/** Starts a service. This is the only file that knows of Millrace. */
export async function start(
  service: keyof typeof modules,
  transport: 'kafka' | 'millrace',
  logger?: LogLevel[],
): Promise<INestMicroservice> {
  const options = kafkaOptions(service);
  const app = await NestFactory.createMicroservice(modules[service], {
    ...(transport === 'kafka'
      ? { transport: Transport.KAFKA, options }
      : { strategy: new MillraceServer(options) }),
    ...(logger && { logger }),
  });
  await app.listen();
  return app;
}
