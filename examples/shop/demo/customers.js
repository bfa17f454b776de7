import { setTimeout as sleep } from 'node:timers/promises';

const NAMES = ['ada', 'ben', 'chloe', 'dev', 'elif'];

/** Places orders and remembers them. */
export class Customers {
  orders = [];

  constructor(shop) {
    this.shop = shop;
  }

  /** Places new orders with a service, one after the other. */
  async buy(count, service = 'orders') {
    for (let left = count; left > 0; left -= 1) {
      const number = this.orders.length + 1;
      const customer = NAMES[number % NAMES.length];
      const order = { id: String(number), customer, cents: 500 + ((number * 1370) % 9000) };
      this.orders.push(order);
      await this.send(order, service);
      await sleep(25);
    }
  }

  /** Sends one order. Rejects unless the service accepts it. */
  async send(order, service) {
    const response = await fetch(`${this.shop.url(service)}/orders/${order.id}`, {
      method: 'PUT',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(order),
      // A signal of its own, because fetch leaves its listener on it.
      signal: AbortSignal.any([this.shop.run.signal]),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${service} rejected order ${order.id}: ${text}`);
  }
}
