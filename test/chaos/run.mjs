/**
 * `npm run chaos [-- FAULT…]`: see docs/reference/fault-tests.md. The run has a process group and a temporary
 * folder of its own. This process removes both, however the run ends.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, openSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bringUpToDate, getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { canRunApacheKafka } from '../kafka/apache-kafka.mjs';
import { formatStack, importForTest } from '../support/jest/loader.mjs';

/** The exit code of main.ts if it has started nothing. */
const MISUSED = 2;

/** @param leader the process id of its leader; 0 for the own group */
function killGroup(leader) {
  try {
    process.kill(-leader, 'SIGKILL');
  } catch (error) {
    if (error.code !== 'ESRCH') throw error;
  }
}

/** @returns the exit code */
async function supervise() {
  if (!(await canRunApacheKafka())) {
    console.error('Apache Kafka needs a JVM (25 or newer) and Maven on the PATH.');
    return MISUSED;
  }
  await getReadyToRun();
  await bringUpToDate(['bundle']);
  const folder = mkdtempSync(join(tmpdir(), 'millrace-chaos-'));
  // Started by root, Postgres runs as another user, who must get through.
  chmodSync(folder, 0o755);
  const log = join(folder, 'millrace.log');
  const run = fork(import.meta.filename, process.argv.slice(2), {
    detached: true,
    env: { MILLRACE_TEST_LOG_LEVEL: 'info', ...process.env, TMPDIR: folder },
    // The instances inherit the output. So a full disk hits their log too.
    stdio: ['ignore', openSync(log, 'a'), 'inherit', 'ipc'],
  });
  run.on('message', (report) => console.log(report));
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
    process.on(signal, () => run.kill('SIGKILL'));
  const [code] = await once(run, 'close');
  killGroup(run.pid);
  if (code === 1 || process.env.CHAOS_KEEP_LOG) {
    renameSync(log, `${folder}.log`);
    console.error(`The log of both instances is in ${folder}.log`);
  }
  rmSync(folder, { recursive: true, maxRetries: 10, force: true });
  return code ?? 130;
}

if (process.send === undefined) process.exitCode = await supervise();
else {
  process.once('disconnect', () => killGroup(0));
  Error.prepareStackTrace = formatStack;
  await importForTest(join(import.meta.dirname, 'main.ts'));
}
