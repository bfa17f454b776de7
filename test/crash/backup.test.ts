import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';

import { Copier } from '#platform/backup/copier.js';
import { PostgresBackup } from '#platform/backup/postgres-backup.js';
import { startCommand } from '../support/command-line.js';
import { eventually } from '../support/eventually.js';
import { untilJoined } from '../support/joined.js';
import { Receiver } from '../support/receiver.js';
import { checkDelivery, lostEvents } from './checker/check-delivery.js';
import { Audience, characters, targets } from './support/audience.js';
import { Load } from './support/load.js';
import { readAll } from './support/read-all.js';
import { createLoadTopic, RealMillrace } from './support/real-millrace.js';
import { call } from './support/rest.js';
import { SlowConsumers } from './support/slow-consumers.js';
import { WatchedQueue } from './support/watched-queue.js';
import { askPostgres } from './support/embedded-postgres.js';

const TIME_LIMIT_MS = 600_000;
/** The load lasts as long as the backup. A quicker one would only leave more to deliver afterwards. */
const EVENTS_PER_SECOND = 10;
const HEAD_START = 200;

let millrace: RealMillrace;
let folder: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'millrace-backups-'));
  millrace = await RealMillrace.create(undefined, { MILLRACE_FILES_DIR: join(folder, 'files') });
});
afterAll(async () => {
  await millrace.remove();
  await rm(folder, { recursive: true });
});

const command = (name: string, file: string) =>
  startCommand([name, join(folder, file), '--data-dir', millrace.dataDir]).ended;

/** Loses the data directory of the stopped Millrace, and starts on a backup. */
async function startOn(file: string): Promise<void> {
  await rm(millrace.dataDir, { recursive: true });
  const restored = await command('restore', file);
  expect(restored).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^Restored the backup of \d{4}-/),
    stderr: expect.stringContaining('millrace confirm-restore'),
  });
  await millrace.start();
  await untilJoined(millrace.url!);
}

async function newPortalCode(): Promise<string> {
  const link = await call<{ url: string }>(millrace, 'POST', '/v1/tenants/acme/portal-links', {});
  return link.url.split('#code=')[1]!;
}

const openPortal = (code: string) =>
  call<{ token: string }>(millrace, 'POST', '/v1/portal/sessions', { code });

describe('a backup under load', () => {
  it(
    'delivers each earlier event by all four ways, before its end or after the restore',
    async () => {
      await createLoadTopic(millrace, 'orders', ['afterwards']);
      const invited = [characters.ordered, targets.stuck];
      const audience = await Audience.invite(millrace, 'orders', invited);
      const consumers = await SlowConsumers.start(millrace, 'orders', join(folder, 'files'));
      const began = performance.now();
      const isAhead = (count: number) =>
        count > HEAD_START + (EVENTS_PER_SECOND * (performance.now() - began)) / 1000;
      const load = new Load(millrace, { topic: 'orders', keys: 4, pauseMs: 40, isAhead });
      try {
        await consumers.begin();
        const flushed = load.count;
        await eventually(() => load.count > flushed + 100, Boolean, 120);
        let earlier = 0;
        const disturbance = await audience.during(async () => {
          earlier = load.count;
          expect(await command('backup', 'load.tar.gz')).toMatchObject({
            code: 0,
            stderr: expect.stringMatching(/Copying Postgres: [^]+Copying the events: /),
          });
          // The restored Millrace cannot know of later deliveries, so they do not count.
          const known = invited.map((each) => audience.witness(each).attempts.length);
          consumers.stopCounting();
          const atTheEnd = load.count;
          await eventually(() => load.count > atTheEnd + 10, Boolean);
          await load.stop();
          await call(millrace, 'DELETE', '/v1/subscriptions/afterwards');
          await consumers.stop();
          await millrace.stop();
          invited.forEach((each, at) => audience.witness(each).attempts.splice(known[at]!));
        });
        await startOn('load.tar.gz');
        await call(millrace, 'POST', '/v1/restore/confirm');

        const acknowledged = await load.stop();
        const restored = await readAll(millrace, 'afterwards');
        expect(checkDelivery(acknowledged.slice(0, earlier), restored).faults).toEqual([]);
        const kept = acknowledged.filter((event) => lostEvents([event], restored).length === 0);
        expect(kept.length).toBeLessThan(acknowledged.length);

        const before = consumers.missing(kept);
        expect(Object.values(before).map(({ length }) => length > 0)).toEqual([true, true, true]);
        await consumers.deliver(kept);
        await audience.drain(120);
        const ids = new Set(kept.map(({ messageId }) => messageId));
        for (const { attempts } of invited.map((each) => audience.witness(each)))
          attempts.push(...attempts.splice(0).filter(({ messageId }) => ids.has(messageId)));
        expect((await audience.check(kept, [disturbance])).faults).toEqual([]);
      } finally {
        void load.stop();
        await Promise.all([consumers.stop(), audience.leave()]);
      }
    },
    TIME_LIMIT_MS,
  );
});

