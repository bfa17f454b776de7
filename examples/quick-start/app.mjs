import { Millrace } from '@millrace/client';

const millrace = new Millrace(); // finds the local address and key
await millrace.publish('orders', { type: 'order.placed', key: '42', data: { total: 12.5 } });

// If the handler throws or its process dies, the order comes back.
const invoice = ({ key, event }) => console.log(`invoice for order ${key}: ${event.data.total}`);
await millrace.queue('invoices', { topic: 'orders' }).work(invoice);
