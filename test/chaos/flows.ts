import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';

import {
  checkDelivery,
  checkFiles,
  checkStoredOnce,
  lostEvents,
  type Acknowledged,
  type Arrived,
} from '../crash/checker/check-delivery.js';
import { checkWebhook } from '../crash/checker/check-webhook.js';
import type { LoadPlan } from '../crash/support/load.js';
import { createLoadTopic } from '../crash/support/real-millrace.js';
import { call } from '../crash/support/rest.js';
import { WatchedQueue } from '../crash/support/watched-queue.js';
import { SqsClients, WatchedSqsQueue } from '../crash/support/watched-sqs-queue.js';
import { Webhook } from '../crash/support/webhook.js';
import { Witness } from '../crash/support/witness.js';
import { Workers } from '../crash/support/workers.js';
import type { SqsCredentials } from '../support/sqs.js';
import { CommittingReader } from './committing-reader.js';
import type { Deployment } from './deployment.js';
import { startMovedService } from './moved-service.js';

/** The permissions of Millrace's user allow this name. */
export const TOPIC = 'topic-chaos';
/** An ordered queue hands out one event of a key per round trip, and must be able to catch up. */
const PLAN = { topic: TOPIC, keys: 10, pauseMs: 800 };
/** The other ways in have fewer publishers. */
const FEW = { ...PLAN, keys: 2 };
const SERVICE = { ...PLAN, topic: 'topic-service', keys: 6 };
/** A webhook may repeat events at any time of the run. The table counts them. */
const WHOLE_RUN = { writtenUntil: 0, from: 0, to: Infinity };

/** The receiving end of one delivery kind. */
export interface Receiver {
  readonly kind: string;
  /** All that has come so far, in that order. */
  received(): readonly { readonly messageId: string }[];
  check(acknowledged: readonly Acknowledged[]): readonly string[];
}

/** One way in, and the receivers of its events. */
export interface Flow {
  readonly plan: LoadPlan;
  readonly receivers: readonly Receiver[];
}

function rowsOf(file: string): Arrived[] {
  const lines = gunzipSync(readFileSync(file)).toString().trimEnd().split('\n');
  return lines.map((line) => {
    const { message_id: messageId, partition, offset, data } = JSON.parse(line);
    return { messageId, partition, offset, ...JSON.parse(data) };
  });
}

async function writeFiles(deployment: Deployment): Promise<Receiver> {
  const files = { url: 'file:lake', format: 'ndjson', partitionBy: 'none' };
  const json = { topic: TOPIC, kind: 'batch', start: 'earliest', batch: { maxSeconds: 2, files } };
  await call(deployment, 'PUT', '/v1/subscriptions/files', json);
  const folder = join(deployment.filesDir, 'lake/files');
  const read = new Set<string>();
  const rows: Arrived[] = [];
  const received = () => {
    // Names sort by partition and offset.
    const names = existsSync(folder) ? readdirSync(folder).sort() : [];
    for (const name of names) {
      if (read.has(name) || !name.endsWith('.ndjson.gz')) continue;
      read.add(name);
      rows.push(...rowsOf(join(folder, name)));
    }
    return rows;
  };
  return { kind: 'files', received, check: (acknowledged) => checkFiles(acknowledged, rows) };
}

async function subscribe(deployment: Deployment): Promise<Receiver[]> {
  await createLoadTopic(deployment.senior, TOPIC, ['stream']);
  const reader = new CommittingReader(deployment, 'stream');
  const queue = await WatchedQueue.create(deployment, TOPIC, { ordering: 'key', leaseSeconds: 5 });
  void new Workers(queue, [deployment], 'reliable');
  const { url, attempts } = await Witness.listen();
  await Webhook.create(deployment, 'webhook', { topic: TOPIC, url, settings: { ordering: 'key' } });
  const testimony = { ordered: true, attempts, deadLetters: [], disturbances: [WHOLE_RUN] };
  return [
    {
      kind: 'stream',
      received: () => reader.arrived,
      check: (all) => [...checkDelivery(all, reader.arrived).faults, ...reader.faults()],
    },
    { kind: 'queue', received: () => queue.received, check: (all) => queue.faults(all) },
    {
      kind: 'webhook',
      received: () => attempts,
      check: (all) => checkWebhook(all, testimony).faults,
    },
    await writeFiles(deployment),
  ];
}

/** Publishers that send each event twice, and a stream that shows what the topic has stored. */
async function storedOnce(
  deployment: Deployment,
  kind: 'scheduled' | 'deduplicated',
): Promise<Flow> {
  const [topic, isLater] = [`topic-${kind}`, kind === 'scheduled'];
  const deduplicationSeconds = isLater ? 0 : 3_600;
  await call(deployment, 'PUT', `/v1/topics/${topic}`, { partitions: 4, deduplicationSeconds });
  await call(deployment, 'PUT', `/v1/subscriptions/${kind}`, {
    topic,
    kind: 'stream',
    start: 'earliest',
  });
  const reader = new CommittingReader(deployment, kind);
  const { arrived } = reader;
  const check: Receiver['check'] = (all) => [
    ...reader.faults(),
    ...checkStoredOnce(all, arrived),
    ...(isLater ? [] : lostEvents(all, arrived)),
  ];
  return {
    plan: { ...FEW, topic, repeats: true, ...(isLater && { delaySeconds: 2 }) },
    receivers: [{ kind, received: () => arrived, check }],
  };
}

async function sqsFifo(deployment: Deployment): Promise<Flow> {
  const key = { scopes: ['publish', 'consume', 'manage'], sqs: true };
  const clients = new SqsClients(await call<SqsCredentials>(deployment, 'POST', '/v1/keys', key));
  const queue = await WatchedSqsQueue.create(clients, deployment, 'topic-sqs.fifo', {
    VisibilityTimeout: '5',
  });
  void new Workers(queue, [deployment], 'reliable');
  return {
    plan: { ...FEW, topic: queue.name, send: (events) => queue.send(deployment, events) },
    receivers: [{ kind: 'sqs', received: () => queue.received, check: (all) => queue.faults(all) }],
  };
}

/** Creates the topics and subscriptions, and starts their receivers. */
export async function createFlows(deployment: Deployment): Promise<Flow[]> {
  return [
    { plan: PLAN, receivers: await subscribe(deployment) },
    await storedOnce(deployment, 'scheduled'),
    await storedOnce(deployment, 'deduplicated'),
    await sqsFifo(deployment),
    {
      plan: SERVICE,
      receivers: [
        await startMovedService(deployment, SERVICE.topic, 'eachMessage'),
        await startMovedService(deployment, SERVICE.topic, 'eachBatch'),
      ],
    },
  ];
}