describe('a running backup', () => {
  it('keeps every change out of Kafka between the copies of Postgres and the broker', async () => {
    const postgres = await PostgresBackup.connect(millrace.dataDir, new AbortController().signal);
    const copier = new Copier(
      millrace.dataDir,
      async ({ content }) => content && finished(Readable.from(content.chunks).resume()),
      () => undefined,
    );
    const outcomes = await postgres
      .copy(copier, () =>
        Promise.all(
          ['subscriptions.outbox', 'webhooks.inbox'].map((table) =>
            askPostgres(
              millrace.dataDir,
              `SET lock_timeout = 1; DELETE FROM ${table} WHERE false`,
            ).catch(String),
          ),
        ),
      )
      .finally(() => postgres.close());
    expect(outcomes).toEqual(Array(2).fill(expect.stringContaining('lock timeout')));
  });

  it('refuses a second one, and leaves no archive and no hold after kill -9', async () => {
    const program = join(import.meta.dirname, 'support/suspended-backup.mjs');
    const killed = join(folder, 'killed');
    await mkdir(killed);
    const holds = async () => [
      (await readdir(join(millrace.dataDir, 'kafka/snapshots'))).length,
      (await askPostgres(millrace.dataDir, 'SELECT FROM pg_replication_slots')).length,
      (
        await askPostgres(
          millrace.dataDir,
          `SELECT FROM pg_stat_activity WHERE application_name ~ 'backup'`,
        )
      ).length,
    ];
    const child = spawn(process.execPath, [program, killed, millrace.dataDir], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const ended = once(child, 'exit');
    try {
      await Promise.race([once(child.stdout, 'data'), ended]);
      expect(await holds()).toEqual([1, 1, 1]);
      expect(await command('backup', 'killed')).toMatchObject({
        code: 1,
        stderr: 'error: Another backup of this Millrace is running.\n',
      });
    } finally {
      child.kill('SIGKILL');
      await ended;
    }
    await eventually(holds, (counts) => counts.every((count) => count === 0));
    expect(await readdir(killed)).toEqual([expect.stringMatching(/^\..*\.partial$/)]);
    expect(await command('backup', 'killed')).toMatchObject({ code: 0 });
    expect(await readdir(killed)).toEqual([expect.stringMatching(/\.tar\.gz$/)]);
  });
});

describe('a backup of a stopped Millrace', () => {
  it(
    'suspends keys and webhooks at its restore, which ends links, tokens and receipts of lost events',
    async () => {
      await call(millrace, 'PUT', '/v1/topics/jobs', { partitions: 1 });
      const queue = await WatchedQueue.create(millrace, 'jobs', { leaseSeconds: 600 });
      const publishAndReceive = async () => {
        await call(millrace, 'POST', '/v1/topics/jobs/events', {});
        const receive = async () => (await queue.receive(millrace, 1)).messages;
        return eventually(receive, ({ length }) => length > 0);
      };
      const ack = (messages: Awaited<ReturnType<typeof publishAndReceive>>) =>
        eventually(
          async () => (await queue.settle(millrace, 'ack', messages))[0],
          (status) => status !== 503,
        );
      expect(await ack(await publishAndReceive())).toBe(200);
      const rights = { id: 'shop', scopes: ['publish', 'consume'] };
      const { key } = await call<{ key: string }>(millrace, 'POST', '/v1/keys', rights);
      const receiver = await Receiver.listen();
      await call(millrace, 'PUT', '/v1/topics/secrets', { partitions: 1 });
      const hook = { topic: 'secrets', kind: 'webhook', webhook: { url: receiver.url } };
      await call(millrace, 'PUT', '/v1/subscriptions/former', hook);
      const code = await newPortalCode();
      await millrace.stop();
      expect(await command('backup', 'stopped.tar.gz')).toMatchObject({ code: 0 });
      await millrace.start();
      const { token } = await openPortal(code);
      const lost = await publishAndReceive();
      await millrace.stop();

      await startOn('stopped.tar.gz');
      const withKey = (method: string, json?: object) =>
        call({ url: millrace.url, adminKey: key }, method, '/v1/topics/secrets/events', json);
      await withKey('POST', {});
      await expect(withKey('GET')).rejects.toThrow(
        /KEY_SUSPENDED.*millrace confirm-restore|millrace confirm-restore.*KEY_SUSPENDED/,
      );
      const ask = (...args: string[]) =>
        startCommand([...args, '--url', millrace.url!], {
          env: { MILLRACE_API_KEY: millrace.adminKey },
        }).ended;
      expect(await ask('doctor')).toMatchObject({
        code: 1,
        stdout: expect.stringContaining('confirm-restore'),
      });
      expect((await ask('confirm-restore')).stdout).toMatch(/key +shop[^]*subscription +former/);
      expect(receiver.requests).toEqual([]);
      expect(await ask('confirm-restore', '--yes')).toMatchObject({ code: 0 });
      await withKey('GET');
      await receiver.received(1);
      await receiver.close();

      const list = (adminKey: string) =>
        call({ url: millrace.url, adminKey }, 'GET', '/v1/portal/endpoints');
      await expect(openPortal(code)).rejects.toThrow('AUTH.PORTAL_LINK_INVALID');
      await expect(list(token)).rejects.toThrow('AUTH.PORTAL_TOKEN_INVALID');
      await list((await openPortal(await newPortalCode())).token);
      const next = await publishAndReceive();
      expect(next[0]!.offset).toBe(lost[0]!.offset);
      expect([await ack(lost), await ack(next)]).toEqual([409, 200]);
    },
    TIME_LIMIT_MS,
  );
});
