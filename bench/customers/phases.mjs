/** The phases of a run. Each returns its figures by name. */
import { setTimeout as pause } from 'node:timers/promises';
import { usageOfAll } from '../support/meters.mjs';
import { percentile } from '../support/statistics.mjs';
import { pages } from './pages.mjs';

const waitOf = ({ sentAt, arrivedAt }) => arrivedAt - sentAt;
const arrivalTime = ({ arrivedAt }) => arrivedAt;
const publishTime = ({ publishMs }) => publishMs;

/** Refused events would flatter a figure, so they get a row if there are any. */
function refusals(phase, events) {
  const { length } = events.filter(({ error }) => error);
  return length > 0 ? { [`${phase}: events refused`]: length } : {};
}

async function steadyLoad(name, customers, seconds) {
  const events = await customers.load(seconds);
  const waits = (await customers.arrivalOf(events)).map(waitOf);
  return { [`${name}: p99, ms`]: percentile(waits, 0.99), ...refusals(name, events) };
}

async function restart(ending, customers, seconds) {
  const { platform } = customers;
  await Promise.all([customers.load(2), pause(1_500).then(() => platform[ending]())]);
  const began = performance.now();
  await platform.start();
  const events = await customers.load(seconds);
  const due = await customers.arrivalOf(events);
  const name = `after a ${ending}`;
  return {
    [`${name}: from the start to flow, ms`]: percentile(due.map(arrivalTime), 0) - began,
    [`${name}: median wait, ms`]: percentile(due.map(waitOf), 0.5),
    [`${name}: longest wait, ms`]: percentile(due.map(waitOf), 1),
    [`${name}: slowest publish, ms`]: percentile(events.map(publishTime), 1),
    ...refusals(name, events),
  };
}

/** Every run begins with this phase. */
export async function create(customers, { seconds, traffic }) {
  const began = performance.now();
  const done = new AbortController();
  await Promise.all([
    customers.subscribe().finally(() => done.abort()),
    traffic && customers.keepBusy(done.signal),
  ]);
  const rate = (customers.count * 1000) / (performance.now() - began);
  // The delivery module learns of a subscription after the response.
  await pause(seconds * 500);
  const { megabytes } = await usageOfAll(customers.platform);
  return { 'endpoints created per second': rate, 'memory without events, MB': megabytes };
}

/** The optional phases, in their order. The outage of `failing` lasts through the restarts. */
export const phases = {
  steady: (customers, { seconds }) => steadyLoad('200 events/s', customers, seconds),

  async rest({ platform }, { seconds }) {
    const before = await usageOfAll(platform);
    await pause(seconds * 1000);
    const used = (await usageOfAll(platform)).cpuSeconds - before.cpuSeconds;
    return { [`processor in the ${seconds} s after the last event, %`]: (100 * used) / seconds };
  },

  async burst(customers, { burst }) {
    const began = performance.now();
    const events = await customers.burst(burst);
    const due = await customers.arrivalOf(events);
    const ms = percentile(due.map(arrivalTime), 1) - began;
    return {
      [`a burst of ${burst.toLocaleString('en')}, events/s`]: (due.length * 1000) / ms,
      'memory after the burst, MB': (await usageOfAll(customers.platform)).megabytes,
      ...refusals('the burst', events),
    };
  },

  failing(customers, { seconds }) {
    customers.hasOutage = true;
    return steadyLoad('the others, while a tenth answer 503', customers, seconds);
  },

  stop: (customers, { seconds }) => restart('stop', customers, seconds),
  kill: (customers, { seconds }) => restart('kill', customers, seconds),

  async outage(customers, { seconds }) {
    customers.hasOutage = true;
    const waiting = await customers.openBreakers();
    await pause(seconds * 1000);
    const down = await steadyLoad('the others, beside open breakers', customers, seconds);
    const { megabytes } = await usageOfAll(customers.platform);
    const began = performance.now();
    const [live] = await Promise.all([customers.load(seconds), customers.recover()]);
    const others = await customers.arrivalOf(live.filter(({ customer }) => customer % 10 !== 0));
    const last = percentile((await customers.arrivalOf(waiting)).map(arrivalTime), 1);
    return {
      ...down,
      'memory with open breakers, MB': megabytes,
      'the others, while those return: p99, ms': percentile(others.map(waitOf), 0.99),
      'until those have caught up, ms': last - began,
    };
  },

  pages,
};
