import { serverLog } from '../../support/server-logs.mjs';

/** Fails in the way that test-runner.slow.test.ts asks for, and otherwise passes. */
const failAt = (moment: string): void => {
  if (process.env['PLANTED_FAILURE'] === moment) throw new Error(`Planted in the ${moment}.`);
};

failAt('import');
afterAll(() => failAt('last hook'));

describe("a name with a regular expression's (and a shell's) $pecial characters", () => {
  it('fails on\nrequest [1]', () => {
    process.stdout.write('Noise of a test.\n');
    serverLog('a server').write('Noise of a server.\n');
    if (process.env['PLANTED_FAILURE'] === 'process') process.kill(process.pid, 'SIGKILL');
    expect(() => failAt('test')).not.toThrow();
  });
});
