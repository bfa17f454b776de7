/**
 * Makes real libraries fail. Each has one call, so the place cannot tell its causes apart.
 * See ../library-errors.slow.test.ts.
 */
import { once } from 'node:events';
import { createServer as httpServer } from 'node:http';
import { createServer as tcpServer } from 'node:net';

import { GetObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { PrismaPg } from '@prisma/adapter-pg';
import axios from 'axios';
import { drizzle } from 'drizzle-orm/node-postgres';
import { pgTable, text } from 'drizzle-orm/pg-core';
import Redis from 'ioredis';
import knex from 'knex';
import { Kysely, PostgresDialect } from 'kysely';
import { createTransport } from 'nodemailer';
import { Pool } from 'pg';
import { Sequelize } from 'sequelize';
import { DataSource } from 'typeorm';
import { z } from 'zod';

import { PrismaClient } from './generated/index.js';

export const CUSTOMERS = ['Ada Lovelace', "Bob O'Neil: Sons", `Cy ${'Long '.repeat(120)}`];

const { DATABASE_URL } = process.env;
/** Nothing listens there. */
const CLOSED = 2;
const listen = async (server) => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server.address().port;
};
const loginOf = (name) => name.split(' ')[0];
const emailOf = (name) => `${loginOf(name)}@example.com`;

const pool = new Pool({ connectionString: DATABASE_URL });
await pool.query(
  'CREATE TABLE users (name text PRIMARY KEY, email text UNIQUE, plan text NOT NULL, team uuid)',
);
for (const name of CUSTOMERS)
  await pool.query(`INSERT INTO users VALUES ($1, $2, 'free')`, [name, emailOf(name)]);

/** @param open takes a URL, and returns a function that inserts a row */
async function database(open) {
  const down = Object.assign(new URL(DATABASE_URL), { host: `127.0.0.1:${CLOSED}` }).href;
  const [insert, insertInVain] = [await open(DATABASE_URL), await open(down)];
  const rowOf = (name) => ({ name: `${name} II`, email: null, plan: 'free', team: null });
  return {
    'duplicate name': (name) => insert({ ...rowOf(name), name }),
    'duplicate email': (name) => insert({ ...rowOf(name), email: emailOf(name) }),
    null: (name) => insert({ ...rowOf(name), plan: null }),
    'no uuid': (name) => insert({ ...rowOf(name), team: loginOf(name) }),
    outage: (name) => insertInVain(rowOf(name)),
  };
}
const INSERT = 'INSERT INTO users VALUES ($1, $2, $3, $4)';

const web = await listen(
  httpServer((request, response) => {
    const [, , status, code] = request.url.split(/[/?]/);
    if (status === 'reset') return request.socket.destroy();
    if (status === 'silent') return;
    response.statusCode = Number(status);
    response.end(code && `<Error><Code>${code}</Code><Message>It failed.</Message></Error>`);
  }),
);
const http = (get) => {
  const at = (port, path) => (name) => get(`http://127.0.0.1:${port}/a/${path}?user=${name}`, path);
  return { reset: at(web, 'reset'), timeout: at(web, 'silent'), outage: at(CLOSED, 200), at };
};
const patienceMs = (path) => (path === 'silent' ? 50 : 60_000);
const { at: viaAxios, ...ofAxios } = http(
  async (url, path) => await axios.get(url, { timeout: patienceMs(path), proxy: false }),
);
const { at: _, ...ofFetch } = http(
  async (url, path) => await fetch(url, { signal: AbortSignal.timeout(patienceMs(path)) }),
);

const download = (port, path) => async (name) =>
  await new S3Client({
    endpoint: `http://127.0.0.1:${port}`,
    region: 'eu-west-1',
    credentials: { accessKeyId: 'a', secretAccessKey: 'b' },
    forcePathStyle: true,
    maxAttempts: 1,
  }).send(new GetObjectCommand({ Bucket: 'files', Key: `${path}/${name}` }));

