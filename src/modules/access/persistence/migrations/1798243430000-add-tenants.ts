import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Registered tenants. Ids are sorted by bytes, so that cursors do not depend on the locale. */
export class AddTenants1798243430000 implements MigrationInterface {
  readonly name = 'AddTenants1798243430000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE tenants (
        uid uuid PRIMARY KEY,
        id text COLLATE "C" NOT NULL UNIQUE,
        status text NOT NULL,
        name text,
        metadata jsonb NOT NULL,
        limits jsonb NOT NULL,
        version integer NOT NULL,
        created_at timestamptz NOT NULL
      )`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP TABLE tenants`);
  }
}
