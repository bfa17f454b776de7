import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { motoSqsTests, sqsPython } from '../../kafka/cached-tools.mjs';

const FILE = 'tests/test_sqs/test_sqs.py';
/** These leave the server only seconds between two calls, so a busy machine can fail them. */
const TIMED = ['visib', 'inflight', 'with_delay', 'delete_batch_operation'];
const REPEATS = 3;

/** The result of one of moto's tests. */
export interface MotoResult {
  readonly name: string;
  readonly outcome: 'passed' | 'failed' | 'skipped';
  readonly why: string;
}

async function pytest(
  options: { cwd: string; env: NodeJS.ProcessEnv },
  tests: readonly string[],
): Promise<MotoResult[]> {
  const plugins = ['--noconftest', '-p', 'against_endpoint', '-p', 'no:cacheprovider'];
  const { stdout } = await promisify(execFile)(
    join(await sqsPython(), 'bin/python'),
    ['-m', 'pytest', ...plugins, '--tb=short', '--no-summary', ...tests],
    options,
  );
  return [...stdout.matchAll(/^result (.*)/gm)].map(([, json]) => JSON.parse(json!) as MotoResult);
}

/** Runs moto's SQS tests against the endpoint in `env`. It repeats timed tests that should pass. */
export async function runMotoTests(
  env: NodeJS.ProcessEnv,
  expectedFailures: readonly string[],
): Promise<MotoResult[]> {
  const options = { cwd: await motoSqsTests(), env: { ...env, PYTHONPATH: import.meta.dirname } };
  // The timed tests mostly sleep, so the others run beside them.
  const timed = TIMED.join(' or ');
  const halves = [timed, `not (${timed})`].map((half) => pytest(options, [FILE, '-k', half]));
  let results = (await Promise.all(halves)).flat();
  const mayBeLate = ({ name, outcome }: MotoResult) =>
    outcome === 'failed' &&
    TIMED.some((word) => name.includes(word)) &&
    !expectedFailures.includes(name);
  for (let repeat = 0; repeat < REPEATS && results.some(mayBeLate); repeat += 1) {
    const again = results.filter(mayBeLate).map(({ name }) => `${FILE}::${name}`);
    results = [
      ...results.filter((result) => !mayBeLate(result)),
      ...(await pytest(options, again)),
    ];
  }
  return results;
}