/** A server of a text protocol, which refuses what `refused` matches. */
const refusing = (greeting, refused, refusalOf, ok) =>
  listen(
    tcpServer((socket) => {
      socket.on('error', () => socket.destroy()).write(greeting);
      socket.on('data', (request) => {
        const found = refused.exec(request);
        socket.write(`${found ? refusalOf(found) : ok}\r\n`);
      });
    }),
  );
const redis = (refusal) => refusing('', /incr/, () => `-${refusal}`, '+OK');
const count = (port) => async (name) => {
  const options = { enableReadyCheck: false, disableClientInfo: true, maxRetriesPerRequest: 0 };
  const client = new Redis(port, '127.0.0.1', options).on('error', () => {});
  await client.incr(name).finally(() => client.disconnect());
};
const smtp = (refusal) =>
  refusing('220 hello\r\n', /^RCPT TO:(<.*>)/, ([, to]) => refusal.replace('<>', to), '250 OK');
const mail = (port) => async (name) =>
  await createTransport({ host: '127.0.0.1', port }).sendMail({ to: emailOf(name), text: name });

const Order = z.object({ email: z.email(), billing: z.email(), items: z.array(z.number()) });
const parse = (change) => (name) =>
  Order.parse({ email: emailOf(name), billing: emailOf(name), items: [], ...change(name) });

/** For each library and cause, a function that fails for a customer. */
export const libraries = {
  pg: await database((connectionString) => {
    const db = new Pool({ connectionString });
    return async (row) => await db.query(INSERT, Object.values(row));
  }),
  Drizzle: await database((url) => {
    const users = pgTable('users', { name: text(), email: text(), plan: text(), team: text() });
    const db = drizzle(url);
    return async (row) => await db.insert(users).values(row);
  }),
  Prisma: await database((connectionString) => {
    const db = new PrismaClient({ adapter: new PrismaPg({ connectionString }) });
    return async (data) => await db.users.create({ data });
  }),
  TypeORM: await database(async (url) => {
    const db = await new DataSource({ type: 'postgres', url: DATABASE_URL }).initialize();
    db.driver.master = new Pool({ connectionString: url });
    return async (row) => await db.query(INSERT, Object.values(row));
  }),
  Kysely: await database((connectionString) => {
    const dialect = new PostgresDialect({ pool: new Pool({ connectionString }) });
    const db = new Kysely({ dialect });
    return async (row) => await db.insertInto('users').values(row).execute();
  }),
  Sequelize: await database((url) => {
    const { TEXT } = Sequelize;
    const users = new Sequelize(url, { logging: false }).define(
      'users',
      { name: { type: TEXT, primaryKey: true }, email: TEXT, plan: TEXT, team: TEXT },
      { timestamps: false },
    );
    return async (row) => await users.create(row);
  }),
  Knex: await database((connection) => {
    const db = knex({ client: 'pg', connection, log: { warn() {} } });
    return async (row) => await db('users').insert(row);
  }),
  axios: { ...ofAxios, 404: viaAxios(web, 404), 429: viaAxios(web, 429), 503: viaAxios(web, 503) },
  fetch: ofFetch,
  S3: {
    missing: download(web, '404/NoSuchKey'),
    denied: download(web, '403/AccessDenied'),
    throttled: download(web, '503/SlowDown'),
    outage: download(CLOSED, ''),
  },
  ioredis: {
    'wrong type': count(await redis('WRONGTYPE Operation against a key of the wrong kind')),
    replica: count(await redis("READONLY You can't write against a read only replica.")),
    outage: count(CLOSED),
  },
  nodemailer: {
    unknown: mail(await smtp('550 5.1.1 <>: Recipient address rejected')),
    greylisted: mail(await smtp('450 4.2.0 <>: Recipient address rejected')),
    outage: mail(CLOSED),
  },
  zod: {
    'no email': parse(() => ({ email: undefined })),
    'no billing': parse(() => ({ billing: undefined })),
    'bad email': parse((name) => ({ email: name })),
    'bad item': parse((name) => ({ items: [...Array(name.length).fill(1), name] })),
  },
};
