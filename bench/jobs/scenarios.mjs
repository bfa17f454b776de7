/**
 * The scenarios of `npm run bench -- jobs`.
 *
 * - `systems` take part. `measure` gets one of them and the scale, and returns its figures.
 * - Each of the `rows` shows one figure, with the aims for its ratios to other systems.
 *   `own` names other figures of Millrace that serve as references.
 * - `bySystem` prints all figures instead, with a line for each system.
 * - `warmUps` rounds do not count, one by default. The systems take turns, unless it says `atOnce`.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { Contender } from '../queues/contender.mjs';
import { cpuSecondsByName, processesUnder } from '../queues/processes.mjs';
import { adminPage } from './admin-page.mjs';
import { byIdScenarios } from './by-id.mjs';
import { sendOpenLoop, setUpWebhooks } from './cold-start.mjs';
import { layerSystems } from './layers.mjs';
import { startSystem } from './systems.mjs';
import { waitScenarios } from './waits.mjs';

const BUILDS = ['millrace', 'before'];
const TEN = { senders: 16, perSend: 10, receivers: 16, perReceive: 10 };

const rate = (title, aims) => ({ title, figure: 'perSecond', unit: '/s', aims });
const cost = (title, figure, unit, aims) => ({ title, figure, unit, aims, isCost: true });
const thousands = (count) => Math.ceil(count / 1000) * 1000;

const run = ({ system, server: { target, processes }, load: worker, github }, load, options) =>
  worker.call('measure', { system, target, processes, load, github, ...options });
const forSeconds = (load, seconds, calls) => (entrant, scale) =>
  run(entrant, load, { seconds: seconds * scale, calls });
const backlog = (concurrency) => (entrant, scale) =>
  run(entrant, 'backlog', { count: thousands(50_000 * scale), concurrency });

/** A backlog that takes about 3 s at the system's last rate, because the rates differ a hundredfold. */
function shortBacklog(concurrency) {
  const rates = new Map();
  return async (entrant, scale) => {
    const count = Math.ceil((rates.get(entrant) ?? 200) * 3 * scale);
    const figures = await run(entrant, 'backlog', { count, concurrency });
    rates.set(entrant, figures.perSecond);
    return { ...figures, count };
  };
}

/** A load of a first program, with the aim for its ratio to BullMQ. */
const firstProgram = (title, aim, measure) => ({
  systems: [...BUILDS, 'bullmq', 'floor'],
  measure,
  warmUps: 3,
  rows: [rate(title, { bullmq: aim })],
});

/** A backlog over 10,000 keys with a limit for each. Millrace also runs it without the limit. */
async function limitedByKey(entrant, scale) {
  const options = { count: thousands(30_000 * scale), concurrency: 64, hasKeys: true };
  const figures = await run(entrant, 'backlog', { ...options, perKey: { concurrency: 2 } });
  if (entrant.system !== 'millrace') return figures;
  return { ...figures, plain: (await run(entrant, 'backlog', options)).perSecond };
}

/** A backlog over 10,000 keys that each keep their order, and the same backlog without that. */
async function orderedByKey(entrant, scale) {
  const options = { count: thousands(50_000 * scale), concurrency: 64, hasKeys: true };
  const figures = await run(entrant, 'backlog', { ...options, ordering: 'key' });
  return { ...figures, plain: (await run(entrant, 'backlog', options)).perSecond };
}

/** A backlog with three priorities. Millrace also runs it without, and with a position for each. */
async function withPriorities(entrant, scale) {
  const options = { count: thousands(150_000 * scale), concurrency: 64 };
  const figures = await run(entrant, 'backlog', { ...options, priorities: true });
  if (entrant.system !== 'millrace') return figures;
  const { perSecond: positions } = await run(entrant, 'backlog', {
    ...options,
    hasPositions: true,
  });
  return { ...figures, positions, plain: (await run(entrant, 'backlog', options)).perSecond };
}

/** A backlog until its topic has all outcomes, and the same backlog in a plain queue. */
async function withOutcomes(entrant, scale) {
  const options = { count: thousands(50_000 * scale), concurrency: 64 };
  const figures = await run(entrant, 'backlog', { ...options, hasOutcomes: true });
  const { perSecond: plain, cpu: plainCpu } = await run(entrant, 'backlog', options);
  return { ...figures, plain, plainCpu };
}

/**
 * A row of the table in which a queue's default handle meets a BullMQ that also keeps its finished
 * jobs for an hour.
 * @param aims the ratio to BullMQ, for small jobs and with `--github`
 */
const keepingJobs = (title, aims, load, optionsAt, more) => ({
  systems: [...BUILDS, 'bullmq'],
  measure: (entrant, scale) => run(entrant, load, { kept: true, ...optionsAt(scale) }),
  warmUps: 3,
  rows: [rate(title, { bullmq: aims[process.argv.includes('--github') ? 1 : 0] })],
  ...more,
});
/**
 * For a load without a worker. Millrace reads each new job for ten seconds after a handle has checked
 * its queue, so it keeps one queue for all rounds, as an application does. Redis would fill up.
 */
