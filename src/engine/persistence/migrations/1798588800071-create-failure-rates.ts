import type { MigrationInterface, QueryRunner } from 'typeorm';

/** All processes count a subscription's attempts together, from a failure until most succeed. */
export class CreateFailureRates1798588800071 implements MigrationInterface {
  readonly name = 'CreateFailureRates1798588800071';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE failure_rates (
        subscription_uid uuid PRIMARY KEY,
        rate json NOT NULL,
        -- The last failure, if the rate may make the subscription failing.
        alarming_at timestamptz
      ) WITH (fillfactor = 70);
      CREATE INDEX failure_rates_alarming ON failure_rates (alarming_at)
        WHERE alarming_at IS NOT NULL`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('DROP TABLE failure_rates');
  }
}
