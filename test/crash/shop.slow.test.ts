import { eventually } from '../support/eventually.js';
import { ALL_WELL, DEMO_TIMEOUT_MS, livingProcesses, startDemo } from '../support/demo.js';

const survivorsOf = (started: readonly { pid: number }[]) =>
  eventually(
    () => livingProcesses().filter(({ pid }) => started.some((each) => each.pid === pid)),
    (left) => left.length === 0,
  );

describe('npm run demo -- shop', () => {
  let demo: ReturnType<typeof startDemo>;
  afterEach(() => demo.stop());

  it(
    'pays every order once through crashes, stays open, and leaves no process',
    async () => {
      // The demo must ignore the servers of the user's own installation.
      demo = startDemo(['shop', '--stay'], { DATABASE_URL: 'postgres://127.0.0.1:1/none' });
      const output = await demo.outputUpTo('Ctrl-C closes it');
      expect(output).toContain(ALL_WELL);
      expect(output).toMatch(/paid +100 +\([1-9]\d\d repeats skipped\)/);
      expect(output).toMatch(/copied +100 /);
      const page = await fetch(/stays open at (\S+)\. /.exec(output)![1]!);
      expect(await page.text()).toContain('<h1>Orders</h1>');

      const started = demo.descendants();
      expect(started.length).toBeGreaterThan(8);
      expect(await demo.stop()).toBe(0);
      expect(await survivorsOf(started)).toEqual([]);
    },
    DEMO_TIMEOUT_MS,
  );

  it(
    'fails when a service dies unasked, and leaves no process',
    async () => {
      demo = startDemo(['shop', '--stay']);
      expect(await demo.outputUpTo('Watch the orders')).toContain('Watch the orders');
      const started = demo.descendants();
      process.kill(started.find(({ command }) => command.endsWith('live.js'))!.pid, 'SIGKILL');

      expect(await demo.exitCode).toBe(1);
      expect(await demo.outputUpTo('failed')).toMatch(
        /\nThe demo failed: .*live\.js ended with SIGKILL\.\n$/,
      );
      expect(await survivorsOf(started)).toEqual([]);
    },
    DEMO_TIMEOUT_MS,
  );
});
