import { jest } from '@jest/globals';
import { Millrace, type CloudEvent } from '@millrace/client';
import { outbox, type RelayOptions } from '@millrace/client/outbox';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Pool } from 'pg';

import { eventually } from '../../support/eventually.js';
import { freshDatabase, type TestDatabase } from '../../support/fresh-database.js';
import { useMillrace } from '../../support/use-millrace.js';
import { backgroundLoops } from '../support/background.js';

const millrace = useMillrace();

// The outbox of the Node client with pg. A label is an event's id, and begins with its key.
describe("the client's outbox", () => {
  const run = backgroundLoops();
  let database: TestDatabase;
  let pool: Pool;
  let topic: string;
  const box = () => outbox(pool, millrace().library());
  const relay = (options: RelayOptions = {}, of = box()) =>
    run((signal) => of.relay({ pollSeconds: 0.02, signal, ...options }));
  const rowsLeft = (count: number) =>
    eventually(
      async () => (await pool.query('SELECT * FROM millrace_outbox ORDER BY position')).rows,
      ({ length }) => length === count,
    );

  async function stored(): Promise<CloudEvent[]> {
    const path = `/v1/topics/${topic}/events?from=earliest`;
    const { data } = await millrace().must<{ data: { event: CloudEvent }[] }>('GET', path);
    return data.map(({ event }) => event);
  }
  const labels = async () => (await stored()).map(({ id }) => id);

  /** Adds events, and returns the function that ends their transaction. */
  async function begin(ids: string[], more = {}) {
    const client = await pool.connect();
    await client.query('BEGIN');
    for (const id of ids) await box().add(client, topic, { id, key: id[0], ...more });
    return (end = 'COMMIT') => client.query(end).finally(() => client.release());
  }
  const commit = async (ids: string[], more = {}) => (await begin(ids, more))();

  beforeAll(async () => {
    database = await freshDatabase();
    pool = new Pool({ connectionString: database.url });
    await Promise.all([box().setup(), box().setup(), box().setup()]);
  });
  beforeEach(async () => {
    topic = await millrace().createTopic({ partitions: 1 });
  });

  it('keeps a second service out of the default tables, but not a new key or name', async () => {
    const [own, folder] = [
      await freshDatabase(),
      await mkdtemp(join(tmpdir(), 'millrace-services-')),
    ];
    const ownPool = new Pool({ connectionString: own.url });
    const setUp = async (name: string, apiKey: string, tables = {}) => {
      await mkdir(join(folder, name), { recursive: true });
      await writeFile(join(folder, name, 'package.json'), JSON.stringify({ name }));
      const cwd = jest.spyOn(process, 'cwd').mockReturnValue(join(folder, name));
      const of = outbox(ownPool, millrace().library({ apiKey }), tables);
      await of.setup().finally(() => cwd.mockRestore());
    };
    try {
      await setUp('shop', 'first');
      await setUp('shop', 'rotated');
      await setUp('store', 'rotated');
      await expect(setUp('billing', 'other')).rejects.toThrow('Another service uses the outbox');
      await setUp('billing', 'other', { schema: 'billing' });
    } finally {
      await ownPool.end();
      await Promise.all([own.drop(), rm(folder, { recursive: true })]);
    }
  });
  afterAll(async () => {
    // `end` does not wait for the connections, so `drop` may break them.
    await pool.on('error', () => {}).end();
    await database.drop();
  });

  it('publishes commits once, also late ones, and no rollback', async () => {
    const [late, undone] = [await begin(['a1']), await begin(['b1'])];
    await box().setup();
    await commit(['c1', 'c2', 'c3']);
    relay({ leaseSeconds: 600 });
    relay({ leaseSeconds: 600 });
    await rowsLeft(0);
    await undone('ROLLBACK');
    await late();
    await rowsLeft(0);
    expect(await labels()).toEqual(['c1', 'c2', 'c3', 'a1']);
    await expect(box().add(pool, topic, {})).rejects.toThrow('transaction');
  });

  it("adds a queue's job with a delay", async () => {
    const queue = millrace()
      .library()
      .queue(await millrace().createQueue(topic), { topic });
    const client = await pool.connect();
    await client.query('BEGIN');
    const id = await box().addJob(client, queue, 'welcome', { to: 'ada' }, { delaySeconds: 600 });
    await client.query('COMMIT').finally(() => client.release());
    relay();
    await rowsLeft(0);
    const job = (await eventually(
      () => queue.get(id),
      (found) => found?.state === 'delayed',
    ))!;
    expect(job).toMatchObject({ eventId: id, type: 'welcome', data: { to: 'ada' } });
    expect(Date.parse(job.nextAttemptAt!) - Date.parse(job.createdAt!)).toBeCloseTo(600_000, -4);
  });

  it('keeps attributes, bytes and any text', async () => {
    const attributes = { type: 'paid', source: '/shop', subject: 's', tenant: 'acme' };
    await commit(['a1'], { ...attributes, data: '\0', extensions: { region: 'eu' } });
    await commit(['a2'], { data: Uint8Array.of(0xff, 0), time: new Date(0) });
    relay();
    await rowsLeft(0);
    expect(await stored()).toMatchObject([
      { ...attributes, partitionkey: 'a', data: '\0', region: 'eu' },
      { data_base64: '/wA=', time: '1970-01-01T00:00:00.000Z' },
    ]);
  });

  it('shows an event that a schema rejects among the faults, and sends it again without SQL', async () => {
    const path = `/v1/topics/${topic}`;
    const schema = { type: 'object', properties: { cents: { type: 'integer' } } };
    await millrace().must('PUT', `${path}/schemas/paid`, { json: { schema } });
    await millrace().must('PUT', path, { json: { enforceSchemas: true } });
    const bad = { type: 'paid', data: { cents: '12 EUR' } };
    const library = millrace().library();
    // Until the publishing process knows the setting.
    await eventually(
      () => library.publish(topic, { ...bad, id: 'probe' }).then(() => false, Boolean),
      Boolean,
    );
    await commit(['a1', 'b1'], bad);
    await commit(['a2', 'b2'], { type: 'paid', data: { cents: 1 } });
    relay({ onError: () => {} });
    const { rejected } = box();
    const [a1, b1] = await eventually(
      () => rejected.list(),
      ({ length }) => length === 2,
    );
    expect(a1).toMatchObject({
      topic,
      event: { id: 'a1' },
      error: expect.stringContaining('/cents'),
    });
    expect(await millrace().must('GET', `${path}/schema-faults`)).toMatchObject({
      health: { state: 'faulty' },
      rejected: [{ type: 'paid', detail: expect.stringMatching(/\/cents.*"[ab]1"/) }],
    });

    await rejected.retry(a1!.position, { data: { cents: 1200 } });
    await rejected.discard(b1!.position);
    await rowsLeft(0);
    const events = (await stored()).filter(({ id }) => id !== 'probe');
    expect(events.filter(({ id }) => id !== 'b2')).toMatchObject([
      { id: 'a1', data: { cents: 1200 } },
      { id: 'a2' },
    ]);
    expect(events).toHaveLength(3);
    await expect(rejected.retry(a1!.position)).rejects.toThrow('no rejected event');
  });

  it('neither lists nor discards an event that has only met an outage', async () => {
    await commit(['a1']);
    const { rows } = await pool.query<{ position: string }>(
      "UPDATE millrace_outbox SET error = 'Kafka is away.' RETURNING position::text",
    );
    const { rejected } = box();
    expect(await rejected.list()).toEqual([]);
    await expect(rejected.discard(rows[0]!.position)).rejects.toThrow('no rejected event');
    relay({});
    await rowsLeft(0);
    expect(await labels()).toEqual(['a1']);
  });

  it('keeps a rejected event, and holds back only its key until it is corrected', async () => {
    await commit(['a1'], { time: new Date(0) });
    await pool.query("UPDATE millrace_outbox SET event = replace(event, $1, 'never')", [
      new Date(0).toISOString(),
    ]);
    await commit(['a2', 'b1']);
    const errors: unknown[] = [];
    relay({ onError: (error) => errors.push(error), leaseSeconds: 600 });
    await eventually(() => errors.length, Boolean);
    await commit(['b2']);
    // A tenant's key would stamp the same tenant on the earlier events.
    await commit(['a3'], { tenant: 'acme' });
    expect(await rowsLeft(3)).toMatchObject([
      { error: expect.stringContaining('time') },
      { error: null },
      { error: null },
    ]);
    await pool.query("UPDATE millrace_outbox SET event = replace(event, 'never', $1)", [
      new Date().toISOString(),
    ]);
    await rowsLeft(0);
    expect(await labels()).toEqual(['b1', 'b2', 'a1', 'a2', 'a3']);
  });

  it("sends large rows in rounds of 4 MiB, also if they overflow the client's buffer", async () => {
    // Each row has its own key, and the last one is larger than a round.
    await commit([...'abcdefghijkl'], { data: 'x'.repeat(500_000) });
    await commit(['m'], { data: 'x'.repeat(5_000_000) });
    const rounds: number[] = [];
    const query = async (sql: string, values?: unknown[]) => {
      const result = await pool.query(sql, values);
      if (result.rows.length > 0) rounds.push(result.rows.length);
      return result;
    };
    const fetch = async (_: string, { body }: RequestInit) =>
      Response.json({ events: JSON.parse(body as string).map(() => ({})) });
    const publish: Millrace['publish'] = (name, event) =>
      (event.id === 'm' ? large : small).publish(name, event);
    const [small, large] = [3e6 + 1e4, 1e7].map(
      (maxPendingBytes) => new Millrace({ fetch, maxPendingBytes }),
    ) as [Millrace, Millrace];
    const errors: unknown[] = [];
    const onError = (error: unknown) => errors.push(error);
    relay({ onError, leaseSeconds: 600 }, outbox({ query }, { publish }));
    await rowsLeft(0);
    expect({ rounds, errors }).toEqual({ rounds: [8, 6, 1], errors: [] });
  });

  it('lets other rows pass those of a tenant that is over its rate, and keeps the order', async () => {
    const tenant = `slow-${topic}`;
    const limit = (limits: object) => millrace().library().tenants.put(tenant, { limits });
    await limit({ eventsPerSecond: 1 });
    // Three rounds of rows. The first batch may overdraw the allowance, which then lasts minutes.
    const many = Array.from({ length: 600 }, (_, index) => `x${index}`);
    await commit(many, { tenant, key: undefined });
    await commit(['k1', 'k2'], { tenant });
    await commit(['k3', 'o1', 'o2']);
    const errors: unknown[] = [];
    const warnings: string[] = [];
    const logger = {
      warn: (text: string) => warnings.push(text),
      error: (error: unknown) => errors.push(error),
    };
    const stop = relay({ leaseSeconds: 600 }, outbox(pool, millrace().library({ logger })));
    const left = await rowsLeft(403);
    await stop();
    expect([left[0].error, warnings[0]]).toEqual(Array(2).fill(expect.stringContaining(tenant)));
    await limit({});
    relay();
    await rowsLeft(0);
    const all = [];
    const log = millrace().library().tail(topic, { to: 'latest' });
    for await (const { event } of log) all.push(event.id);
    expect(all.filter((id) => id[0] !== 'x')).toEqual(['o1', 'o2', 'k1', 'k2', 'k3']);
    expect({ stored: all.length, errors }).toEqual({ stored: 605, errors: [] });
  });

  it("does not wait for a tenant that the application's own calls have run into", async () => {
    const tenant = `busy-${topic}`;
    const held = Promise.withResolvers<void>();
    const logger = { warn() {}, error() {} };
    const client = millrace().library({ logger, onRetry: () => held.resolve() });
    await client.tenants.put(tenant, { limits: { eventsPerSecond: 1 } });
    await Promise.all(Array.from({ length: 500 }, () => client.publish(topic, { tenant })));
    run(
      async (signal) =>
        void (await Promise.allSettled([client.publish(topic, { tenant }, { signal })])),
    );
    await held.promise;
    await commit(['a1'], { tenant });
    await commit(['b1']);
    const stop = relay({ leaseSeconds: 600 }, outbox(pool, client));
    expect(await rowsLeft(1).finally(stop)).toMatchObject([{ key: 'a' }]);
    await pool.query('DELETE FROM millrace_outbox');
  });

  it('finishes its request at a stop, and begins no other', async () => {
    await commit(['a1', 'b1', 'a2']);
    let stopped: Promise<unknown> | undefined;
    const slow = millrace().library({
      async fetch(url, init) {
        const response = await fetch(url, init);
        stopped ??= stop();
        return response;
      },
    });
    const stop = relay({ leaseSeconds: 600 }, outbox(pool, slow));
    await eventually(() => stopped !== undefined, Boolean);
    await stopped;
    expect(await labels()).toEqual(['a1', 'b1']);
    relay();
    await rowsLeft(0);
    expect(await labels()).toEqual(['a1', 'b1', 'a2']);
  });

  it('gives way to another relay if its own key is revoked', async () => {
    const { id, key } = await millrace()
      .library()
      .keys.create({ scopes: ['publish'] });
    await millrace().library().keys.revoke(id);
    await commit(['a1', 'a2', 'b1']);
    // Old rows would otherwise pause for a minute.
    await pool.query("UPDATE millrace_outbox SET added_at = now() - interval '1 h'");
    const errors: unknown[] = [];
    const revoked = outbox(pool, millrace().library({ apiKey: key }));
    relay({ leaseSeconds: 600, onError: (error) => errors.push(error) }, revoked);
    await eventually(() => errors.length, Boolean);
    relay({ leaseSeconds: 600 });
    await rowsLeft(0);
    expect(await labels()).toEqual(['a1', 'b1', 'a2']);
    expect(errors[0]).toMatchObject({ status: 401 });
  });

  it('goes on past a round of rows for which Millrace has no answer', async () => {
    await commit(Array.from({ length: 200 }, (_, index) => `a${index}`));
    await commit(['b1']);
    const client = millrace().library();
    const publish: Millrace['publish'] = (name, event, options) =>
      event.key === 'a'
        ? once(options!.signal!, 'abort').then(() => Promise.reject(new Error('No answer.')))
        : client.publish(name, event);
    const stop = relay({ leaseSeconds: 0.1, onError() {} }, outbox(pool, { publish }));
    await rowsLeft(200).finally(stop);
    expect(await labels()).toContain('b1');
    await pool.query('DELETE FROM millrace_outbox');
  });

  it('takes over from a frozen relay', async () => {
    await commit(['a1', 'a2']);
    let thaw: (() => void) | undefined;
    const publish: Millrace['publish'] = async (...call) => {
      await new Promise<void>((resolve) => void (thaw = resolve));
      return millrace()
        .library()
        .publish(...call);
    };
    const stop = relay({ leaseSeconds: 0.1 }, outbox(pool, { publish }));
    await eventually(() => thaw, Boolean);
    relay({ leaseSeconds: 600 });
    await rowsLeft(0).finally(() => Promise.all([stop(), thaw!()]));
    expect(await labels()).toEqual(['a1', 'a2']);
  });
});