const adding = (title, aim, load, optionsAt, more) =>
  keepingJobs(title, [aim, aim], load, optionsAt, {
    measure: (entrant, scale) =>
      run(entrant, load, {
        kept: true,
        keepsQueue: BUILDS.includes(entrant.system),
        ...optionsAt(scale),
      }),
    ...more,
  });
const inTurn = (scale) => ({ seconds: 3 * scale, calls: 1 });
const atOnce = (scale) => ({ seconds: 3 * scale });
const WITH_FLOOR = { systems: [...BUILDS, 'bullmq', 'floor'] };

const handleScenarios = {
  'handle-result': keepingJobs('add, then result', [0.5, 0.55], 'awaited', inTurn, WITH_FLOOR),
  'handle-single': keepingJobs('64 callers add, a worker handles', [1.4, 1.2], 'single', atOnce),
  'handle-backlog': keepingJobs('a backlog, ten handlers', [2, 1.3], 'backlog', (scale) => ({
    count: thousands(15_000 * scale),
    concurrency: 10,
  })),
  'handle-keyed': adding('64 callers add with an idempotencyKey', 0.8, 'keyed', atOnce),
  'handle-delayed': adding('64 callers add with a delay', 0.8, 'schedule', atOnce),
  'handle-day': keepingJobs('', [], 'day', (scale) => ({ seconds: 6 * scale }), {
    ...WITH_FLOOR,
    warmUps: 1,
    // BullMQ's CPU time should be at least 0.65 of ours.
    rows: [cost('100 jobs a second: CPU for each', 'cpu', 'ms', { bullmq: 1.54 })],
  }),
  'handle-add': adding('await add(), in turn', 0.5, 'publish', inTurn, WITH_FLOOR),
  'handle-busy': keepingJobs('the same beside a busy worker', [0.5, 0.5], 'publishBehind', inTurn),
  'handle-fan-out': keepingJobs('one event for five queues', [2.8, 2.3], 'fanOut', (scale) => ({
    ...atOnce(scale),
    queues: 5,
  })),
};

/** Measures a new installation of the entrant's build, right after its start. */
const afterStart = (measure) => async (entrant, scale) => {
  const server = await startSystem(entrant.system, {
    root: entrant.server.target.root,
    far: entrant.far,
  });
  return measure({ ...entrant, server }, scale).finally(server.stop);
};

async function atRest({ server: { platform, processes } }, scale) {
  await platform?.call('PUT', '/v1/topics/jobs', {});
  await platform?.call('PUT', '/v1/subscriptions/jobs', { topic: 'jobs', kind: 'queue' });
  const seconds = 60 * scale;
  const before = cpuSecondsByName(processes);
  await pause(seconds * 1000);
  const parts = Object.entries(cpuSecondsByName(processes)).map(([name, used]) => [
    name,
    ((used - before[name]) * 100) / seconds,
  ]);
  const cpu = parts.reduce((sum, [, percent]) => sum + percent, 0);
  return { cpu, ...Object.fromEntries(parts), count: 1 + processesUnder(processes.Postgres) };
}

async function underTraffic({ server: { target } }, scale) {
  const where = { url: target.origin, apiKey: target.apiKey, topic: 'jobs' };
  const receiver = await setUpWebhooks(where);
  try {
    const figures = await sendOpenLoop({ ...where, seconds: 15 * scale });
    return { ...figures, delivered: await receiver.delivered() };
  } finally {
    receiver.stop();
  }
}

/** Sends, receives and deletes in three calls: through the SQS front, and then over REST. */
async function throughSqs(entrant, scale) {
  const from = import.meta.resolve('../sqs/systems.mjs');
  const names = entrant.system === 'floor' ? ['floor-sqs', 'floor-rest'] : ['sqs', 'rest'];
  entrant.fronts ??= names.map((name) => new Contender(name, entrant.server, from));
  const rates = [];
  for (const front of entrant.fronts)
    rates.push((await front.measure(TEN, { messages: Infinity, seconds: 3 * scale })).perSecond);
  return { perSecond: rates[0], rest: rates[1] };
}

