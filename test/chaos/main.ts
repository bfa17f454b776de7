/** Takes one deployment through the chosen faults under load, and sends run.mjs the report. */
import { spawnSync } from 'node:child_process';
import { availableParallelism, cpus } from 'node:os';

import { messageOf } from '#lib/errors/message-of.js';
import { tableOf, tabulate, toMarkdown } from '../crash/checker/chaos-table.js';
import { version } from '../kafka/apache-kafka.mjs';
import { ClientProbe, STEP_COLUMNS } from './client-probe.js';
import { Deployment } from './deployment.js';
import { faults } from './faults.js';
import { createFlows } from './flows.js';
import { Traffic } from './traffic.js';

const SHOWN_VIOLATIONS = 5;
const CLIENT_ROUNDS = 2;

function refuse(sentence: string): never {
  console.error(sentence);
  process.exit(2);
}

function chooseFaults(given: readonly string[]): readonly string[] {
  const known = Object.keys(faults);
  const unknown = given.find((name) => !known.includes(name));
  if (unknown !== undefined) refuse(`${unknown} is no fault: choose from ${known.join(', ')}.`);
  const chosen = given.length > 0 ? given : known;
  if (chosen.includes('full-disk') && spawnSync('prlimit', ['--version']).status !== 0)
    refuse("The fault full-disk needs Linux's prlimit: install util-linux, or name other faults.");
  return chosen;
}

/** Writes to the terminal, and marks the place in the instances' log. */
function announce(step: string): void {
  console.error(`${process.uptime().toFixed(0).padStart(4)} s  ${step}`);
  console.log(JSON.stringify({ time: Date.now(), context: 'chaos', msg: step }));
}

// The other traffic fills two cores, and the client would then measure its waits for the processor.
const isClientOnly = process.argv.slice(2).join() === '--client-only';
const chosen = isClientOnly
  ? Array.from({ length: CLIENT_ROUNDS }, () => 'rolling-restart')
  : chooseFaults(process.argv.slice(2));
announce('starting three brokers, Postgres, its replica and the first instance');
const deployment = new Deployment();
await deployment.start();
const flows = isClientOnly ? [] : await createFlows(deployment);
const traffics = flows.map((flow) => new Traffic(deployment, flow));
const probe = new ClientProbe(deployment);
const failures: string[] = [];
// For example, a publisher that got a 500. The report is still of use.
process.on('unhandledRejection', (error) => failures.push(messageOf(error)));

async function goThrough(fault: string, cause: (typeof faults)[string]): Promise<void> {
  for (const traffic of traffics) traffic.begin(fault);
  const untilFlow = async () => {
    const stalled = (await Promise.all(traffics.map((traffic) => traffic.untilFlow()))).flat();
    if (stalled.length > 0) throw new Error(`No flow in ${stalled.join(', ')}.`);
  };
  try {
    // The fault must hit the events of its own period.
    await untilFlow();
    announce(fault);
    await cause(deployment, untilFlow, probe);
    await untilFlow();
    await deployment.untilWhole();
    await untilFlow();
  } catch (error) {
    failures.push(`${fault}: ${messageOf(error)}`);
  }
}

// The second instance joins late, so that the first one has the stream's reader.
await goThrough('join', () => deployment.addInstance());
for (const fault of chosen) if (failures.length === 0) await goThrough(fault, faults[fault]!);

announce('waiting for the last events');
const observed = await Promise.all(traffics.map((traffic) => traffic.finish()));
for (const { kind, violations } of observed.flat().filter((each) => each.violations.length > 0)) {
  const shown = violations.slice(0, SHOWN_VIOLATIONS).join('\n  ');
  failures.push(`${kind} has ${violations.length} violations:\n  ${shown}`);
}
for (const step of probe.steps)
  for (const failure of new Set(step.failures)) failures.push(`${step.name}: ${failure}`);
const tables = traffics.map(({ acknowledged, periods }, at) =>
  tabulate(acknowledged, periods, observed[at]!),
);
// By fault: each table has a row for each of its kinds in each period.
const rows = (traffics[0]?.periods ?? []).flatMap((_, period) =>
  observed.flatMap(({ length }, at) => tables[at]!.slice(period * length, (period + 1) * length)),
);
const count = traffics.reduce((sum, { acknowledged }) => sum + acknowledged.length, 0);
const success = isClientOnly
  ? "Millrace delivered all of the client's events."
  : `Millrace delivered all ${count} acknowledged events in the order of their keys.`;
const report = [
  `Apache Kafka ${version}, Node ${process.versions.node}, ${availableParallelism()} cores (${cpus()[0]?.model}), ${process.uptime().toFixed(0)} s`,
  ...(isClientOnly ? [] : [toMarkdown(rows)]),
  ...(probe.steps.length > 0 ? [tableOf(STEP_COLUMNS, probe.steps)] : []),
  failures.length > 0 ? `FAILED\n${failures.join('\n')}` : success,
];
process.send!(report.join('\n\n'), () => process.exit(failures.length > 0 ? 1 : 0));
