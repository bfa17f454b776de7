import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';

import { SQS } from '@aws-sdk/client-sqs';

import { canCompileJava } from '../kafka/apache-kafka.mjs';
import { hasGo, hasPython, sqsJars, sqsNode, sqsPython } from '../kafka/cached-tools.mjs';
import { eventually } from '../support/eventually.js';
import { untilPasses } from '../support/until-passes.js';
import { useMillrace } from '../support/use-millrace.js';
import { EXPECTED_FAILURES, RACE } from './moto/expected-failures.js';
import { runMotoTests } from './moto/run-moto-tests.js';

const ROOT = join(import.meta.dirname, '../..');
const PROGRAMS = join(import.meta.dirname, 'programs');
const REGION = 'us-east-1';
/** The first run downloads and compiles. */
const TIMEOUT_MS = 600_000;
/** Java's SDK computes the same sums, and throws if they differ. */
const SUMS = 'a21cadf9d5567464e5cb108ffcd3ee0b 0279858cfec77ce1a877c21f94ee5667';
const SEEN_BY_AN_SDK = `sent ${SUMS}
part 1 d19486eccf8e63ead2652c7f4b2ae18d
received ${SUMS}
seal 00ff
batch 9 9 InvalidParameterValue
deleted 9
large 1048576
missing AWS.SimpleQueueService.NonExistentQueue
exists QueueAlreadyExists
`;

const describeWithPython = (await hasPython()) ? describe : describe.skip;
const describeWithGo = (await hasGo()) ? describe : describe.skip;
const describeWithJdk = (await canCompileJava()) ? describe : describe.skip;

const millrace = useMillrace();
const stops: (() => Promise<unknown>)[] = [];
let env: NodeJS.ProcessEnv;
let sqs: SQS;

/** The environment of a program with a new key, and without the developer's settings for AWS. */
async function environmentFor(rights: object): Promise<NodeJS.ProcessEnv> {
  const json = { ...rights, sqs: true };
  const key = await millrace().must<Record<string, string>>('POST', '/v1/keys', { json });
  return {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('AWS_'))),
    AWS_ENDPOINT_URL: new URL(millrace().installation.url('POST', '/')).origin,
    AWS_ACCESS_KEY_ID: key.accessKeyId,
    AWS_SECRET_ACCESS_KEY: key.secretAccessKey,
    AWS_REGION: REGION,
    AWS_DEFAULT_REGION: REGION,
  };
}

async function outputOf(program: string, ...args: string[]): Promise<string> {
  const options = { cwd: PROGRAMS, env, timeout: TIMEOUT_MS };
  return (await promisify(execFile)(program, args, options)).stdout;
}

/** Starts a worker for this test. The result waits for a number of lines, and returns all. */
function startWorker(program: string, args: string[], workerEnv = env) {
  const child = spawn(program, args, { cwd: PROGRAMS, env: workerEnv, detached: true });
  const closed = once(child, 'close');
  const output = { lines: [] as string[], errors: '' };
  createInterface(child.stdout).on('line', (line) => output.lines.push(line));
  child.stderr.on('data', (text) => (output.errors += text));
  stops.push(() => {
    // The whole group, because Celery forks.
    if (child.exitCode === null) process.kill(-child.pid!, 'SIGKILL');
    return closed;
  });
  return async (count: number) => {
    await eventually(
      () => output,
      ({ lines }) => lines.length >= count,
    );
    return output.lines;
  };
}

/** Waits until the queue's worker has received all messages, and deleted all but `kept`. */
async function expectWorked(QueueName: string, kept = 0): Promise<void> {
  const { QueueUrl } = await sqs.getQueueUrl({ QueueName });
  await untilPasses(async () => {
    const { Attributes } = await sqs.getQueueAttributes({ QueueUrl, AttributeNames: ['All'] });
    expect(Attributes).toMatchObject({
      ApproximateNumberOfMessages: '0',
      ApproximateNumberOfMessagesNotVisible: String(kept),
    });
  });
}

beforeAll(async () => {
  env = await environmentFor({ scopes: ['publish', 'consume', 'manage'] });
  const credentials = {
    accessKeyId: env.AWS_ACCESS_KEY_ID!,
    secretAccessKey: env.AWS_SECRET_ACCESS_KEY!,
  };
  sqs = new SQS({ endpoint: env.AWS_ENDPOINT_URL, region: REGION, credentials });
});
afterEach(() => Promise.all(stops.splice(0).map((stop) => stop())));
afterAll(() => sqs.destroy());

describeWithGo("AWS's SDK for Go", () => {
  it(
    'gets sums, batches, 1 MiB and typed errors',
    async () => {
      // The SDK compiles faster without optimization.
      expect(await outputOf('go', 'run', '-gcflags=github.com/aws/...=-N -l', '.')).toBe(
        SEEN_BY_AN_SDK,
      );
    },
    TIMEOUT_MS,
  );
});

