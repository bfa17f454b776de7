import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { gunzipSync } from 'node:zlib';
import { Client } from 'pg';
import { Webhook } from 'standardwebhooks';

import { KafkaEventLog } from '#kafka/client/kafka-event-log.js';
import { keysState } from '#kafka/contracts/access.contracts.js';
import type { AuditEntry } from '#kafka/contracts/audit.contracts.js';
import { PartitionFollower } from '#kafka/transport/follow/partition-follower.js';
import { readStateRecord } from '#kafka/transport/state/state-record.js';
import { textHeaders } from '#kafka/transport/wire/headers.js';
import { MessageSigner } from '#kafka/transport/wire/message-signer.js';
import { TopicNames } from '#kafka/transport/wire/topic-names.js';
import { secretAccessKeyOf } from '#kits/auth/secret-access-key.js';
import { Cipher } from '#lib/encryption/cipher.js';
import { fingerprintOf } from '#lib/encryption/key-ring.js';
import type { EncryptionView } from '#modules/access/http/encryption.dto.js';
import type { CreatedKeyView } from '#modules/access/http/key.dto.js';
import { MillraceClient } from '../support/client.js';
import { startCommand } from '../support/command-line.js';
import { eventually } from '../support/eventually.js';
import { freshDatabase, newDatabaseName, type TestDatabase } from '../support/fresh-database.js';
import { untilJoined } from '../support/joined.js';
import { notificationsTopicOf } from '../support/notifications.js';
import { Receiver } from '../support/receiver.js';
import { S3StandIn } from '../support/s3-stand-in.js';
import { untilPasses } from '../support/until-passes.js';
import { LOG_LEVEL, logOutputOf } from '../support/server-logs.mjs';

const PROGRAM = join(import.meta.dirname, '../support/run-millrace.mjs');
const ADMIN_KEY = `mr_${'rotation'.padEnd(43, '0')}`;
const SECRET = `whsec_${Buffer.alloc(24, 5).toString('base64')}`;
const [OLD, NEW] = [Buffer.alloc(32, 1), Buffer.alloc(32, 2)];
const name = newDatabaseName();
const kafka = { brokers: [process.env['MILLRACE_TEST_KAFKA']!], prefix: `millrace.${name}.` };

let database: TestDatabase;
let dataDir: string;
let receiver: Receiver;
let s3: S3StandIn;
const sessions: Client[] = [];
const ended = new AbortController();

/** One of two processes, each with all modules. */
class Replica {
  /** Empty while it is down. */
  url = '';
  errors = '';
  private child: ChildProcess | undefined;
  readonly client = new MillraceClient({
    layout: 'together',
    adminKey: ADMIN_KEY,
    kafka,
    databaseUrlOf: () => database.url,
    url: (_, path) => this.url + path,
    stop: () => this.stop(),
  });

  /** Rejects with the process's standard error if it refuses to start. */
  async restart(...keys: Buffer[]): Promise<void> {
    await this.stop();
    const env = {
      ...process.env,
      DATABASE_URL: database.url,
      KAFKA_BROKERS: kafka.brokers[0],
      MILLRACE_KAFKA_PREFIX: kafka.prefix,
      MILLRACE_NOTIFICATIONS_TOPIC: notificationsTopicOf(kafka.prefix),
      MILLRACE_HTTP_PORT: '0',
      MILLRACE_DATA_DIR: await mkdtemp(join(dataDir, 'replica-')),
      MILLRACE_ADMIN_KEY: ADMIN_KEY,
      MILLRACE_ENCRYPTION_KEY: keys.map((key) => key.toString('hex')).join(','),
      MILLRACE_WEBHOOK_ALLOW_CIDRS: '127.0.0.0/8',
      MILLRACE_WEBHOOK_TENANT_ALLOW_CIDRS: '127.0.0.0/8',
      MILLRACE_FILES_ALLOW_CIDRS: '127.0.0.0/8',
      MILLRACE_LOG_LEVEL: LOG_LEVEL,
    };
    const child = fork(PROGRAM, { env, execArgv: [], stdio: ['ignore', 'pipe', 'pipe', 'ipc'] });
    logOutputOf('Millrace', child);
    this.child = child;
    this.errors = '';
    child.stderr!.on('data', (chunk) => (this.errors += String(chunk)));
    this.url = await new Promise<string>((resolve, reject) => {
      child.once('message', (message) => resolve((message as { url: string }).url));
      child.once('close', () => reject(new Error(this.errors)));
    });
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const { child } = this;
    this.url = '';
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    child.kill(signal);
    await once(child, 'exit');
  }

  command(line: string) {
    return startCommand(line, { env: { MILLRACE_URL: this.url, MILLRACE_API_KEY: ADMIN_KEY } });
  }

  /** On a busy machine, a process may answer a roll call late. */
  reaches(stage: EncryptionView['stage']): Promise<EncryptionView> {
    return untilPasses(async () => {
      const state = await this.client.must<EncryptionView>('GET', '/v1/encryption');
      if (state.stage !== stage) throw new Error(`not ${stage}: ${JSON.stringify(state)}`);
      return state;
    });
  }
}

