import { exec, execFile } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { Millrace } from '@millrace/client';

import { commandLineOf, isRunning } from '#platform/running-processes.js';
import { START_SCRIPT } from '../docs/support/blocks.js';
import { pnpmProgram } from '../kafka/cached-tools.mjs';
import { downloadEnvironment } from '../support/certificates.mjs';
import { MillraceClient, uniqueName } from '../support/client.js';
import { eventually } from '../support/eventually.js';
import { startInstallation, type Installation } from '../support/installation.js';
import { produce } from '../support/produce.js';
import { Receiver } from '../support/receiver.js';
import { InstalledServer } from './support/installed-server.js';
import { KitProject } from './support/kit-project.js';
import { requestsForOwnNames, SHOW_REQUESTS } from './support/own-names.js';

const root = resolve(import.meta.dirname, '../..');

/** TypeScript compiles it once as ESM and once as CommonJS. */
const program = (topic: string) => `
  import { Millrace } from '@millrace/client';
  import { outbox } from '@millrace/client/outbox';
  import { verifyWebhook } from '@millrace/client/webhooks';

  const millrace = new Millrace();
  async function main() {
    const found = await millrace.topics.get('${topic}');
    // @ts-expect-error
    found.unknown;
    // @ts-expect-error
    () => millrace.request('PATCH', '/v1/topics');
    // @ts-expect-error
    () => millrace.request('PUT', '/v1/topics/{topic}', { body: { partitions: 'two' } });
    // @ts-expect-error
    () => new Millrace<{ paid: number }>().publish('orders', { type: 'paid', data: 'one' });
    const { topic } = await millrace.publish(found.name, { data: 1 });
    console.log(topic, typeof outbox, typeof verifyWebhook);
  }
  main();
`;

/** A plain kafkajs consumer whose first attempt fails. It is compiled in both ways too. */
const consumerProgram = (topic: string, brokers: readonly string[]) => `
  import { jobOf, withMillrace } from '@millrace/client/kafka';
  import { Kafka } from 'kafkajs';

  const plain = new Kafka({ brokers: ${JSON.stringify(brokers)}, logLevel: 0 });
  // @ts-expect-error
  () => withMillrace(plain, { concurrency: 'two' });
  const kafka = withMillrace(plain, {
    queue: { retry: { backoffSeconds: [] } },
    stableGroupId: true,
    startCheckSeconds: 600,
  });
  const consumer = kafka.consumer({ groupId: '${topic}' });
  async function main() {
    await consumer.connect();
    await consumer.subscribe({ topics: ['${topic}'], fromBeginning: true });
    await consumer.run({
      async eachMessage(payload) {
        const attempts = jobOf(payload)?.job.attempts;
        if (attempts === 1) throw new Error('The bank is down.');
        console.log(String(payload.message.value), attempts, kafka.millrace.status().ok);
        void consumer.disconnect();
      },
    });
  }
  main();
`;

/** The rest of the repository has Nest 12. */
const NEST_11 = '@nestjs/common@11.2.14 @nestjs/core@11.2.14 reflect-metadata@0.2.2 rxjs@7.8.2';

const TSC = [
  `node "${root}/node_modules/typescript/bin/tsc" --strict --module node16`,
  `--types node --typeRoots "${root}/node_modules/@types"`,
  '--experimentalDecorators --emitDecoratorMetadata',
].join(' ');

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

