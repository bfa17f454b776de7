import { RejectMessage, type QueueMessage } from '@millrace/client';
import { MillraceOutbox, QueueWorker } from '@millrace/nest';
import { Injectable, Logger } from '@nestjs/common';
import { DataSource, type EntityManager } from 'typeorm';

import { HandledMessage, Payment } from './entities.js';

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
    private readonly outbox: MillraceOutbox,
  ) {}

  @QueueWorker('payments', { concurrency: 5, leaseSeconds: 10 })
  async pay({ messageId, event: { data: order } }: QueueMessage<Order>): Promise<void> {
    if (!(order?.cents > 0)) throw new RejectMessage('The order has no amount.');
    const isNew = await this.dataSource.transaction(async (manager) => {
      if (!(await this.markAsHandled(manager, messageId))) return false;
      await manager.insert(Payment, { orderId: order.id, cents: String(order.cents) });
      await this.outbox.add(manager, 'orders', {
        type: 'order.paid',
        id: `paid-${order.id}`,
        key: order.id,
        tenant: order.customer,
        data: order,
      });
      return true;
    });
    this.logger.log(`${isNew ? 'paid' : 'skipped'} ${order.id}`);
  }

  /** Returns false if the message was handled before. */
  private async markAsHandled(manager: EntityManager, messageId: string): Promise<boolean> {
    const insert = manager.createQueryBuilder().insert().into(HandledMessage).values({ messageId });
    const { raw } = await insert.orIgnore().returning('*').execute();
    return raw.length === 1;
  }
}
