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

/** The rest of the repository has Nest 12. */
const NEST_11 = '@nestjs/common@11.2.14 @nestjs/core@11.2.14 reflect-metadata@0.2.2 rxjs@7.8.2';

/** Its provider closes in the first hook of a stop, while its handler still runs. */
const nestProgram = (topic: string, queue: string) => `
  import { Millrace, type QueueMessage } from '@millrace/client';
  import { MillraceModule, QueueWorker } from '@millrace/nest';
  import { Injectable, Module } from '@nestjs/common';
  import { NestFactory } from '@nestjs/core';

  let close: () => void;

  @Injectable()
  class Worker {
    constructor(private readonly millrace: Millrace) {}

    @QueueWorker('${queue}')
    async work({ event }: QueueMessage<string>) {
      close();
      await this.millrace.request('GET', '/v1/topics');
      console.log(event.data);
    }

    onModuleDestroy() {
      console.log('closed');
    }
  }

  @Module({ imports: [MillraceModule.forRoot()], providers: [Worker] })
  class App {}

  async function main() {
    const app = await NestFactory.createApplicationContext(App, { logger: ['error'] });
    close = () => void app.close();
    await app.get(Millrace).publish('${topic}', { data: 'handled' });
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
    const client = new MillraceClient(installation);
    topic = await client.createTopic();
    folder = await mkdtemp(join(tmpdir(), 'millrace-user-'));
    await run(`node "${root}/scripts/packages.mjs" .`);
    const tarballs = (await readdir(folder)).map((name) => `./${name}`);
    await writeFile(join(folder, 'package.json'), '{}');
    await run(`npm install --prefer-offline --no-audit ${tarballs.join(' ')} ${NEST_11}`);
    for (const extension of ['mts', 'cts']) {
      const own = await client.createTopic({ partitions: 1 });
      const queue = await client.createQueue(own, { start: 'earliest' });
      await writeFile(join(folder, `a.${extension}`), program(topic));
      await writeFile(join(folder, `nest.${extension}`), nestProgram(own, queue));
    }
    const options = `--strict --module node16 --types node --typeRoots "${root}/node_modules/@types"`;
    const decorators = '--experimentalDecorators --emitDecoratorMetadata';
    const files = 'a.mts a.cts nest.mts nest.cts';
    await run(`node "${root}/node_modules/typescript/bin/tsc" ${options} ${decorators} ${files}`);
  }, 400_000);

  afterAll(async () => {
    await installation.stop();
    await rm(folder, { recursive: true, force: true });
  });

  it('work as ESM and CommonJS, with types', async () => {
    for (const name of ['a.mjs', 'a.cjs'])
      expect(await run(`node --no-experimental-require-module ${name}`)).toBe(
        `${topic} function function\n`,
      );
  });

  it.each(['nest.mjs', 'nest.cjs'])(
    'drain the worker of %s on Nest 11, without kafkajs',
    async (name) => {
      expect(await readdir(join(folder, 'node_modules'))).not.toContain('kafkajs');
      expect(await run(`node --no-experimental-require-module ${name}`)).toBe('handled\nclosed\n');
    },
  );

  it('bring their commands', async () => {
    expect(await run('npx --no -- millrace topics')).toContain(topic);
    expect(await run('npx --no -- millrace-broker --help')).toContain('--port');
  });
});
