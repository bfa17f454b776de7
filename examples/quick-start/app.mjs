import { Millrace } from '@millrace/client';

const millrace = new Millrace(); // finds the local address and key
const invoices = millrace.queue('invoices', { topic: 'orders' });

await invoices.add('order.placed', { total: 12.5 }, { key: '42' });

// If the handler throws or crashes, the job is retried.
await invoices.work((job) => console.log(`invoice for order ${job.key}: ${job.data.total}`));
