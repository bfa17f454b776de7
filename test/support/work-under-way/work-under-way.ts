/**
 * Leaves unfinished work in every module, and finishes it after a move, a restore or an upgrade.
 * Years may lie between the two, and all addresses may change.
 */
import { produce } from '../produce.js';
import { untilMatches } from '../until-passes.js';
import { deliveries } from './deliveries.js';
import { publishers } from './publishers.js';
import {
  expectEvents,
  LEASE_SECONDS,
  Site,
  WEEK_SECONDS,
  type Address,
  type Part,
  type Stored,
} from './site.js';

const parts: Readonly<Record<string, Part<unknown>>> = { ...deliveries, ...publishers };

/** All that the check must know, as JSON. */
export interface Work {
  readonly beganAt: string;
  readonly orders: readonly Stored[];
  /** By part. An earlier release lacks the newer parts. */
  readonly left: Readonly<Record<string, unknown>>;
}

/** Runs parts side by side. @throws Error with all failures, when no part runs any more */
async function runParts(names: readonly string[], run: (name: string) => Promise<unknown>) {
  const failures: string[] = [];
  const resultOf = async (name: string) => [
    name,
    await run(name).catch((error: Error) => failures.push(`${name}: ${error.stack}`)),
  ];
  const results = await Promise.all(names.map(resultOf));
  if (failures.length > 0) throw new Error(failures.join('\n\n'));
  return Object.fromEntries(results) as Work['left'];
}

/** The greeting comes earlier, and a request may get 503 until each check has passed. */
const untilReady = ({ url }: Address) =>
  untilMatches(async () => (await fetch(`${url}/readyz`)).json(), { status: 'ready' });

async function publishOrders(site: Site): Promise<Stored[]> {
  await site.putTopic('orders', { partitions: 3 });
  for (let number = 0; number < 12; number++) {
    const query = `id=order-${number}&key=${number % 4}${number % 4 === 1 ? '&tenant=acme' : ''}`;
    await site.call('POST', `topics/orders/events?${query}`, { number, city: 'Zürich' });
  }
  const headers = {
    ce_specversion: '1.0',
    ce_id: 'delayed',
    ce_source: '/shop',
    ce_type: 'late',
    ce_delayseconds: String(WEEK_SECONDS),
  };
  await produce([site.address.kafka], 'orders', [
    { partition: 0, value: '{}', headers },
    // Millrace derives the id of this one from its place.
    { partition: 1, key: 'plain', value: '{"plain":true}', headers: { origin: 'kafkajs' } },
  ]);
  return site.events('orders', 14);
}

/**
 * Fills an empty installation. Stop it gracefully afterwards: the check allows no repeats.
 * @param except the parts whose module does not run
 */
export async function leaveWorkUnderWay(
  address: Address,
  except: readonly string[] = [],
): Promise<Work> {
  await untilReady(address);
  const [site, beganAt] = [new Site(address), new Date().toISOString()];
  const orders = await publishOrders(site);
  const names = Object.keys(parts).filter((name) => !except.includes(name));
  const left = await runParts(names, (name) => parts[name]!.leave(site, orders));
  return { beganAt, orders, left };
}

/** Finishes the work, so it passes only once. @throws Error if an event is lost, changed or repeated */
export async function checkWork(address: Address, { beganAt, orders, left }: Work): Promise<void> {
  await untilReady(address);
  const site = new Site(address);
  await site.call('POST', 'restore/confirm');
  const ageSeconds = (Date.now() - Date.parse(beganAt)) / 1_000;
  const isFresh = ageSeconds >= 0 && ageSeconds < LEASE_SECONDS / 2;
  const replayed = await site.events('orders');
  expectEvents(replayed, orders);
  // Also the timestamps and headers of the records.
  expect(replayed).toMatchObject(orders);
  await runParts(Object.keys(left), (name) =>
    parts[name]!.check(site, orders, left[name], isFresh),
  );
  for (const { id } of await site.list<{ id: string }>('subscriptions'))
    expect([id, await site.list(`subscriptions/${id}/gaps`)]).toEqual([id, []]);
}
