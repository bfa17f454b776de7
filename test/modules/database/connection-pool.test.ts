import { jest } from '@jest/globals';
import { once } from 'node:events';
import { createServer, Socket, type AddressInfo } from 'node:net';
import { Duplex } from 'node:stream';
import { DatabaseError, type ClientBase } from 'pg';
import { ConnectionPool, type ConnectionPoolConfig } from '#lib/database/connection-pool.js';
import {
  DatabaseBusy,
  DatabaseReadOnly,
  meansDatabaseUnavailable,
} from '#lib/database/database.errors.js';
import { configureSession, TimelyClient } from '#lib/database/session.js';
import { SharedConnections } from '#lib/database/shared-connections.js';
import { eventually } from '../../support/eventually.js';

const borrow = (pool: ConnectionPool) =>
  new Promise<{ client: ClientBase; release: () => void }>((resolve, reject) => {
    pool.connect((error, client, release) =>
      client && release ? resolve({ client, release }) : reject(error as Error),
    );
  });

describe('a pool of one connection', () => {
  let pool: ConnectionPool;
  function open(config: Partial<ConnectionPoolConfig>): void {
    const connectionString = process.env['MILLRACE_TEST_DATABASE_URL'];
    pool = new ConnectionPool({ connectionString, max: 1, ...config });
  }
  afterEach(() => new Promise<void>((resolve) => pool.end(resolve)));

  it('lets callers wait for it in order', async () => {
    open({ busyTimeoutMs: 600_000 });
    const served: number[] = [];
    await Promise.all(
      [1, 2, 3, 4].map(async (caller) => {
        const { client, release } = await borrow(pool);
        await client.query('SELECT 1');
        served.push(caller);
        release();
      }),
    );
    expect(served).toEqual([1, 2, 3, 4]);
  });

  it('says that it is busy if the connection does not come back, and recovers', async () => {
    open({ busyTimeoutMs: 20 });
    const first = await borrow(pool);
    await expect(borrow(pool)).rejects.toBeInstanceOf(DatabaseBusy);
    first.release();
    (await borrow(pool)).release();
  });

  it('fails all waiting callers when the first finds the server unreachable', async () => {
    const sockets: Socket[] = [];
    const server = createServer((socket) => sockets.push(socket.destroy()));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    open({ connectionString: `postgres://nobody@127.0.0.1:${port}/none`, busyTimeoutMs: 600_000 });
    const failures = [1, 2, 3].map(() => borrow(pool).catch(meansDatabaseUnavailable));
    expect(await Promise.all(failures).finally(() => server.close())).toEqual([true, true, true]);
    expect(sockets).toHaveLength(1);
  });

  it('means an outage when a caller that hoped for an idle connection gets no new one', async () => {
    // Like a pooler without a free session, it accepts further connections and stays silent.
    const silent = new Duplex({ read() {}, write: (_bytes, _encoding, done) => done() });
    const streams = [new Socket(), Object.assign(silent, { connect() {}, setNoDelay() {} })];
    open({ max: 2, stream: () => streams.shift() });
    (await borrow(pool)).release();
    pool['borrower'].connectionTimeoutMillis = 20;
    const [first, second] = [borrow(pool), borrow(pool).catch((error: unknown) => error)];
    const failure = await second;
    (await first).release();
    expect(meansDatabaseUnavailable(failure)).toBe(true);
  });

  it('replaces a connection whose server has become read-only', async () => {
    open({});
    const write = 'CREATE TEMPORARY TABLE written ()';
    const demoted = await borrow(pool);
    await demoted.client.query('SET default_transaction_read_only = on');
    const refusal = demoted.client.query(write).finally(demoted.release);
    expect(await refusal.catch(meansDatabaseUnavailable)).toBe(true);
    const { client, release } = await borrow(pool);
    await expect(client.query(write).finally(release)).resolves.toMatchObject({
      command: 'CREATE',
    });
  });

  it('lends no new connection to a read-only server', async () => {
    open({
      options: '-c default_transaction_read_only=on',
      onConnect: (client) => configureSession(client, 0),
    });
    await expect(borrow(pool).then((lent) => lent.release())).rejects.toThrow(DatabaseReadOnly);
  });

  it('fails them too when a query gets no response, and recovers', async () => {
    open({ busyTimeoutMs: 600_000, query_timeout: 20 });
    const { client, release } = await borrow(pool);
    const waiting = borrow(pool);
    await client.query('SELECT pg_sleep(30)').catch(() => release());
    await expect(waiting).rejects.toThrow('Query read timeout');
    await eventually(
      () => borrow(pool).then((lent) => lent.release(), Boolean),
      (failed) => !failed,
    );
  });
});

describe('shared connections', () => {
  afterEach(() => jest.restoreAllMocks());

  it('ask a full server only once a second, while one of them is idle', async () => {
    const connectionString = process.env['MILLRACE_TEST_DATABASE_URL'];
    const [red, blue] = [1, 2].map(() => ({ connectionString, onLost() {} }));
    const connections = new SharedConnections();
    const use = async (borrower = red!) =>
      connections.release(await connections.take(borrower, Infinity), borrower);
    await use();
    const now = jest.spyOn(performance, 'now').mockReturnValue(0);
    const full = Object.assign(new DatabaseError('too many clients', 0, 'error'), {
      code: '53300',
    });
    const connect = jest.spyOn(TimelyClient.prototype, 'connect').mockRejectedValue(full as never);
    for (const borrower of [blue, red, blue]) await use(borrower);
    const asked = connect.mock.calls.length;
    now.mockReturnValue(1_000);
    await use();
    connections.retire();
    expect([asked, connect.mock.calls.length]).toEqual([1, 2]);
  });
});
