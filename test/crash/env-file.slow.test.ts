import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { startDemo } from '../support/demo.js';
import { eventually } from '../support/eventually.js';
import { MillraceProcess, withDataDir, withInstallation } from './millrace-process.js';
import { RealMillrace } from './support/real-millrace.js';
import { call } from './support/rest.js';

const run = promisify(execFile);
const urlOf = (path: string) => JSON.stringify(new URL(`../../${path}`, import.meta.url).href);
const AS_A_USER = { MILLRACE_IGNORE_ENV_FILE: '' };
const KEY = `mr_${'from-the-file'.padEnd(30, '0')}`;
const checkout = process.cwd();
let directory: string;

// The processes inherit this directory. A file in the checkout would be the developer's.
beforeEach(async () => {
  process.chdir(await mkdtemp(join(tmpdir(), 'millrace-env-')));
  directory = process.cwd();
});
afterEach(async () => {
  process.chdir(checkout);
  await rm(directory, { recursive: true });
});

describe('.env in the working directory', () => {
  it('configures npm start below the real environment, and the output says so', () =>
    withInstallation(async (dataDir) => {
      await writeFile(
        '.env',
        `export MILLRACE_ADMIN_KEY="${KEY}" # not mr_another\nMILLRACE_HTTP_PORT=eighty\nMILLRACE_DISK_RESERVE_BYTES=1234\nMILLRACE_LOG_LEVL=warn\nPGSSLMODE=require\n`,
      );
      const millrace = await MillraceProcess.start(dataDir, AS_A_USER);
      expect(millrace.text).toContain(
        `Settings   ${directory}/.env sets MILLRACE_ADMIN_KEY, MILLRACE_DISK_RESERVE_BYTES, MILLRACE_LOG_LEVL\n`,
      );
      expect(millrace.text).toContain('Did you mean MILLRACE_LOG_LEVEL?');
      expect(millrace.text).toContain('PGSSLMODE has no effect in .env');
      expect(millrace.text).not.toContain(KEY);
      const [keyLine] = /^ {2}MILLRACE_ADMIN_KEY=.*$/m.exec(millrace.text)!;
      const pasted = await run('sh', ['-c', `${keyLine}; printf %s "$MILLRACE_ADMIN_KEY"`]);
      expect(pasted.stdout).toBe(KEY);
      const headers = { authorization: `Bearer ${KEY}` };
      const metrics = await fetch(`${millrace.url}/metrics`, { headers });
      expect(await metrics.text()).toContain('millrace_disk_reserve_bytes 1234\n');
      expect(await millrace.end()).toBe(0);
    }));

  it('configures start:split, whose children do not read it again', () =>
    withInstallation(async (dataDir) => {
      await writeFile(
        '.env',
        `MILLRACE_MODULES=access\nMILLRACE_ADMIN_KEY=${KEY}\nMILLRACE_DISK_RESERVE_BYTES=1234\nPGSSLMODE=require\n`,
      );
      const millrace = MillraceProcess.spawn(dataDir, AS_A_USER, 'start-split');
      await eventually(
        () => millrace.text,
        (text) => /The admin key is in|^millrace: /m.test(text),
        170,
      );
      expect(millrace.text).toContain(`\n  ${directory}/.env sets MILLRACE_MODULES, `);
      // Each process that reads the file warns.
      expect(millrace.text.match(/PGSSLMODE has no effect/g)).toHaveLength(1);
      const [, child] = /^ {2}access +(\S+)$/m.exec(millrace.text)!;
      const metrics = await fetch(`${child}/metrics`, {
        headers: { authorization: `Bearer ${KEY}` },
      });
      expect(await metrics.text()).toContain('millrace_disk_reserve_bytes 1234\n');
      expect(await millrace.end()).toBe(0);
    }));
});

describe("a developer's .env", () => {
  beforeEach(() => writeFile('.env', 'DATABASE_URL=mysql://secret@stranger/shop\n'));

  /** Runs a script as from a shell, without the variable that Jest has set. */
  async function runScript(text: string): Promise<string> {
    await writeFile('script.mjs', text);
    const env = { ...process.env, ...AS_A_USER, MILLRACE_URL: '', MILLRACE_MODULES: 'access' };
    return (await run(process.execPath, ['script.mjs'], { env })).stdout;
  }

  it('is named in the one line that refuses a start', () =>
    withDataDir(async (dataDir) => {
      const millrace = MillraceProcess.spawn(dataDir, AS_A_USER);
      expect(await millrace.exitCode()).toBe(1);
      expect(millrace.text).toMatch(
        /^millrace: DATABASE_URL must .*\/\.env sets DATABASE_URL\.\)\n$/,
      );
      expect(millrace.text).not.toContain('secret');
    }));

  it('is ignored by tests that filter the environment', () =>
    withDataDir(async (dataDir) => {
      // The modules are checked after the file is read, so no server has to start.
      const millrace = MillraceProcess.spawn(dataDir, { MILLRACE_MODULES: 'none' });
      expect(await millrace.exitCode()).toBe(1);
      expect(millrace.text).toMatch(/^millrace: MILLRACE_MODULES .*"none"\.\n$/);
    }));

  it('is ignored by tests that pass the environment on', async () => {
    const millrace = await RealMillrace.create(undefined, { MILLRACE_MODULES: 'access' });
    expect(millrace.url).toBeDefined();
    await millrace.remove();
  });

  it('is ignored by npm run demo, which delivers all four ways and fills the console', async () => {
    const demo = startDemo([], AS_A_USER);
    try {
      const output = await demo.outputUpTo('Ctrl-C ends');
      for (const kind of ['stream', 'queue', 'webhook', 'batch'])
        expect(output).toMatch(new RegExp(`${kind} +329 of 329 arrived unchanged`));
      expect(output).toContain('39 invoices in all, and 1 dead letter');
      const signIn = await fetch(/console: (\S+)/.exec(output)![1]!, { redirect: 'manual' });
      expect(signIn.status).toBe(303);
      const [url, key] = [/console: (\S+?)\/v1/, /key is (\S+)/].map((of) => of.exec(output)![1]!);
      const get = (path: string) => call({ url: url!, adminKey: key! }, 'GET', `/v1/${path}`);
      for (const list of ['tenants', 'sources', 'schedules', 'batch-jobs', 'keys'])
        expect(await get(list)).toMatchObject({
          data: expect.arrayContaining([expect.anything()]),
        });
      const groups = async () => JSON.stringify(await get('activity/groups?q=analytics'));
      await eventually(groups, (text) => text.includes('"state":"stuck"'), 180);
      expect(await demo.stop()).toBe(0);
      expect(existsSync(/files are in (.+)/.exec(output)![1]!)).toBe(false);
    } finally {
      await demo.stop();
    }
  });

  it('is ignored by the benchmarks', async () => {
    // This root has no bundler, which would change the bundle under other tests.
    await mkdir('scripts');
    await writeFile('package.json', '{ "scripts": { "start": "node scripts/start.mjs" } }');
    for (const name of ['build', 'bundle-code']) await writeFile(`scripts/${name}.mjs`, '');
    await writeFile('scripts/start.mjs', `import ${urlOf('test/support/run-millrace.mjs')};`);
    const output =
      await runScript(`import { Platform } from ${urlOf('bench/webhooks/platform.mjs')};
      const platform = await Platform.create({ root: process.cwd() });
      console.log(platform.origin);
      await platform.remove();`);
    expect(output).toContain('http://127.0.0.1:');
  });
});
