/** The built client on each runtime that docs/reference/node.md names. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';

import { build } from 'rolldown';

import { npmPackages } from '../kafka/cached-tools.mjs';
import { eventually } from '../support/eventually.js';
import { useMillrace } from '../support/use-millrace.js';

const millrace = useMillrace();

const ROUND = { worked: [1, 2, 3], read: [1, 2, 3] };
const VERIFIED = ['é', 401];
const env = {
  ...process.env,
  NODE_ENV: 'production',
  NEXT_TELEMETRY_DISABLED: '1',
  DENO_NO_UPDATE_CHECK: '1',
  DO_NOT_TRACK: '1',
};

let cwd = '';
const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).toReversed()) await cleanup();
});

const run = (program: string, ...args: string[]) =>
  promisify(execFile)(program, args, { cwd, env, timeout: 170_000 });

function write(path: string, text: string): void {
  mkdirSync(dirname(join(cwd, path)), { recursive: true });
  writeFileSync(join(cwd, path), text);
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

/** Makes a project beside these packages, with the client, the round and a topic of its own. */
async function createProject(...packages: string[]): Promise<void> {
  cwd = mkdtempSync(join(await npmPackages(...packages, '--ignore-scripts'), 'project-'));
  cleanups.push(() => rmSync(cwd, { recursive: true }));
  cpSync(join(import.meta.dirname, '../../packages/client/dist'), join(cwd, 'client'), {
    recursive: true,
  });
  cpSync(join(import.meta.dirname, 'runtimes'), cwd, { recursive: true });
  await build({
    input: join(import.meta.dirname, 'runtimes/verify.mjs'),
    external: /^node:/,
    tsconfig: false,
    output: { file: join(cwd, 'verify.mjs') },
  });
  const { installation } = millrace();
  const url = new URL(installation.url('GET', '/v1/topics')).origin;
  const topic = await millrace().createTopic({ partitions: 1 });
  const settings = {
    options: { url, apiKey: installation.adminKey, maxPendingBytes: 100_000 },
    topic,
    queue: await millrace().createQueue(topic),
    stream: await millrace().createStream(topic),
    closedUrl: `http://127.0.0.1:${await freePort()}`,
  };
  write(
    'settings.mjs',
    `export const { ${Object.keys(settings).join()} } = ${JSON.stringify(settings)};`,
  );
  write('package.json', '{"type":"module"}');
}

/** The program in the package that npm has chosen for this machine. */
function programIn(scope: string, path: string): string {
  const folder = join(cwd, '../node_modules', scope);
  return join(folder, readdirSync(folder).sort()[0]!, path);
}

/** Calls the function of the round that the query names. */
const handlerFor = (path: string): string => `
  import * as steps from '${path}';
  const handle = async ({ url }) => Response.json(await steps[new URL(url).searchParams.get('step')]());`;

/** Starts a server whose requests share one client, and checks that none harms another. */
async function expectToServe(port: number, program: string, ...args: string[]): Promise<void> {
  const server = spawn(program, args, { cwd, env, stdio: ['ignore', 'ignore', 'inherit'] });
  const exited = once(server, 'exit');
  cleanups.push(() => server.kill('SIGKILL') && exited);
  const get = (step: string) => fetch(`http://127.0.0.1:${port}/?step=${step}`);
  const call = async (step: string) => (await get(step)).json();
  await eventually(() => get('refused').catch(() => undefined), Boolean);

  expect(await call('refused')).toMatchObject({ mayBeStored: program.endsWith('workerd') });
  expect(await call('round')).toEqual(ROUND);
  const overlapping = await Promise.all(Array.from({ length: 10 }, () => call('publish')));
  for (const offsets of overlapping as number[][])
    expect(offsets.map((offset) => offset - offsets[0]!)).toEqual([0, 1, 2]);
  await call('abandon');
  expect(await call('publish')).toHaveLength(3);
}

describe('the client', () => {
  it.each([
    ['deno@2.9.6', '@deno', 'deno', ['--allow-net']],
    ['bun@1.5.0', '@oven', 'bin/bun', []],
  ])('runs on %s', async (name, scope, path, flags) => {
    await createProject(name);
    write(
      'main.mjs',
      `import { round, refused } from './round.mjs';
       import { verify } from './verify.mjs';
       console.log(JSON.stringify([await round(), verify(), await refused()]));`,
    );
    const { stdout } = await run(programIn(scope, path), 'run', ...flags, 'main.mjs');
    expect(JSON.parse(stdout)).toEqual([
      ROUND,
      VERIFIED,
      { code: 'CLIENT.CONNECTION_FAILED', mayBeStored: false },
    ]);
  });

  it.each([
    ['2024-01-01', '[]'],
    ['2026-01-01', '["nodejs_compat"]'],
  ])('runs on workerd as of %s with the flags %s', async (date, flags) => {
    await createProject('workerd@1.20261211.1');
    const port = await freePort();
    const steps = flags === '[]' ? ['round.mjs'] : ['round.mjs', 'verify.mjs'];
    write('steps.mjs', steps.map((name) => `export * from './${name}';`).join(''));
    write('main.mjs', `${handlerFor('./steps.mjs')} export default { fetch: handle };`);
    const client = readdirSync(join(cwd, 'client')).filter((name) => name.endsWith('.js'));
    const modules = [
      'main.mjs',
      'steps.mjs',
      ...steps,
      'settings.mjs',
      ...client.map((name) => `client/${name}`),
    ];
    write(
      'config.capnp',
      `using Workerd = import "/workerd/workerd.capnp";
       const config :Workerd.Config = (
         sockets = [(name = "http", address = "127.0.0.1:${port}", service = "main")],
         services = [
           (name = "internet", network = (allow = ["local"])),
           (name = "main", worker = (
             compatibilityDate = "${date}", compatibilityFlags = ${flags},
             modules = [${modules.map((name) => `(name = "${name}", esModule = embed "${name}")`).join()}]))]);`,
    );
    await expectToServe(port, programIn('@cloudflare', 'bin/workerd'), 'serve', 'config.capnp');
    if (flags === '[]') return;
    expect(await (await fetch(`http://127.0.0.1:${port}/?step=verify`)).json()).toEqual(VERIFIED);
  });

  it('builds without a warning, and runs in an edge route of Next.js', async () => {
    await createProject('next@16.5.3', 'react@19.3.1', 'react-dom@19.3.1');
    write(
      'app/route.js',
      `${handlerFor('../round.mjs')} export const runtime = 'edge'; export const GET = handle;`,
    );
    const next = '../node_modules/next/dist/bin/next';
    const { stdout, stderr } = await run(process.execPath, next, 'build');
    expect(stdout + stderr).not.toContain('not supported in the Edge Runtime');
    const port = await freePort();
    await expectToServe(port, process.execPath, next, 'start', '-H', '127.0.0.1', '-p', `${port}`);
  });
});
