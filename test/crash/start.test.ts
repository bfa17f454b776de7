import { execFile, spawn } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { isRunning } from '#platform/running-processes.js';
import { eventually } from '../support/eventually.js';
import { withTakenPort } from '../support/taken-port.js';
import { MillraceProcess, withDataDir, withInstallation } from './millrace-process.js';

const run = promisify(execFile);

/** The output of a pasted command. */
const paste = async (line: string): Promise<string> => (await run('sh', ['-c', line])).stdout;

/** Runs a command that never ends by itself until its output contains a text. */
async function pasteUntil(line: string, text: string): Promise<void> {
  const child = spawn('sh', ['-c', `exec ${line.trim().replace('curl', 'curl -sS')}`], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let output = '';
  for await (const chunk of child.stdout) {
    output += String(chunk);
    if (output.includes(text)) break;
  }
  child.kill();
  expect(output).toContain(text);
}

// kill-parts.test.ts shows the recovery from a kill -9 of each part.
describe('a start', () => {
  it('in an empty directory creates everything, and shows the key once, with commands that work', () =>
    withDataDir(async (dataDir) => {
      const first = await MillraceProcess.start(dataDir);
      const key = (await readFile(join(dataDir, 'admin.key'), 'utf8')).trim();
      expect(first.text).toContain(key);
      expect(first.curlLines).toHaveLength(3);
      const [topic = '', event = '', stream = ''] = first.curlLines;
      expect(JSON.parse(await paste(topic))).toMatchObject({ name: 'orders' });
      // Unlike `toMatchObject`, this shows the whole of an error response.
      expect(JSON.parse(await paste(event))).toEqual(
        expect.objectContaining({ topic: 'orders', offset: 0 }),
      );
      await pasteUntil(stream, '12.5');
      expect(await first.end()).toBe(0);

      const second = await MillraceProcess.startByNpm(dataDir);
      expect(second.text).not.toContain(key);
      expect((await second.call('GET', '/v1/topics/orders')).status).toBe(200);
      await pasteUntil(second.curlLines[2] ?? '', '12.5');
      expect(await second.end('SIGINT')).toBe(0);
    }));

  it('locks its data directory, and ends all processes after a SIGTERM to npm', () =>
    withInstallation(async (dataDir) => {
      const first = await MillraceProcess.startByNpm(dataDir);
      const second = MillraceProcess.spawn(dataDir);
      expect(await second.exitCode()).toBe(1);
      expect(second.text).toContain(`Another Millrace is running on the data directory ${dataDir}`);
      // Its handlers join their groups in the first second after the greeting.
      await eventually(
        async () => (await first.call('GET', '/readyz')).status,
        (status) => status === 200,
      );
      const pids = [await first.postgresPid(), await first.brokerPid()];
      expect(pids.map(isRunning)).toEqual([true, true]);
      expect(await first.end()).toBe(0);
      expect(pids.map(isRunning)).toEqual([false, false]);
    }));

  it('that is interrupted half-way does not block the next one', () =>
    withDataDir(async (dataDir) => {
      const interrupted = MillraceProcess.spawn(dataDir);
      await eventually(
        () => interrupted.postgresPid(),
        (pid) => pid > 0,
      );
      await interrupted.end('SIGKILL');
      const next = await MillraceProcess.start(dataDir);
      expect(await next.end()).toBe(0);
    }));

  it('that is stopped half-way returns exit code 0 and leaves no process', () =>
    withDataDir(async (dataDir) => {
      const interrupted = MillraceProcess.spawn(dataDir);
      const postgres = await eventually(
        () => interrupted.postgresPid(),
        (pid) => pid > 0,
      );
      expect(await interrupted.end('SIGTERM')).toBe(0);
      expect(isRunning(postgres)).toBe(false);
    }));

  it.each([
    ['MILLRACE_HTTP_PORT', { MILLRACE_HTTP_PORT: 'eighty' }],
    ['MILLRACE_MODULES', { MILLRACE_MODULES: 'everything' }],
    ['DATABASE_URL', { DATABASE_URL: 'oracle://db' }],
  ])('with a wrong %s names it in one line', (variable, env) =>
    withDataDir(async (dataDir) => {
      const millrace = MillraceProcess.spawn(dataDir, env);
      expect(await millrace.exitCode()).toBe(1);
      expect(millrace.text).toMatch(new RegExp(`^millrace: ${variable} .*\n$`));
    }),
  );

  it('on a port in use names the setting to change, and leaves no process', () =>
    withInstallation((dataDir) =>
      withTakenPort(async (port) => {
        const millrace = MillraceProcess.spawn(dataDir, { MILLRACE_HTTP_PORT: String(port) });
        expect(await millrace.exitCode()).toBe(1);
        expect(millrace.text).toContain(`Port ${port} of 127.0.0.1 is taken`);
        // The file goes only when the broker has ended.
        expect(await millrace.brokerPid()).toBeNaN();
      }),
    ));
});
