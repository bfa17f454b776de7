import { Pool } from 'pg';

export const pool = new Pool({ connectionString: process.env.DATABASE_URL });
// Without these listeners, a broken connection would end the process.
pool.on('error', console.error);
pool.on('connect', (client) => client.on('error', console.error));

/** Runs `work(client)` in one transaction: Postgres stores all of its writes, or none. */
export async function transaction(work) {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    const result = await work(client);
    await client.query('COMMIT');
    client.release();
    return result;
  } catch (error) {
    client.release(true); // closes the connection, which rolls the transaction back
    throw error;
  }
}
