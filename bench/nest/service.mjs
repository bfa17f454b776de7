/**
 * The service that `run.mjs` measures, in a process of its own. It loads its packages from the
 * checkout that is measured, and tells its parent when the measurement begins and ends.
 */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { floorServer } from './floor.mjs';

const [WARM_UP_MS, MEASURE_MS] = [5_000, 5_000];

const { root, transport, topic, group, brokers, millrace, load } = JSON.parse(process.argv[2]);
const installed = (name) => import(createRequire(join(root, 'package.json')).resolve(name));
const { partitions, concurrency, waitMs, records, perSecond, failures = 0 } = load;

let [handled, began, counted] = [0, undefined, undefined];
async function handle() {
  if (waitMs > 0) await sleep(waitMs);
  if (Math.random() < failures) throw new Error('It has failed this time.');
  const now = performance.now();
  handled += 1;
  began ??= now;
  if (counted === undefined && (now - began >= WARM_UP_MS || handled >= records / 2)) {
    counted = { now, handled };
    process.send('begun');
  }
  const isOver = !load.isUntimed && now - counted?.now >= MEASURE_MS * (perSecond ? 2 : 1);
  if (handled === records || isOver) {
    process.send({ records: handled - counted.handled, seconds: (now - counted.now) / 1000 });
    counted.now = Infinity;
  }
}

/** A queue's handle with its defaults, whose handlers return a result. */
async function work() {
  const { Millrace } = await import(join(root, 'packages/client/dist/index.js'));
  const queue = new Millrace(millrace).queue(group, { topic, adoptTopic: true });
  await queue.work(() => handle().then(() => ({ sent: handled })), { concurrency });
}

async function listen() {
  await installed('reflect-metadata');
  const { Controller, Module } = await installed('@nestjs/common');
  const { NestFactory } = await installed('@nestjs/core');
  const { EventPattern, ServerKafka, Transport } = await installed('@nestjs/microservices');
  const { MillraceServer } = await import(join(root, 'packages/nest/dist/kafka.js'));
  class Handlers {
    handle() {
      return handle();
    }
  }
  class App {}
  const { prototype } = Handlers;
  EventPattern(topic)(prototype, 'handle', Object.getOwnPropertyDescriptor(prototype, 'handle'));
  Controller()(Handlers);
  Module({ controllers: [Handlers] })(App);
  const options = {
    client: { brokers, logLevel: 0 },
    consumer: { groupId: group },
    subscribe: { fromBeginning: true },
    // The most that Nest's transport can run at once.
    run: { partitionsConsumedConcurrently: partitions },
  };
  const server = {
    nest: () => ({ transport: Transport.KAFKA, options }),
    millrace: () => ({
      strategy: new MillraceServer(options, { ...millrace, concurrency, adoptTopics: true }),
    }),
    floor: () => ({ strategy: floorServer(ServerKafka, options, topic, concurrency) }),
  }[transport]();
  const logger = failures === 0 && ['error'];
  await (await NestFactory.createMicroservice(App, { ...server, logger })).listen();
}

// An orderly end lets Node write a profile.
process.on('SIGTERM', () => process.exit());
await (load.isOrdinary ? work() : listen());