export const scenarios = {
  'one-worker': firstProgram('a backlog, concurrency 1', 3, shortBacklog(1)),
  'ten-workers': firstProgram('a backlog, concurrency 10', 2, shortBacklog(10)),
  'lone-publish': firstProgram('await publish() in a loop', 0.6, forSeconds('publish', 3, 1)),
  'lone-schedule': firstProgram('await schedule() in a loop', 0.5, forSeconds('schedule', 3, 1)),
  'ping-pong': firstProgram(
    'each job is published when the last has run',
    0.7,
    forSeconds('pingPong', 3, 1),
  ),
  single: {
    systems: [...BUILDS, 'bullmq', 'floor'],
    measure: forSeconds('single', 4),
    // Node 20 compiled Millrace for about 15 s under this load.
    warmUps: 4,
    rows: [rate('single jobs, published and handled', { bullmq: 2 })],
  },
  ...handleScenarios,
  layers: {
    systems: [...Object.keys(layerSystems), ...BUILDS],
    measure: (entrant, scale) =>
      run(entrant, 'publish', { kept: true, keepsQueue: true, ...inTurn(scale) }),
    warmUps: 3,
    bySystem: true,
    rows: [],
  },
  large: {
    systems: [...BUILDS, 'bullmq', 'floor'],
    measure: (entrant, scale) => run(entrant, 'single', { seconds: 3 * scale, bytes: 10_000 }),
    warmUps: 4,
    rows: [
      rate('single jobs of 10 kB', { bullmq: 1 }),
      cost('single jobs of 10 kB: CPU for each', 'cpu', 'ms'),
    ],
  },
  day: {
    systems: [...BUILDS, 'bullmq', 'floor'],
    measure: forSeconds('day', 8),
    rows: [
      cost('100 jobs a second: CPU for each', 'cpu', 'ms', { before: 0.5 }),
      cost('100 jobs a second: p99', 'p99', 'ms', { before: 0.5 }),
    ],
  },
  backlog: {
    systems: [...BUILDS, 'graphile', 'floor'],
    measure: backlog(64),
    rows: [rate('a backlog, concurrency 64', { graphile: 1.5, before: 0.95 })],
  },
  'wide-backlog': {
    systems: [...BUILDS, 'graphile', 'floor'],
    measure: backlog(500),
    rows: [rate('a backlog, concurrency 500', { graphile: 1.5 })],
  },
  'per-key': {
    systems: ['millrace', 'before', 'pg-boss-12'],
    measure: limitedByKey,
    rows: [
      {
        ...rate('a backlog, two at once for each key', { plain: 0.7, 'pg-boss-12': 5 }),
        own: { plain: 'no limit' },
      },
    ],
  },
  ordered: {
    systems: BUILDS,
    measure: orderedByKey,
    warmUps: 2,
    rows: [
      { ...rate('a backlog in the order of its keys', { before: 2 }), own: { plain: 'unordered' } },
    ],
  },
  priorities: {
    systems: ['millrace', 'bullmq'],
    measure: withPriorities,
    rows: [
      {
        ...rate('a backlog with three priorities', { bullmq: 1, plain: 0.5 }),
        own: { plain: 'plain', positions: 'a position for each' },
      },
    ],
  },
  urgent: {
    systems: ['millrace', 'bullmq'],
    measure: (entrant, scale) =>
      run(entrant, 'urgent', { count: thousands(1_000_000 * scale), priorities: true }),
    warmUps: 0,
    rows: [
      cost('an urgent job behind a million: its wait', 'p50', 'ms'),
      cost('the longest of 20', 'worstMs', 'ms'),
    ],
  },
  outcomes: {
    systems: ['millrace'],
    measure: withOutcomes,
    warmUps: 2,
    rows: [{ ...rate('a backlog with an outcomeTopic', { plain: 0.5 }), own: { plain: 'plain' } }],
  },
  keyed: {
    systems: [...BUILDS, 'bullmq', 'floor'],
    measure: forSeconds('keyed', 3),
    warmUps: 2,
    rows: [rate('publish() with an idempotencyKey', { bullmq: 1 })],
  },
  schedule: {
    systems: [...BUILDS, 'bullmq', 'graphile', 'floor'],
    measure: forSeconds('schedule', 3),
    warmUps: 2,
    rows: [rate('schedule(), each for another time', { bullmq: 0.5, graphile: 3 })],
  },
  sqs: {
    systems: [...BUILDS, 'floor'],
    measure: throughSqs,
    warmUps: 3,
    rows: [{ ...rate('SQS, ten messages a call', { rest: 0.6 }), own: { rest: 'REST' } }],
  },
  due: {
    systems: ['millrace', 'pg-boss', 'floor'],
    measure: (entrant, scale) => run(entrant, 'due', { count: thousands(100_000 * scale) }),
    warmUps: 0,
    rows: [rate('100,000 events due at one moment', { 'pg-boss': 1 })],
  },
  ...waitScenarios,
  ...byIdScenarios,
  'admin-page': adminPage,
  'warm-up': {
    systems: BUILDS,
    measure: afterStart(forSeconds('single', 5)),
    warmUps: 0,
    rows: [rate('single jobs in the first 5 s')],
  },
  'cold-start': {
    systems: BUILDS,
    measure: afterStart(underTraffic),
    warmUps: 0,
    rows: [
      cost('a start under traffic: the slowest publish', 'worstMs', 'ms', { before: 0.2 }),
      cost('a start under traffic: failed publishes', 'failed', ''),
    ],
  },
  rest: {
    systems: [...BUILDS, 'floor'],
    measure: afterStart(atRest),
    warmUps: 0,
    atOnce: true,
    rows: [
      cost('the first minute at rest: CPU', 'cpu', '% of a core', { before: 0.33 }),
      cost('at rest: Postgres processes', 'count', '', { before: 0.5 }),
    ],
  },
};
