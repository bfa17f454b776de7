import { exec } from 'node:child_process';
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

import { MillraceClient } from '../support/client.js';
import { startInstallation, type Installation } from '../support/installation.js';

const root = resolve(import.meta.dirname, '../..');

/** TypeScript compiles it once as ESM and once as CommonJS. */
const program = (topic: string) => `
  import { Millrace } from '@millrace/client';
  import { outbox } from '@millrace/client/outbox';
  import { verifyWebhook } from '@millrace/client/webhooks';

  const millrace = new Millrace();
  async function main() {
    const found = await millrace.request('GET', '/v1/topics/{topic}', { params: { topic: '${topic}' } });
    // @ts-expect-error
    found.unknown;
    // @ts-expect-error
    () => millrace.request('PATCH', '/v1/topics');
    // @ts-expect-error
    () => millrace.request('PUT', '/v1/topics/{topic}', { body: { partitions: 'two' } });
    const { topic } = await millrace.publish(found.name, { data: 1 });
    console.log(topic, typeof outbox, typeof verifyWebhook);
  }
  main();
`;

describe('the tarballs, installed in an empty folder', () => {
  let installation: Installation;
  let folder: string;
  let topic: string;

  const run = (command: string) =>
    new Promise<string>((done, fail) => {
      const env = {
        ...process.env,
        MILLRACE_URL: installation.url('GET', '/'),
        MILLRACE_API_KEY: installation.adminKey,
      };
      exec(command, { cwd: folder, env }, (error, output) =>
        error ? fail(new Error(error.message + output)) : done(output),
      );
    });

  beforeAll(async () => {
    installation = await startInstallation('together');
    topic = await new MillraceClient(installation).createTopic();
    folder = await mkdtemp(join(tmpdir(), 'millrace-user-'));
    await run(`node "${root}/scripts/packages.mjs" .`);
    const tarballs = (await readdir(folder)).map((name) => `./${name}`);
    await writeFile(join(folder, 'package.json'), '{}');
    await run(`npm install --prefer-offline --no-audit ${tarballs.join(' ')}`);
  }, 400_000);

  afterAll(async () => {
    await installation.stop();
    await rm(folder, { recursive: true, force: true });
  });

  it('work as ESM and CommonJS, with types', async () => {
    for (const name of ['a.mts', 'a.cts']) await writeFile(join(folder, name), program(topic));
    const options = `--strict --module node16 --types node --typeRoots "${root}/node_modules/@types"`;
    await run(`node "${root}/node_modules/typescript/bin/tsc" ${options} a.mts a.cts`);
    for (const name of ['a.mjs', 'a.cjs'])
      expect(await run(`node --no-experimental-require-module ${name}`)).toBe(
        `${topic} function function\n`,
      );
  });

  it('bring their commands', async () => {
    expect(await run('npx --no -- millrace topics')).toContain(topic);
    expect(await run('npx --no -- millrace-broker --help')).toContain('--port');
  });
});