/** Its first handler fails once in an Observable, and then emits. Each line needs a part of Nest. */
const kafkaProgram = (topic: string, brokers: readonly string[]) => `
  import { MillraceServer, type MillraceContext } from '@millrace/nest/kafka';
  import { Controller, Module } from '@nestjs/common';
  import { NestFactory } from '@nestjs/core';
  import { ClientKafka, Ctx, EventPattern, KafkaContext, Payload } from '@nestjs/microservices';
  import { mergeMap, timer } from 'rxjs';

  const client = { brokers: ${JSON.stringify(brokers)}, logLevel: 0 };
  const kafka = new ClientKafka({ client, producerOnlyMode: true });
  let finish: () => void;

  @Controller()
  class Handlers {
    @EventPattern('${topic}')
    pay(@Payload() order: { total: number }, @Ctx() context: KafkaContext) {
      const { attempts } = (context as MillraceContext).getJob();
      console.log(order.total, context.getMessage().key, attempts);
      return timer(1).pipe(
        mergeMap(() => {
          if (attempts === 1) throw new Error('The bank is down.');
          return kafka.emit('${topic}.paid', order);
        }),
      );
    }

    @EventPattern('${topic}.paid')
    async ship(@Ctx() context: KafkaContext) {
      const work = (context as MillraceContext).getWorkContext();
      console.log('millrace-causationid' in context.getMessage().headers!);
      finish();
      await new Promise((resolve) => work.stopping.addEventListener('abort', resolve));
      console.log('handled');
    }

    onModuleDestroy() {
      console.log('destroyed');
    }
  }

  @Module({ controllers: [Handlers] })
  class App {}

  async function main() {
    const strategy = new MillraceServer(
      { client, consumer: { groupId: '${topic}' }, subscribe: { fromBeginning: true } },
      {
        queue: { retry: { backoffSeconds: [] } },
        stableGroupId: true,
        adoptTopics: true,
        startCheckSeconds: 600,
      },
    );
    const error = (text: unknown) => {
      const [, message] = /^Attempt 1 .*Error: (.*)/.exec(String(text)) ?? [];
      if (message) console.log(message);
    };
    const logger = { log() {}, warn() {}, error };
    const app = await NestFactory.createMicroservice(App, { strategy, logger });
    await app.listen();
    await new Promise<void>((resolve) => {
      finish = resolve;
      kafka.emit('${topic}', { key: 'ada', value: { total: 12 } });
    });
    await kafka.close();
    // Unlike close(), a signal calls the modules' hooks before it closes the server.
    app.enableShutdownHooks(['SIGUSR2']);
    process.on('SIGUSR2', () => {});
    process.kill(process.pid, 'SIGUSR2');
  }
  main();
`;

const SLOW_MS = 600_000;
let packed: string;
let server: string;
let libraries: readonly string[];

beforeAll(async () => {
  packed = await mkdtemp(join(tmpdir(), 'millrace-tarballs-'));
  await promisify(execFile)(process.execPath, [join(root, 'scripts/packages.mjs'), packed]);
  const tarballs = (await readdir(packed)).map((name) => join(packed, name));
  server = tarballs.find((path) => /millrace-\d[^/]*\.tgz$/.test(path))!;
  libraries = tarballs.filter((path) => path !== server);
}, SLOW_MS);

afterAll(() => rm(packed, { recursive: true, force: true }));

