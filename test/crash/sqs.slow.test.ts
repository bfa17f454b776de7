import { setTimeout as pause } from 'node:timers/promises';
import type { SQSServiceException } from '@aws-sdk/client-sqs';

import { eventually } from '../support/eventually.js';
import { freshDatabase } from '../support/fresh-database.js';
import { untilJoined } from '../support/joined.js';
import type { SqsCredentials } from '../support/sqs.js';
import { untilPasses } from '../support/until-passes.js';
import { BrokerProcess } from './support/broker-process.js';
import { Load, type Target } from './support/load.js';
import { RealMillrace } from './support/real-millrace.js';
import { call } from './support/rest.js';
import { TcpProxy } from './support/tcp-proxy.js';
import { SqsClients, WatchedSqsQueue } from './support/watched-sqs-queue.js';
import { Workers } from './support/workers.js';

const LARGEST_BACKLOG = 100;
const DELETES_BETWEEN = 50;
const EMPTY = { $metadata: expect.objectContaining({ httpStatusCode: 200 }) as object };

let broker: BrokerProcess;
let postgres: TcpProxy;
let settings: Record<string, string>;
let millrace: RealMillrace;
let clients: SqsClients;
const afterAllTests: (() => unknown)[] = [];
const afterThisTest: (() => unknown)[] = [];

async function startInstance(): Promise<RealMillrace> {
  const instance = await RealMillrace.create(undefined, settings);
  afterAllTests.unshift(() => instance.remove());
  return instance;
}

beforeAll(async () => {
  const database = await freshDatabase();
  const url = new URL(database.url);
  postgres = await TcpProxy.start(url.hostname, Number(url.port || 5432));
  broker = await BrokerProcess.start();
  afterAllTests.push(
    () => postgres.stop(),
    () => broker.remove(),
    () => database.drop(),
  );
  url.host = `127.0.0.1:${postgres.ownPort}`;
  settings = {
    DATABASE_URL: url.href,
    KAFKA_BROKERS: broker.address,
    MILLRACE_ENCRYPTION_KEY: Buffer.alloc(32, 7).toString('base64'),
  };
  millrace = await startInstance();
  const rights = { scopes: ['publish', 'consume', 'manage'], sqs: true };
  clients = new SqsClients(await call<SqsCredentials>(millrace, 'POST', '/v1/keys', rights));
  afterAllTests.unshift(() => clients.destroy());
});
afterEach(() => Promise.all(afterThisTest.splice(0).map(async (stop) => stop())));
afterAll(async () => {
  for (const cleanUp of afterAllTests) await cleanUp();
});

const createQueue = (name: string, attributes?: Record<string, string>) =>
  WatchedSqsQueue.create(clients, millrace, name, attributes);

/** Sends to `entry`, while workers empty `exit`. */
function startTraffic(target: Target, entry: WatchedSqsQueue, exit = entry) {
  let hasEnded = false;
  const workers = new Workers(exit, [target]);
  const load = new Load(target, {
    topic: entry.name,
    keys: 12,
    batch: 3,
    pauseMs: 400,
    isAhead: (count) => count - exit.finished > LARGEST_BACKLOG,
    // After a failed test, retries would keep Jest from ending.
    send: (events) => (hasEnded ? new Promise(() => {}) : entry.send(target, events)),
  });
  // Not awaited: senders wait for a Millrace that is down, which would hide the test's error.
  afterThisTest.push(
    () => (hasEnded = true),
    () => void load.stop(),
    () => workers.stop(),
  );
  return { workers, load, faults: async () => workers.drain(await load.stop()) };
}

function repeat(step: () => Promise<void>, pauseMs: number): void {
  const ended = new AbortController();
  const running = (async () => {
    while (!ended.signal.aborted) await step().then(() => pause(pauseMs));
  })();
  afterThisTest.push(
    () => ended.abort(),
    () => running,
  );
}

/** Each message fails in one queue, becomes a dead letter in a second, and is moved to a third. */
async function startRedrives() {
  const [dead, moved] = await Promise.all([createQueue('dead'), createQueue('moved')]);
  const RedrivePolicy = JSON.stringify({ deadLetterTargetArn: dead.arn, maxReceiveCount: 1 });
  const failing = await createQueue('failing', { RedrivePolicy });
  repeat(async () => {
    const { messages } = await failing.receive(millrace, 10);
    // The lease of the first one expires.
    if (messages.length > 1) await failing.settle(millrace, 'nack', messages.slice(1));
  }, 50);
  repeat(() => dead.moveTo(millrace, moved), 300);
  const { workers, load } = startTraffic(millrace, failing, moved);
  async function faults() {
    // A crash may repeat a message on its way, so one copy of each body must arrive.
    const sent = (await load.stop()).map((each) => ({ ...each, partition: 0 }));
    return (await workers.drain(sent)).filter((fault) => !fault.includes('came back'));
  }
  return { workers, faults };
}

