/** `npm install git+file:///…` in an empty project, as docs/getting-started/installation.md has it. */
import { exec, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, cp, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

import { downloadEnvironment } from '../support/certificates.mjs';
import { eventually } from '../support/eventually.js';
import { requestsForOwnNames, SHOW_REQUESTS } from './support/own-names.js';

const root = resolve(import.meta.dirname, '../..');

const KIT_TEST = `
  import { Millrace } from '@millrace/client';
  import { startMillrace } from 'millrace/testing';

  const { client, stop } = await startMillrace();
  await client.topics.put('orders', {});
  // @ts-expect-error
  client.unknown;
  const { topic } = await client.publish('orders', { data: 1 });
  console.log(topic, client instanceof Millrace);
  await stop();
`;
const TSC = `node "${root}/node_modules/typescript/bin/tsc" --strict --module node20 --types node --typeRoots "${root}/node_modules/@types"`;

describe('Millrace, installed from a git URL', () => {
  let folder;
  let cwd;
  let installation;
  const running = [];

  const run = (command, options) =>
    new Promise((done, fail) => {
      exec(`${command} 2>&1`, { cwd, env: downloadEnvironment(), ...options }, (error, output) =>
        error ? fail(new Error(output)) : done(output),
      );
    });

  /** Starts a command as in another terminal, and waits until it has printed a text. */
  async function startUntil(command, text) {
    const child = spawn(command, {
      cwd,
      env: { PATH: process.env['PATH'] },
      shell: true,
      detached: true,
    });
    running.unshift({ child, closed: once(child, 'close') });
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (more) => (output += more));
    await eventually(
      () => output,
      () => output.includes(text) || child.exitCode !== null,
      170,
    );
    return output;
  }

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'millrace-git-'));
    // Under root, Postgres runs as another user.
    await chmod(folder, 0o755);
    cwd = join(folder, 'my-app');
    await mkdir(cwd);
    await writeFile(join(cwd, 'package.json'), '{}');
    // A repository of the work tree, so that the test also sees what is not committed yet.
    const git = `git --git-dir="${folder}/millrace/.git" -c user.name=test -c user.email=test@example.com`;
    await run(`git init -q ../millrace`);
    await run(`${git} --work-tree=. add --all && ${git} commit -qm test`, { cwd: root });
    installation = await run(
      `npm install --prefer-offline --no-audit ${SHOW_REQUESTS} git+file://${folder}/millrace`,
    );
  }, 900_000);

  afterAll(async () => {
    for (const { child, closed } of running) {
      if (child.exitCode === null) process.kill(-child.pid, 'SIGINT');
      await closed;
    }
    await rm(folder, { recursive: true, force: true });
  });

  it('has asked no registry for a name of ours', () => {
    expect(installation).toMatch(/^npm http .*kafkajs/m);
    expect(requestsForOwnNames(installation)).toEqual([]);
  });

  it("runs `millrace dev` with its console, and the quick start's program", async () => {
    const output = await startUntil('npx --no -- millrace dev', 'listens on');
    const [, url] = /listens on (\S+)/.exec(output) ?? [];
    expect([output, url]).toEqual([output, expect.any(String)]);
    expect((await fetch(`${url}/console`)).status).toBe(200);
    await cp(join(root, 'examples/quick-start/app.mjs'), join(cwd, 'app.mjs'));
    expect(await startUntil('node app.mjs', '12.5')).toContain('invoice for order 42: 12.5');
  });

  it("has the test kit, with types and the project's client", async () => {
    await writeFile(join(cwd, 'kit.mts'), KIT_TEST);
    await run(`${TSC} kit.mts`);
    expect(await run('node kit.mjs')).toBe('orders true\n');
  });
});
