/**
 * `npm run bench -- sweep [pattern] [--scale 1] [--against COMMIT] [--explain]`: each feature through
 * each interface, with a small and a ten times larger input. See ../README.md. Linux only.
 */
import { parseArgs } from 'node:util';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { positive } from '../queues/options.mjs';
import { comparison } from '../support/comparison.mjs';
import { formatTable, showSpread } from '../webhooks/table.mjs';
import { badDays } from './bad-days.mjs';
import { interfaces } from './interfaces.mjs';
import { meterOf } from './meter.mjs';
import { operations } from './operations.mjs';
import { payloadCases } from './payloads.mjs';

const GROWTH = 10;

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    scale: { type: 'string', default: '1' },
    against: { type: 'string' },
    explain: { type: 'boolean', default: false },
  },
});
const pattern = new RegExp(positionals[0] ?? '');
/**
 * A case is `{ size, run(site, count), isAlone }`. `run` calls `site.time` for each row, and gets a
 * tenth of `size` and then all of it. Cases share an installation unless they are alone.
 */
const cases = Object.entries({ ...payloadCases, ...interfaces, ...badDays, ...operations }).filter(
  ([name]) => pattern.test(name),
);
if (cases.length === 0) throw new Error(`No case matches ${pattern}.`);

const show = (number) => (number === undefined ? '' : showSpread([number]));

/** @returns the figures of the case's steps, by their titles */
async function measure(site, name, { run }, count) {
  const steps = new Map();
  const meter = meterOf(site, values.explain);
  site.time = async (title, work, floor) => {
    const { result, ...figures } = await meter(work);
    steps.set(title, { ...figures, count, floor });
    const { statements, ...numbers } = figures;
    const list = Object.entries(numbers).map(([figure, number]) => `${figure} ${show(number)}`);
    console.error(`${name}, ${count}, ${title}: ${list.join(', ')}${statements}`);
    return result;
  };
  await run(site, count);
  await site.clear();
  return steps;
}

function rowsOf(name, [small, large], former) {
  return Array.from(large, ([title, step]) => {
    const [before, floor] = [small.get(title), large.get(step.floor)];
    const both = (figure) => `${show(before[figure])} → ${show(step[figure])}`;
    return {
      case: name,
      step: title,
      items: both('count'),
      'wall, s': both('seconds'),
      'CPU, s': both('cpu'),
      growth: show(step.cpu / before.cpu),
      'of it Postgres': show(step.postgres),
      'of it the caller': show(step.caller),
      'Millrace, MB': both('megabytes'),
      'caller, MB': both('callerMegabytes'),
      requests: both('requests'),
      queries: both('queries'),
      'CPU by the floor’s':
        floor && floor !== step ? `${show(step.cpu / floor.cpu)} of "${step.floor}"` : '',
      ...(former && {
        [`${values.against}: s, CPU, requests, queries`]: ['seconds', 'cpu', 'requests', 'queries']
          .map((figure) => show(former[1].get(title)[figure]))
          .join('; '),
      }),
    };
  });
}

await getReadyToRun();
// It imports the build.
const { Site } = await import('./site.mjs');
const compared = await comparison(values);
const builds = [compared.present, compared.former].filter(Boolean);
const shared = new Map();

async function bothSizes(build, name, wanted) {
  const small = Math.ceil((wanted.size * positive(values, 'scale')) / GROWTH);
  if (!wanted.isAlone && !shared.has(build)) shared.set(build, await Site.open(build));
  const site = wanted.isAlone ? await Site.open(build) : shared.get(build);
  try {
    const steps = await measure(site, name, wanted, small);
    return [steps, await measure(site, name, wanted, small * GROWTH)];
  } finally {
    if (wanted.isAlone) await site.close();
  }
}

const rows = [];
try {
  for (const [name, wanted] of cases) {
    const results = [];
    try {
      for (const build of builds) results.push(await bothSizes(build, name, wanted));
      rows.push(...rowsOf(name, ...results));
    } catch (error) {
      console.error(`FAILED: ${name}`, error);
      process.exitCode = 1;
    }
  }
} finally {
  if (rows.length > 0) console.log(`\n${formatTable(rows)}`);
  for (const site of shared.values()) await site.close();
  await compared.remove();
}
// A case that has failed may have left its consumer or worker running.
process.exit();
