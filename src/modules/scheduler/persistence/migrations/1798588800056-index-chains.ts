import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Finds scheduled events by the hash of their correlation id. Older rows are in no chain. */
export class IndexChains1798588800056 implements MigrationInterface {
  readonly name = 'IndexChains1798588800056';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      ALTER TABLE scheduled_events ADD chain uuid;
      CREATE INDEX scheduled_events_of_chain ON scheduled_events (chain, tenant, seq)
        WHERE chain IS NOT NULL`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE scheduled_events DROP chain`);
  }
}