type Traffic = Awaited<ReturnType<typeof startRedrives>>;
const flow = (all: readonly Traffic[]) =>
  Promise.all(all.map(({ workers }) => workers.flow(DELETES_BETWEEN)));
const faultsOf = async (all: readonly Traffic[]) =>
  (await Promise.all(all.map(({ faults }) => faults()))).flat();

/** Stops an instance while a long poll waits in it. */
async function terminate(instance: RealMillrace, { url: QueueUrl }: WatchedSqsQueue) {
  const poll = (WaitTimeSeconds: number) =>
    clients.of(instance).receiveMessage({ QueueUrl, WaitTimeSeconds });
  const dueAt = performance.now() + 20_000;
  const waiting = poll(20).then(
    (answer) => ({ answer, isEarly: performance.now() < dueAt }),
    String,
  );
  // A later poll has ended, so the first one has arrived.
  await poll(1);
  expect(await instance.stop('SIGTERM')).toBe(0);
  expect(await waiting).toEqual({ answer: EMPTY, isEarly: true });
}

describe('the SQS front', () => {
  it('keeps its promises through a kill -9 of Millrace and the broker', async () => {
    const queues = await Promise.all([createQueue('killed'), createQueue('killed.fifo')]);
    const all = [await startRedrives(), ...queues.map((queue) => startTraffic(millrace, queue))];
    await flow(all);
    await Promise.all([millrace.kill('application'), broker.goAway('refuses')]);
    await broker.comeBack('refuses');
    await millrace.start();
    await flow(all);
    expect(await faultsOf(all)).toEqual([]);
  }, 600_000);

  // Each in turn, so that the owner of each queue is among them.
  it('gives no error to the clients of one instance while the other one stops', async () => {
    const [second, idle, ...queues] = await Promise.all([
      startInstance(),
      createQueue('idle'),
      createQueue('handed'),
      createQueue('handed.fifo'),
    ]);
    const target = { url: second.url, adminKey: second.adminKey };
    const all = queues.map((queue) => startTraffic(target, queue));
    await flow(all);
    await terminate(millrace, idle);
    await flow(all);
    await millrace.start();
    await untilJoined(millrace.url!);
    target.url = millrace.url;
    await flow(all);
    await terminate(second, idle);
    await flow(all);
    expect(await faultsOf(all)).toEqual([]);
    expect(queues.flatMap(({ errors }) => errors)).toEqual([]);
  }, 600_000);

  it('stores a message of a standard queue without Postgres', async () => {
    const [{ url: QueueUrl }, sqs] = [await createQueue('direct'), clients.of(millrace)];
    await postgres.goAway('refuses');
    const { MessageId } = await sqs
      .sendMessage({ QueueUrl, MessageBody: 'text' })
      .finally(() => postgres.comeBack('refuses'));
    const received = await eventually(
      () => sqs.receiveMessage({ QueueUrl, WaitTimeSeconds: 1 }),
      ({ Messages }) => Messages !== undefined,
    );
    expect(received.Messages).toMatchObject([{ MessageId, Body: 'text' }]);
  });

  it.each(['postgres', 'kafka'])(
    'returns an empty receive and refuses a send without %s',
    async (part) => {
      const [server, sqs] = [part === 'kafka' ? broker : postgres, clients.of(millrace)];
      const { url: QueueUrl } = await createQueue(`without-${part}.fifo`);
      const receive = () => sqs.receiveMessage({ QueueUrl, WaitTimeSeconds: 1 });
      const send = () =>
        sqs.sendMessage({
          QueueUrl,
          MessageBody: part,
          MessageGroupId: 'a',
          MessageDeduplicationId: 'a',
        });
      await server.goAway('refuses');
      try {
        const [received, refusal] = await Promise.all([
          receive(),
          send().catch((error: SQSServiceException) => error),
        ]);
        expect(refusal.$metadata.httpStatusCode).toBe(503);
        expect(received).toEqual(EMPTY);
      } finally {
        await server.comeBack('refuses');
      }
      await untilPasses(send);
      await eventually(receive, ({ Messages }) => Messages?.[0]?.Body === part);
    },
  );
});