describe('the tarballs of the libraries, installed in an empty folder', () => {
  let installation: Installation;
  let folder: string;
  let topic: string;

  const run = (command: string, cwd = folder) =>
    new Promise<string>((done, fail) => {
      const env = {
        ...downloadEnvironment(),
        MILLRACE_URL: installation.url('GET', '/'),
        MILLRACE_API_KEY: installation.adminKey,
      };
      exec(command, { cwd, env }, (error, output) =>
        error ? fail(new Error(error.message + output)) : done(output),
      );
    });

  beforeAll(async () => {
    installation = await startInstallation('together');
    const client = new MillraceClient(installation);
    topic = await client.createTopic();
    folder = await mkdtemp(join(tmpdir(), 'millrace-user-'));
    await writeFile(join(folder, 'package.json'), '{}');
    await run(`npm install --prefer-offline --no-audit ${libraries.join(' ')} ${NEST_11}`);
    for (const extension of ['mts', 'cts']) {
      const own = await client.createTopic({ partitions: 1 });
      const queue = await client.createQueue(own, { start: 'earliest' });
      await writeFile(join(folder, `a.${extension}`), program(topic));
      await writeFile(join(folder, `nest.${extension}`), nestProgram(own, queue));
    }
    await run(`${TSC} a.mts a.cts nest.mts nest.cts`);
  }, 400_000);

  afterAll(async () => {
    await installation.stop();
    await rm(folder, { recursive: true, force: true });
  });

  it('work as ESM and CommonJS, with types and without kafkajs', async () => {
    expect(await readdir(join(folder, 'node_modules'))).not.toContain('kafkajs');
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

  it(
    'serve a kafkajs consumer as ESM and CommonJS, with types',
    async () => {
      const cwd = await mkdtemp(join(packed, 'kafkajs-'));
      const tarball = libraries.find((path) => /-client-\d/.test(path))!;
      const { brokers } = installation.kafka;
      await writeFile(join(cwd, 'package.json'), '{}');
      await run(`npm install --prefer-offline --no-audit ${tarball} kafkajs@2.2.4`, cwd);
      for (const name of ['a.mts', 'a.cts']) {
        const own = await new MillraceClient(installation).createTopic({ partitions: 1 });
        await produce(brokers, own, [{ value: 'order' }]);
        await writeFile(join(cwd, name), consumerProgram(own, brokers));
      }
      await run(`${TSC} a.mts a.cts`, cwd);
      for (const name of ['a.mjs', 'a.cjs'])
        expect(await run(`node --no-experimental-require-module ${name}`, cwd)).toBe(
          'order 2 true\n',
        );
    },
    SLOW_MS,
  );

  it.each(['9.4.3', '10.4.22', '11.2.12'])(
    'run a worker, and the handlers of a Kafka service, on Nest %s',
    async (version) => {
      const cwd = await mkdtemp(join(packed, 'nest-'));
      const nest = ['common', 'core', 'microservices'].map((name) => `@nestjs/${name}@${version}`);
      const packages = [...libraries, ...nest, 'kafkajs@2.2.4', 'reflect-metadata@0.1.14'];
      const client = new MillraceClient(installation);
      const own = await client.createTopic({ partitions: 1 });
      const queue = await client.createQueue(own, { start: 'earliest' });
      const service = kafkaProgram(uniqueName('orders'), installation.kafka.brokers);
      await writeFile(join(cwd, 'package.json'), '{}');
      await writeFile(join(cwd, 'worker.cts'), nestProgram(own, queue));
      await writeFile(join(cwd, 'service.cts'), service);
      await run(`npm install --prefer-offline --no-audit ${packages.join(' ')}`, cwd);
      // As in Nest's own template. Its types name the packages of all other transports.
      await run(`${TSC} --skipLibCheck worker.cts service.cts`, cwd);
      expect(await run('node worker.cjs', cwd)).toBe('handled\nclosed\n');
      const lines = (await run('node service.cjs', cwd)).trim().split('\n');
      expect(lines).toEqual([
        '12 ada 1',
        'The bank is down.',
        '12 ada 2',
        'true',
        'handled',
        'destroyed',
      ]);
    },
    SLOW_MS,
  );

  it(
    'ask no registry for a name of ours, also if each is installed alone',
    async () => {
      for (const tarball of [server, ...libraries]) {
        const cwd = await mkdtemp(join(packed, 'alone-'));
        await writeFile(join(cwd, 'package.json'), '{}');
        const install = `npm install --prefer-offline --no-audit --package-lock-only ${SHOW_REQUESTS}`;
        expect(requestsForOwnNames(await run(`${install} ${tarball} 2>&1`, cwd))).toEqual([]);
      }
    },
    SLOW_MS,
  );

  it('bring their commands', async () => {
    expect(await run('npx --no -- millrace topics')).toContain(topic);
    expect(await run('npx --no -- millrace-broker --help')).toContain('--port');
  });

  it('name the package of the server, and find it once it is there', async () => {
    const serve = 'node node_modules/@millrace/cli/bin/millrace.mjs serve --port none';
    await expect(run(serve)).rejects.toThrow('install the tarball of the package `millrace`');
    await run(`npm install --prefer-offline --no-audit --ignore-scripts --omit=optional ${server}`);
    await expect(run(serve)).rejects.toThrow('MILLRACE_HTTP_PORT must be a port');
  });
});

/** Starts the server, gets one event by all four ways, and stops it. @returns its command line */
async function expectToServe(installed: InstalledServer, receiver: Receiver): Promise<string> {
  const options = ['--files-dir=files', '--webhook-allow-cidrs=127.0.0.0/8'];
  const { url, pid, millrace, stop } = await installed.serve(...options);
  const read = (path: string) => readFile(join(installed.home, path), 'utf8');
  await eventually(async () => (await fetch(`${url}/readyz`)).ok, Boolean, 180);
  await millrace('topics create orders --partitions 1');
  const ways = ['stream', 'queue', `webhook --endpoint ${receiver.url}`, 'batch --files file:lake'];
  for (const way of ways)
    await millrace(`subscriptions create ${way.split(' ')[0]} --topic orders --kind ${way}`);
  const client = new Millrace({ url, apiKey: (await read('.millrace/admin.key')).trim() });
  await client.publish('orders', { data: 'parcel' });

  const seen: unknown[] = [];
  for await (const { event } of client.subscribe('stream')) {
    seen.push(event.data);
    break;
  }
  const worked = new AbortController();
  const work = async ({ event }: { event: { data?: unknown } }) => {
    seen.push(event.data);
    worked.abort();
  };
  await client.work('queue', work, { signal: worked.signal });
  expect(seen).toEqual(['parcel', 'parcel']);
  expect(String((await receiver.received(1))[0]!.body)).toContain('parcel');
  await millrace('subscriptions flush batch');
  const files = await readdir(join(installed.home, 'files'), { recursive: true });
  const parquet = files.filter((name) => name.endsWith('.parquet'));
  expect(parquet).toHaveLength(1);
  expect(await read(`files/${parquet[0]}`)).toMatch(/^PAR1[^]+PAR1$/);
  for (const path of ['/console', '/openapi.json'])
    expect((await fetch(url + path)).status).toBe(200);

  expect(await installed.run('backup', 'backup.tar.gz')).toContain('Wrote');

  const pidFiles = ['.millrace/postgres/postmaster.pid', '.millrace/broker.pid'];
  const servers = (await Promise.all(pidFiles.map(read))).map((text) => Number.parseInt(text, 10));
  const commandLine = await commandLineOf(pid);
  expect(await stop()).toBe(0);
  expect(servers.filter(isRunning)).toEqual([]);
  return commandLine ?? '';
}

// npm has both versions of Node under these names only for Linux.
const onLinux = process.platform === 'linux' ? describe : describe.skip;

onLinux('the tarball of the server, installed in an empty folder without scripts', () => {
  let installed: InstalledServer | undefined;
  let receiver: Receiver;

  beforeEach(async () => {
    installed = undefined;
    receiver = await Receiver.listen();
  });

  afterEach(async () => {
    await installed?.remove();
    await receiver.close();
  });

  it(
    'serves from a global, read-only folder of npm',
    async () => {
      const global = ['npm', 'install', '--global', '--prefix=.'];
      const install = [...global, '--prefer-offline', '--no-audit', '--ignore-scripts'];
      installed = await InstalledServer.install([...install, server]);
      await installed.makeReadOnly();
      await expectToServe(installed, receiver);
      expect(await readdir(join(installed.home, '.millrace'))).toContain('postgres-programs');
    },
    SLOW_MS,
  );

  it(
    'serves from a folder of pnpm, with the flags of npm start',
    async () => {
      const install = [await pnpmProgram(), 'add', '--prefer-offline', '--ignore-scripts'];
      installed = await InstalledServer.install([...install, server]);
      const commandLine = await expectToServe(installed, receiver);
      expect(commandLine.match(/--[\w=-]+/g)).toEqual(START_SCRIPT.match(/--[\w=-]+/g));
    },
    SLOW_MS,
  );
});

onLinux('millrace/testing, installed in a project with its own servers and .env', () => {
  let project: KitProject;

  beforeAll(async () => {
    project = await KitProject.install([
      server,
      libraries.find((path) => /-client-\d/.test(path))!,
    ]);
  }, SLOW_MS);

  afterEach(() =>
    eventually(
      () => project.leftovers(),
      ({ length }) => length === 0,
    ),
  );
  afterAll(() => project.remove());

  it('leaves nothing when the runner is killed while the data is prepared', async () => {
    const runner = project.startRunner();
    await eventually(
      () => project.leftovers(),
      (all) => all.join().includes('initdb'),
    );
    process.kill(-runner.pid!, 'SIGKILL');
  });

  it('works in parallel first uses, in Jest with its default timeout and fake timers', async () => {
    expect(await project.prepared()).toEqual([]);
    expect(await project.run('npx jest --maxWorkers=2 --no-cache')).toMatch(/Tests: +2 passed/);
    expect(await project.prepared()).toHaveLength(1);
  });

  it('works in Vitest, and in node:test as ESM and as CommonJS without stop', async () => {
    const before = await project.prepared();
    expect(await project.run('npx vitest run vitest')).toMatch(/Tests +1 passed/);
    const node = 'node --no-experimental-require-module --test node.test.mjs node.test.cjs';
    const output = await project.run(node);
    expect(output).toContain('pass 2');
    expect(new Set(output.match(/(?<=new key )\S+/g)).size).toBe(4);
    expect(await project.prepared()).toEqual(before);
  });

  it('leaves nothing when the runner is killed in a test', async () => {
    const runner = project.startRunner();
    await once(runner, 'message');
    expect((await project.leftovers()).join()).toContain('bin/postgres');
    process.kill(-runner.pid!, 'SIGKILL');
  });

  it('refuses a folder that other users can write', async () => {
    await chmod(project.home, 0o777);
    await expect(project.run('node node.test.mjs')).rejects.toThrow('is not private');
  });
});
