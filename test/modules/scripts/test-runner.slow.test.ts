import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';

import { root } from '../../../scripts/build/targets.mjs';

const PLANTED = 'test/modules/scripts/planted-failure.spec.ts';
const TWO_FILES = `node scripts/test/main.mjs ${PLANTED} test/support/jest/repeatable-random.spec.ts`;

/** Runs a command in a shell that has none of this run's variables. */
async function shell(command: string, failure = '') {
  const { PATH, HOME, TMPDIR } = process.env;
  const child = spawn('sh', ['-c', `${command} 2>&1`], {
    cwd: root,
    env: { PATH, HOME, TMPDIR, PLANTED_FAILURE: failure },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const [output, [status]] = await Promise.all([text(child.stdout), once(child, 'close')]);
  return { status, output, lastLine: output.trimEnd().split('\n').at(-1) };
}

describe('the test runner', () => {
  it('counts a green run, and hides what its tests print', async () => {
    const green = await shell(TWO_FILES);
    expect(green).toMatchObject({ status: 0, lastLine: '6 passed, 0 failed' });
    expect(green.output).not.toContain('Noise');
  });

  it('prints a command that repeats a failed test, with its seed', async () => {
    const red = await shell(`MILLRACE_TEST_SEED=7 ${TWO_FILES}`, 'test');
    expect(red).toMatchObject({ status: 1, lastLine: '5 passed, 1 failed' });
    expect(red.output).toContain('Noise of a test.');
    expect(red.output).toContain('The log of a server (1):\nNoise of a server.');
    const [, command] = /^REPEAT (MILLRACE_TEST_SEED=7 npm test .*)$/m.exec(red.output)!;
    const repeated = await shell(command!, 'test');
    expect(repeated).toMatchObject({ status: 1, lastLine: '0 passed, 1 failed' });
    expect(repeated.output).toContain('Planted in the test.');
  });

  it.each(['import', 'last hook', 'process'])('fails for a fault in the %s', async (failure) => {
    const { status, output, lastLine } = await shell(TWO_FILES, failure);
    expect([status, lastLine]).toEqual([1, expect.stringMatching(/^\d+ passed, 1 failed$/)]);
    expect(output).toContain(`REPEAT npm test -- ${PLANTED}\n`);
  });

  it.each([
    ['a path without tests', 'test/misspelt', 'There is no test file at test/misspelt.'],
    ['a path among the options', `-t x ${PLANTED}`, "before Jest's options"],
    ['a name that no test has', `${PLANTED} -t misspelt`, 'No test ran.'],
  ])('fails for %s', async (_what, args, message) => {
    const { status, output } = await shell(`node scripts/test/main.mjs ${args}`);
    expect(status).not.toBe(0);
    expect(output).toContain(message);
  });
});
