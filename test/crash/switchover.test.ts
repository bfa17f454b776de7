import { randomBytes } from 'node:crypto';
import { Millrace } from '@millrace/client';

import { uniqueName } from '../support/client.js';
import { eventually } from '../support/eventually.js';
import { Receiver } from '../support/receiver.js';
import { untilPasses } from '../support/until-passes.js';
import { HostedPostgres } from './support/hosted-postgres.js';
import { RealMillrace } from './support/real-millrace.js';
import { call } from './support/rest.js';

const topic = uniqueName('topic');
const idsOf = (name: string) => Array.from({ length: 10 }, (_, at) => `${name}-${at}`);

let postgres: HostedPostgres;
let receiver: Receiver;
let one: RealMillrace;
let other: RealMillrace;
/** The ids that a reader with `from=latest` has got. It never commits. */
const streamed: string[] = [];
const reading = new AbortController();

const ask = <Body>(method: string, path: string, json?: unknown, target = one) =>
  untilPasses(() => call<Body>(target, method, `/v1/${path}`, json));
const idsIn = (text: string): string[] => text.match(/(?<="name":")[a-z]+-\d(?=")/g) ?? [];
const sent = () => receiver.requests.flatMap(({ body }) => idsIn(String(body)));

/** Publishes ten events, and waits until the reader and the webhook have them. */
async function deliver(name: string): Promise<string[]> {
  const ids = idsOf(name);
  const client = new Millrace({ url: one.url, apiKey: one.adminKey });
  for (const id of ids) await client.publish(topic, { type: 'test', data: { name: id } });
  await eventually(sent, (all) => all.includes(ids.at(-1)!));
  if (name !== 'old') await eventually(() => streamed.includes(ids.at(-1)!), Boolean);
  return ids;
}

async function connectReader(): Promise<void> {
  const { body } = await fetch(`${one.url}/v1/streams/${topic}-stream/events?from=latest`, {
    headers: { authorization: `Bearer ${one.adminKey}`, accept: 'text/event-stream' },
    signal: reading.signal,
  });
  let text = '';
  const write = (chunk: string) => {
    const lines = (text + chunk).split('\n');
    text = lines.pop()!;
    for (const line of lines) streamed.push(...idsIn(line));
  };
  // It ends with the abort. An earlier end shows as missing events.
  void Promise.allSettled([
    body!.pipeThrough(new TextDecoderStream()).pipeTo(new WritableStream({ write })),
  ]);
}

/** Waits until each schema is on the present server. @returns their epochs, which a failover raises */
async function settledEpochs(): Promise<number[]> {
  const schemas = await postgres.query<{ name: string }>(
    `SELECT schemaname AS name FROM pg_tables WHERE tablename = 'heartbeat' ORDER BY 1`,
  );
  const all = schemas.map(({ name }) => `SELECT * FROM ${name}.heartbeat`).join(' UNION ALL ');
  const rows = await eventually(
    () =>
      postgres.query<{ epoch: number; isSettled: boolean }>(
        `SELECT epoch::float8, NOT is_pending AND compared_on = concat(timeline, '/',
           extract(epoch FROM pg_postmaster_start_time())) AS "isSettled" FROM (${all}) AS rows`,
      ),
    (found) => found.every(({ isSettled }) => isSettled),
  );
  return rows.map(({ epoch }) => epoch);
}

const alarms = async () =>
  (await ask<{ data: object[] }>('GET', 'activity/audit?action=database.failed-over')).data;

beforeAll(async () => {
  [postgres, receiver] = await Promise.all([HostedPostgres.start(true), Receiver.listen()]);
  const settings = {
    DATABASE_URL: postgres.url,
    KAFKA_BROKERS: process.env['MILLRACE_TEST_KAFKA']!,
    MILLRACE_KAFKA_PREFIX: `millrace.t${randomBytes(6).toString('hex')}.`,
    MILLRACE_ENCRYPTION_KEY: Buffer.alloc(32, 7).toString('base64'),
    MILLRACE_DATABASE_CONNECTIONS: '36',
  };
  one = await RealMillrace.create(undefined, settings);
  other = await RealMillrace.create(undefined, settings);
  await ask('PUT', `topics/${topic}`, { partitions: 1 });
  const subscription = { topic, start: 'earliest' };
  await ask('PUT', `subscriptions/${topic}-stream`, { ...subscription, kind: 'stream' });
  const webhook = { url: receiver.url };
  await ask('PUT', `subscriptions/${topic}-hook`, { ...subscription, kind: 'webhook', webhook });
  await ask('PUT', 'tenants/acme', {});
  await deliver('old');
  await connectReader();
}, 300_000);

afterAll(async () => {
  reading.abort();
  await Promise.all([one.remove(), other.remove()]);
  await Promise.all([postgres.remove(), receiver.close()]);
});

// The last test ends one of them.
describe('two instances with a synchronous replica', () => {
  it('repeat nothing after a planned switchover, keep their portal links, and raise no alarm', async () => {
    const [epochs, alarmsBefore] = [await settledEpochs(), await alarms()];
    await ask('POST', 'tenants/acme/portal-links', {});
    const [streamedBefore, sentBefore] = [streamed.length, sent().length];
    const ids = await deliver('before');

    // Both instances commit until the primary's last moment.
    const ended = new AbortController();
    const counts = [0, 0];
    const load = [one, other].map(async (each, at) => {
      for (; !ended.signal.aborted; counts[at]! += 1)
        await ask('PUT', `tenants/t-${at}-${counts[at]}`, {}, each);
    });
    await eventually(() => Math.min(...counts) >= 3, Boolean);
    await postgres.switchOver(async () => void ids.push(...(await deliver('during'))));
    ended.abort();
    await Promise.all(load);

    expect(await settledEpochs()).toEqual(epochs);
    ids.push(...(await deliver('after')));
    expect(streamed.slice(streamedBefore)).toEqual(ids);
    expect(sent().slice(sentBefore).sort()).toEqual(ids.sort());
    expect(await postgres.query('SELECT FROM access.portal_links')).toHaveLength(1);
    expect(await alarms()).toEqual(alarmsBefore);
  });

  it('detect a loss that only a killed one knew of, and keep a reader at its `from`', async () => {
    const [epochs, alarmsBefore] = [await settledEpochs(), await alarms()];
    await deliver('earlier');
    // It sees nothing of the lost time, so the replica has all that it knows of.
    one.freeze();
    await postgres.failOverAfter(async () => {
      // As Patroni does when it has lost its replica.
      await postgres.servers.waitFor('');
      // No state topic reveals this loss.
      await ask('POST', 'tenants/acme/portal-links', {}, other);
      await other.stop('SIGKILL');
    });
    one.thaw();

    for (const [at, epoch] of (await settledEpochs()).entries())
      expect(epoch).toBeGreaterThan(epochs[at]!);
    await eventually(alarms, ({ length }) => length > alarmsBefore.length);
    await deliver('later');
    expect(streamed.filter((id) => id.startsWith('old'))).toEqual([]);
  });
});
