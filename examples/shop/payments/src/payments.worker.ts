import { RejectMessage, type QueueMessage } from '@millrace/client';
import { MillraceInbox, MillraceOutbox, QueueWorker } from '@millrace/nest';
import { Injectable, Logger } from '@nestjs/common';
import { DataSource, type EntityManager } from 'typeorm';

import { Payment } from './entities.js';

/** The data of `order.placed` and `order.paid`. */
export interface Order {
  readonly id: string;
  readonly customer: string;
  readonly cents: number;
}

/** Books each order exactly once, and publishes `order.paid`. */
@Injectable()
export class PaymentsWorker {
  private readonly logger = new Logger('Payments');

  constructor(
    private readonly dataSource: DataSource,
    private readonly inbox: MillraceInbox,
    private readonly outbox: MillraceOutbox,
  ) {}

  @QueueWorker('payments', { concurrency: 5, leaseSeconds: 10 })
  async pay(message: QueueMessage<Order>): Promise<void> {
    const order = message.event.data;
    if (!(order?.cents > 0)) throw new RejectMessage('The order has no amount.');
    const book = async (manager: EntityManager) => {
      await manager.insert(Payment, { orderId: order.id, cents: String(order.cents) });
      await this.outbox.add(manager, 'orders', {
        type: 'order.paid',
        id: `paid-${order.id}`,
        key: order.id,
        tenant: order.customer,
        data: order,
      });
    };
    const isNew = await this.dataSource.transaction((manager) =>
      this.inbox.once(manager, 'payments', message, book),
    );
    this.logger.log(`${isNew ? 'paid' : 'skipped'} ${order.id}`);
  }
}