describeWithJdk("AWS's SDK for Java", () => {
  it(
    'gets sums, batches, 1 MiB and typed errors',
    async () => {
      const options = ['-XX:TieredStopAtLevel=1', '-cp', join(await sqsJars(), '*')];
      expect(await outputOf('java', ...options, 'WithJava.java')).toBe(SEEN_BY_AN_SDK);
    },
    TIMEOUT_MS,
  );
});

describe('on Node', () => {
  let folder: string;
  beforeAll(async () => {
    folder = await sqsNode();
    // In the repository, the programs would find Millrace's own Nest.
    await cp(PROGRAMS, folder, { recursive: true });
  }, TIMEOUT_MS);
  const startNode = (file: string, url: string) =>
    startWorker(process.execPath, [join(folder, file), url]);

  it('sqs-consumer deletes handled messages, and gets a failed one again', async () => {
    const { QueueUrl } = await sqs.createQueue({ QueueName: 'consumer' });
    const lines = startNode('with-sqs-consumer.cjs', QueueUrl!);
    await sqs.sendMessage({ QueueUrl, MessageBody: 'works' });
    await lines(1);
    await sqs.sendMessage({ QueueUrl, MessageBody: 'fails' });
    await expectWorked('consumer');
    expect(await lines(2)).toEqual(['works 1', 'fails 2']);
  });

  it('@ssut/nestjs-sqs sends and handles batches', async () => {
    const { QueueUrl } = await sqs.createQueue({ QueueName: 'nest' });
    const lines = await startNode('with-nestjs-sqs.cjs', QueueUrl!)(12);
    await expectWorked('nest');
    expect(lines.map(Number).sort((one, other) => one - other)).toEqual([...Array(12).keys()]);
  });
});

describeWithPython('on Python', () => {
  let python: string;
  beforeAll(async () => {
    const folder = await sqsPython();
    python = join(folder, 'bin/python');
    // Keeps compiled files out of the repository.
    env.PYTHONPYCACHEPREFIX = join(folder, 'compiled');
  }, TIMEOUT_MS);

  it('boto3 gets sums, batches, 1 MiB and typed errors', async () => {
    expect(await outputOf(python, 'with_boto3.py')).toBe(SEEN_BY_AN_SDK);
  });

  it("Celery's worker runs a task, retries, a countdown, and FIFO tasks once and in order", async () => {
    const worker = ['worker', '--concurrency=1', '--queues=celery,steps.fifo'];
    const printed = startWorker(python, ['-m', 'celery', '--quiet', '--app=tasks', ...worker]);
    await outputOf(python, 'tasks.py');
    const lines = await printed(6);
    await expectWorked('celery');
    await expectWorked('steps.fifo');
    const steps = ['step 1', 'step 2', 'step 3'];
    expect(lines.filter((line) => steps.includes(line))).toEqual(steps);
    expect(lines.sort()).toEqual(['countdown kept', 'retries 2', ...steps, 'sum 5']);
  });

  it("the shop's shipping works the paid orders, and goes on after a bad one", async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    await millrace().createQueue(topic, {
      id: 'shipping',
      filter: { exact: { type: 'order.paid' } },
    });
    await millrace().publish(topic, { id: '1', customer: 'ada' }, { type: 'order.placed' });
    await millrace().publish(topic, { id: '2' }, { type: 'order.paid' });
    await millrace().publish(topic, { id: '3', customer: 'bob' }, { type: 'order.paid' });
    const limited = await environmentFor({ scopes: ['consume'], subscriptions: ['shipping'] });
    const lines = startWorker(python, [join(ROOT, 'examples/shop/shipping.py')], {
      ...env,
      ...limited,
    });
    expect(await lines(2)).toEqual(['ready for paid orders', 'shipped 3 to bob']);
    await expectWorked('shipping', 1);
  });

  it(
    "moto's tests pass, except the listed ones, and the docs have their number",
    async () => {
      const expected = Object.values(EXPECTED_FAILURES).flat();
      const results = await runMotoTests(env, expected);
      const counted = results.filter(({ name }) => name !== RACE);
      const surprises = counted.filter(
        ({ name, outcome }) => (outcome === 'failed') !== expected.includes(name),
      );
      expect(surprises).toEqual([]);
      const passed = counted.filter(({ outcome }) => outcome === 'passed');
      const docs = await readFile(join(ROOT, 'docs/reference/sqs.md'), 'utf8');
      expect(/passes \d+ of \d+/.exec(docs)?.[0]).toBe(
        `passes ${passed.length} of ${results.length}`,
      );
    },
    TIMEOUT_MS,
  );
});
