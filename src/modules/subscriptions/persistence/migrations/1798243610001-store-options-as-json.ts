import type { MigrationInterface, QueryRunner } from 'typeorm';

/**
 * The options share one column, so a new one needs no migration. Settings get the two fields that
 * were optional until now, and their new version makes Millrace publish them again.
 */
export class StoreOptionsAsJson1798243610001 implements MigrationInterface {
  readonly name = 'StoreOptionsAsJson1798243610001';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      ALTER TABLE subscriptions ADD options jsonb NOT NULL DEFAULT '{}';
      UPDATE subscriptions SET options = jsonb_build_object('allTenants', all_tenants, 'raw', raw);
      ALTER TABLE subscriptions DROP all_tenants, DROP raw;

      UPDATE subscriptions
      SET settings = settings || jsonb_build_object(field, NULL), version = version + 1
      FROM (VALUES ('queue', 'deadLetterTopic'), ('webhook', 'traceHeaders')) AS f (of_kind, field)
      WHERE kind = of_kind AND NOT settings ? field`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`
      ALTER TABLE subscriptions
        ADD all_tenants boolean NOT NULL DEFAULT false, ADD raw boolean NOT NULL DEFAULT false;
      UPDATE subscriptions
      SET all_tenants = options @> '{"allTenants": true}', raw = options @> '{"raw": true}';
      ALTER TABLE subscriptions DROP options`);
  }
}
