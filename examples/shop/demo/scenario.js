import { setTimeout as sleep } from 'node:timers/promises';
import { withProgress } from '../../demo-support.mjs';
import { faultsOf } from './faults.js';

const PATIENCE_MS = 120_000;

/** Waits until `findFaults` returns none. Rejects with them if they stay. */
async function settle(shop, findFaults) {
  const deadline = performance.now() + PATIENCE_MS;
  let faults = [];
  const summary = () =>
    `${faults[0] ?? 'checking'}${faults.length > 1 ? ` (and ${faults.length - 1} more)` : ''}`;
  async function poll() {
    while ((faults = await findFaults()).length > 0) {
      if (performance.now() > deadline) throw new Error(summary());
      await sleep(300, undefined, { signal: shop.run.signal });
    }
  }
  await withProgress(() => `not yet: ${summary()}`, poll());
}

async function readBooks(shop) {
  const payments = await shop.query('payments', 'SELECT order_id FROM payments');
  const rows = await shop.query('analytics', 'SELECT id FROM orders');
  const report = await (await fetch(`${shop.url('reports')}/report`)).json();
  return {
    paid: payments.map((row) => row.order_id),
    mailed: shop.programs.mail.printed('mailed'),
    copied: rows.map((row) => row.id),
    reported: report.orders,
    reportedCents: report.cents,
  };
}

/** Kills programs while orders arrive, and starts them again after more orders. */
async function crash(shop, customers, names, meanwhile = () => {}) {
  const programs = names.map((name) => shop.programs[name]);
  await customers.buy(10);
  await Promise.all([customers.buy(10), ...programs.map((each) => each.stop('SIGKILL'))]);
  await meanwhile();
  const starts = Promise.all(programs.map((each) => each.start()));
  await withProgress(() => `waiting for ${shop.starting().join(', ')}`, starts);
}

/** Resolves when payments has acknowledged every order once more. */
async function replay(shop) {
  const { subscriptions } = shop.admin;
  const { signal } = shop.run;
  const { id } = await subscriptions.seek('payments', { to: 'earliest' }, { signal });
  await settle(shop, async () => {
    const { status } = await subscriptions.operation(id, { signal });
    if (status !== 'done') return [`The seek is ${status}.`];
    const { isEmpty, dead } = await subscriptions.stats('payments', { signal });
    return isEmpty && dead === 0 ? [] : ['Payments has unfinished messages.'];
  });
}

async function printBooks(shop, orders) {
  const { paid, mailed, copied, reported, reportedCents } = await readBooks(shop);
  const receipts = new Set(mailed).size;
  console.log(`
placed    ${orders.length}
paid      ${paid.length}  (${shop.programs.payments.printed('skipped').length} repeats skipped)
mailed    ${receipts}  (${mailed.length - receipts} sent again after a crash)
copied    ${copied.length}  (in bulk inserts)
reported  ${reported.length}  (${(reportedCents / 100).toFixed(2)} in sales)

Every order was paid once, mailed and reported.`);
}

/** Gives the shop a bad day. Rejects unless every order is paid once, mailed and reported. */
export async function badDay(shop, customers) {
  const check = () => settle(shop, async () => faultsOf(customers.orders, await readBooks(shop)));
  const [library] = shop.programs['kafka/orders'].printed('using');

  console.log(`1. Orders arrive through the outbox, and straight into Kafka with ${library}.`);
  await Promise.all([customers.buy(15), customers.buy(15, 'kafka/orders')]);
  console.log('2. A customer sends the same order three times.');
  await customers.send(customers.orders[0], 'orders');
  await customers.send(customers.orders[0], 'kafka/orders');
  await check();

  console.log('3. kill -9 payments. Orders wait in its queue.');
  await crash(shop, customers, ['payments']);
  console.log('4. kill -9 mail, reports and analytics. Webhooks are retried, and the rest waits.');
  await crash(shop, customers, ['mail', 'reports', 'analytics']);
  console.log('5. kill -9 Millrace. The shop still accepts orders, into its outbox.');
  await crash(shop, customers, ['millrace'], async () => {
    console.log('6. kill -9 orders too, with unsent events in that outbox.');
    await shop.programs.orders.stop('SIGKILL');
    await shop.programs.orders.start();
  });
  console.log('7. Everything is back and catches up.');
  await customers.buy(10, 'kafka/orders');
  // Checked before the replay, which would hide a lost delivery.
  await check();

  console.log('8. Somebody replays all orders to payments.');
  await replay(shop);
  await check();
  await printBooks(shop, customers.orders);
}
