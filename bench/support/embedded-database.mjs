import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Client } from 'pg';
import { CLUSTER_USER } from '../../dist/platform/postgres/initialise-cluster.js';

/** Connects to a module's schema in the embedded Postgres of a platform. */
export async function connect({ dataDir }, schema) {
  const read = (path) => readFile(join(dataDir, path), 'utf8');
  const port = Number((await read('postgres/postmaster.pid')).split('\n')[3]);
  const password = (await read('postgres.password')).trim();
  const client = new Client({
    host: '127.0.0.1',
    port,
    user: CLUSTER_USER,
    password,
    database: 'postgres',
  });
  await client.connect();
  await client.query(`SET search_path = ${schema}`);
  return client;
}
