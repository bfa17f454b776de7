import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Finds scheduled events by correlation id, and replacing ones by message id. Not older rows. */
export class IndexChains1798588800056 implements MigrationInterface {
  readonly name = 'IndexChains1798588800056';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      ALTER TABLE scheduled_events ADD chain uuid, ADD alias uuid;
      CREATE INDEX scheduled_events_of_alias ON scheduled_events (alias) WHERE alias IS NOT NULL;
      CREATE INDEX scheduled_events_of_chain ON scheduled_events (chain, tenant, seq)
        WHERE chain IS NOT NULL`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE scheduled_events DROP chain, DROP alias`);
  }
}
