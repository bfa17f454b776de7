/** A Postgres as a host offers it: few connections, and a user who is no superuser. */
import { setTimeout as pause } from 'node:timers/promises';
import { Client } from 'pg';
import { startTestPostgres } from '../../test/support/servers.mjs';

const RESERVED = 3;
const SAMPLE_MS = 20;

export class Plan {
  /** The most connections that the user had at once. */
  peak = 0;
  #isWatching = true;

  /** @param allowed the connections that are not reserved for superusers. The meter takes one. */
  static async start(allowed) {
    const plan = new Plan();
    const settings = [`max_connections=${allowed + RESERVED}`, 'fsync=on', 'synchronous_commit=on'];
    plan.server = await startTestPostgres({ settings });
    plan.meter = new Client(plan.server.url);
    await plan.meter.connect();
    await plan.meter.query(`CREATE ROLE app LOGIN PASSWORD 'app'`);
    await plan.meter.query('CREATE DATABASE app OWNER app');
    plan.url = `postgres://app:app@${new URL(plan.server.url).host}/app`;
    plan.watching = plan.#watch();
    return plan;
  }

  /** Whether a person can open a session, as with psql. */
  async admitsPerson() {
    const person = new Client({ connectionString: this.url, application_name: 'psql' });
    try {
      await person.connect();
      return true;
    } catch (error) {
      if (error.code !== '53300') throw error;
      return false;
    } finally {
      await person.end();
    }
  }

  async remove() {
    this.#isWatching = false;
    await this.watching;
    await this.meter.end();
    await this.server.stop();
  }

  async #watch() {
    while (this.#isWatching) {
      const { rowCount } = await this.meter.query(
        `SELECT FROM pg_stat_activity WHERE usename = 'app' AND application_name <> 'psql'`,
      );
      this.peak = Math.max(this.peak, rowCount);
      await pause(SAMPLE_MS);
    }
  }
}