const [a, b] = [new Replica(), new Replica()];

beforeAll(async () => {
  database = await freshDatabase(name);
  dataDir = await mkdtemp(join(tmpdir(), 'millrace-rotation-'));
  [receiver, s3] = await Promise.all([Receiver.listen(), S3StandIn.start()]);
});
afterAll(async () => {
  ended.abort();
  await Promise.all([a.stop('SIGKILL'), b.stop('SIGKILL'), ...sessions.map((each) => each.end())]);
  await Promise.all([receiver.close(), s3.stop(), database.drop()]);
  await rm(dataDir, { recursive: true, force: true });
});

/** Publishes through whichever process runs, until the end. @returns the acknowledged labels */
async function flow(): Promise<readonly string[]> {
  const acknowledged: string[] = [];
  for (let number = 0; !ended.signal.aborted; number += 1) {
    const label = `event-${number}-`;
    const { client } = (number % 2 === 0 && a.url) || !b.url ? a : b;
    const sent = client.call('POST', '/v1/topics/orders/events', { json: { label } });
    if ((await sent.catch(() => undefined))?.status === 202) acknowledged.push(label);
    await pause(100);
  }
  return acknowledged;
}

async function connect(sql = ''): Promise<Client> {
  const session = new Client({ connectionString: database.url });
  sessions.push(session);
  await session.connect();
  await session.query(sql);
  return session;
}

const untilBlocked = (session: Client, count: number) =>
  eventually(
    () =>
      session.query(`SELECT FROM pg_stat_activity WHERE datname = current_database()
        AND wait_event IN ('transactionid', 'tuple')`),
    ({ rowCount }) => rowCount! >= count,
  );

/** The records of API keys that compaction will keep. It throws unless the new key has signed all. */
async function lastKeyRecords() {
  const log = new KafkaEventLog({ ...kafka, ssl: false });
  const last = new Map<string, Parameters<typeof readStateRecord>[1]>();
  const follower = new PartitionFollower(log, {
    topic: new TopicNames(kafka.prefix).of(keysState),
    partition: 0,
    from: 'earliest',
    onRecord: ({ key, value, headers }) =>
      last.set(String(key), { key, value, headers: textHeaders(headers) }),
  });
  follower.start();
  await follower.caughtUp().finally(() => follower.stop());
  await log.close();
  return [...last.values()].map((each) => readStateRecord(keysState, each, new MessageSigner(NEW)));
}

