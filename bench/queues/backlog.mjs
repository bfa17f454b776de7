/** A queue's backlog: what it costs while it waits, and while workers drain it. */
import { setTimeout as pause } from 'node:timers/promises';
import { residentMegabytes } from '../support/meters.mjs';
import { Bench } from '../webhooks/bench.mjs';
import { countLost, countStored, lagsOfSent, p99 } from '../webhooks/figures.mjs';
import { against, atLeast, atMost, metric } from '../webhooks/metric.mjs';
import { HUNDRED } from './comparisons.mjs';
import { Contender } from './contender.mjs';

/** The live events of the webhook, with room for an hour. */
const LIVE = { publishers: 32, perSecond: 100, capacity: 360_000 };
const WARM_UP_MS = 2_000;
const REFERENCE_MS = 3_000;

/** Drains the queue while a webhook of `topic` gets live events. */
async function drainBeside(topic, { load }) {
  await topic.subscribe({ webhook: {}, receiving: { capacity: LIVE.capacity } });
  const draining = pause(WARM_UP_MS + REFERENCE_MS)
    .then(() => load.call('drain', HUNDRED))
    .finally(() => topic.bench.stopPublishing());
  const [published, drained] = await Promise.all([topic.publish(LIVE), draining]);
  console.log(`backlog: ${drained.counts}`);
  await topic.delivered(countStored(published));
  const [report] = await topic.reports();
  const lagOfSent = (from, to) => p99(lagsOfSent(published, report, from, to));
  const { from, to } = drained.window;
  return [
    metric('drained', '/s', drained.perSecond, { aim: atLeast(20_000) }),
    metric('live webhook p99', 'ms', lagOfSent(from, to), {
      reference: against('before the drain', lagOfSent(from - REFERENCE_MS, from)),
      aim: atMost(30),
    }),
    metric('live webhook lost', '', countLost(published, [report]), { aim: atMost(0) }),
  ];
}

/** Starts a Millrace of its own, so that the memory is that of this scenario alone. */
export async function backlog(count) {
  const millrace = await Contender.start('millrace');
  const { platform } = millrace.server;
  const bench = new Bench(platform, 1);
  try {
    await millrace.open(count, HUNDRED);
    await millrace.load.call('fill', HUNDRED);
    const waiting = await residentMegabytes(platform);
    const drain = await bench.withTopic((topic) => drainBeside(topic, millrace));
    const peak = await residentMegabytes(platform, 'VmHWM');
    await millrace.load.call('remove');
    return [
      metric(`memory with ${count.toLocaleString('en')} waiting`, 'MB', waiting),
      metric('memory at its peak', 'MB', peak, { aim: atMost(400) }),
      ...drain,
    ];
  } finally {
    bench.stop();
    await millrace.stop();
  }
}
