import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The failures that count towards disabling an endpoint: the first, the last, and their URL. */
export class TimeFailingEndpoints1798243470000 implements MigrationInterface {
  readonly name = 'TimeFailingEndpoints1798243470000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      ALTER TABLE endpoints
      ADD counted_since timestamptz, ADD counted_until timestamptz, ADD url_hash bytea`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(
      `ALTER TABLE endpoints DROP counted_since, DROP counted_until, DROP url_hash`,
    );
  }
}