describe('the encryption key', () => {
  it('is rotated by rolling restarts of two processes, while events flow', async () => {
    await Promise.all([a.restart(OLD), b.restart(OLD)]);
    for (const { url } of [a, b]) await untilJoined(url);
    const topic = await a.client.createTopic({ partitions: 2 }, 'orders');
    const webhook = { url: receiver.url, secret: SECRET, headers: { 'x-token': 'hush' } };
    const hook = `/v1/subscriptions/${await a.client.createWebhook(topic, webhook)}`;
    const files = { url: 's3://lake/events', format: 'ndjson', s3: s3.settings };
    const batch = { maxSeconds: 2, files };
    await a.client.must('PUT', '/v1/subscriptions/lake', { json: { topic, kind: 'batch', batch } });
    await a.client.must('POST', '/v1/batch-jobs', { json: { id: 'export', topic, files } });
    const queue = `/v1/queues/${await a.client.createQueue(topic)}`;
    const source = { topic: await a.client.createTopic(), provider: 'token', secrets: [SECRET] };
    await a.client.must('PUT', '/v1/sources/form', { json: source });
    const apiKey = await a.client.createKey({ scopes: ['manage'] });
    const sqsKey = await a.client.must<CreatedKeyView>('POST', '/v1/keys', {
      json: { scopes: ['consume'], sqs: true },
    });
    const flowing = flow();
    await b.reaches('idle');

    // All accept both keys.
    await a.restart(OLD, NEW);
    await b.reaches('distributing');
    await b.restart(OLD, NEW);
    await b.reaches('accepted');
    const { messages } = await eventually(
      () =>
        untilPasses(() =>
          b.client.must<{ messages: { receipt: string }[] }>('POST', `${queue}/receive`, {
            json: { leaseSeconds: 3_600 },
          }),
        ),
      (answer) => answer.messages.length > 0,
    );

    // All write with the new key. In between, each reads what the other one writes.
    await a.restart(NEW, OLD);
    await a.reaches('switching');
    expect(await a.command('encryption reencrypt').ended).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(`writes with the key ${fingerprintOf(OLD)}`),
    });
    const revoked = await a.client.createKey({ id: 'revoked', scopes: ['manage'] });
    await b.client.as(revoked).must('GET', '/v1/topics');
    await b.client.must('DELETE', '/v1/keys/revoked');
    await b.restart(NEW, OLD);
    const { modules } = await a.reaches('reencrypting');
    expect(modules.filter(({ remaining }) => remaining! > 0).map(({ module }) => module)).toEqual(
      expect.arrayContaining(['access', 'subscriptions', 'batches', 'sources']),
    );
    const json = { receipts: messages.map(({ receipt }) => receipt) };
    expect(await untilPasses(() => a.client.must('POST', `${queue}/ack`, { json }))).toMatchObject({
      results: [{ ok: true }],
    });

    // A change comes between the command's reading of a row and its lock. Then both processes die.
    for (const { url } of [a, b]) await untilJoined(url);
    const watcher = await connect();
    const hookLock = await connect(
      `BEGIN; SELECT FROM subscriptions.subscriptions WHERE kind = 'webhook' FOR UPDATE`,
    );
    const jobLock = await connect(`BEGIN; SELECT FROM batches.jobs FOR UPDATE`);
    const renaming = untilPasses(() => b.client.must('PATCH', hook, { json: { name: 'kept' } }));
    await untilBlocked(watcher, 1);
    const interrupted = a.command('encryption reencrypt --now');
    await untilBlocked(watcher, 3);
    await hookLock.query('COMMIT');
    await renaming;
    await untilPasses(async () => {
      const { rows } = await watcher.query(
        `SELECT version FROM subscriptions.subscriptions WHERE kind = 'webhook'`,
      );
      expect(rows).toEqual([{ version: 3 }]);
    });
    await Promise.all([a.stop('SIGKILL'), b.stop('SIGKILL')]);
    interrupted.interrupt();
    await Promise.all([interrupted.ended, jobLock.query('COMMIT')]);

    await Promise.all([
      expect(a.restart(NEW)).rejects.toThrow(
        `millrace: Stored data may need the encryption key with the fingerprint ${fingerprintOf(OLD)}`,
      ),
      b.restart(NEW, OLD),
    ]);
    const finish = (line: string, text: string) =>
      untilPasses(async () => {
        const { stdout, stderr } = await b.command(line).ended;
        expect(stdout + stderr).toContain(text);
      });
    await finish('encryption reencrypt', 'The old key must stay for receipts');
    await finish('encryption reencrypt --now', 'The old key may go');
    const secrets = (await lastKeyRecords()).map(
      ({ state }) => state && secretAccessKeyOf(new Cipher(NEW), state),
    );
    expect(secrets).toEqual([undefined, sqsKey.secretAccessKey, null]);

    // The old key goes.
    await a.restart(NEW);
    await b.stop();
    await a.reaches('idle');
    await a.client.as(apiKey).must('GET', '/v1/topics');
    expect((await a.client.as(revoked).call('GET', '/v1/topics')).status).toBe(401);
    expect(await a.client.must('GET', hook)).toMatchObject({ name: 'kept' });
    await untilPasses(() => a.client.must('POST', '/in/form', { key: SECRET, json: {} }));
    await a.client.must('POST', '/v1/topics/orders/events', { json: { label: 'last' } });
    ended.abort();

    const labels = [...(await flowing), 'last'];
    const missingIn = (bodies: Iterable<Buffer>) => {
      const text = Buffer.concat([...bodies]).toString();
      return labels.filter((label) => !text.includes(label));
    };
    const lost = () => [
      ...missingIn(receiver.requests.map(({ body }) => body)),
      ...missingIn(
        [...s3.objects].flatMap(([url, file]) => (url.endsWith('.gz') ? [gunzipSync(file)] : [])),
      ),
    ];
    await eventually(lost, ({ length }) => length === 0, 120);
    for (const { body, headers } of receiver.requests) {
      expect(headers['x-token']).toBe('hush');
      const signature = new Webhook(SECRET).sign(
        String(headers['webhook-id']),
        new Date(Number(headers['webhook-timestamp']) * 1_000),
        body,
      );
      expect(headers['webhook-signature']).toBe(signature);
    }
    expect(
      JSON.stringify(await a.client.must('GET', `${hook}/attempts?status=failed`)),
    ).not.toContain('DECRYPTION_FAILED');
    const { rows } = await watcher.query(`SELECT uid, definition FROM batches.jobs`);
    const [{ uid, definition }] = rows;
    expect(new Cipher(NEW).decrypt(definition.files.s3.encryptedCredentials, uid)).toContain(
      s3.settings.secretAccessKey,
    );
    await untilPasses(async () => {
      const { data } = await a.client.must<{ data: AuditEntry[] }>('GET', '/v1/activity/audit');
      expect(JSON.stringify(data)).not.toContain(sqsKey.secretAccessKey);
      expect(data.map(({ action, subject }) => [action, subject.id])).toEqual(
        expect.arrayContaining([
          ['encryption-key.rotated', fingerprintOf(NEW)],
          ['encryption-key.retired', fingerprintOf(OLD)],
        ]),
      );
    });
    const { data } = await a.client
      .as(apiKey)
      .must<{ data: AuditEntry[] }>('GET', '/v1/activity/audit');
    expect(data.filter(({ subject }) => subject.type === 'encryption-key')).toEqual([]);
  }, 900_000);
});
