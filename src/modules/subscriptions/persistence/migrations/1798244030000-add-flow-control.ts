import type { MigrationInterface, QueryRunner } from 'typeorm';

/**
 * Stored settings get the new fields as null, so an unchanged definition still compares as equal.
 * Versions stay, because a state record without these fields means the same.
 */
export class AddFlowControl1798244030000 implements MigrationInterface {
  readonly name = 'AddFlowControl1798244030000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      UPDATE subscriptions
      SET settings = '{"perTenant": null, "perKey": null, "debounce": null}' || settings
      WHERE kind IN ('queue', 'webhook');
      UPDATE subscriptions SET settings = '{"resultSeconds": null}' || settings
      WHERE kind = 'queue'`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`
      UPDATE subscriptions
      SET settings = settings - '{perTenant,perKey,debounce,resultSeconds}'::text[]
      WHERE kind IN ('queue', 'webhook')`);
  }
}
