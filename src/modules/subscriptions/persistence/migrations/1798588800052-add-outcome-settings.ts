import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Gives the stored queues the defaults of `outcomeTopic` and `shareOutcomes`. */
export class AddOutcomeSettings1798588800052 implements MigrationInterface {
  readonly name = 'AddOutcomeSettings1798588800052';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      UPDATE subscriptions SET version = version + 1,
        settings = '{"outcomeTopic":null,"shareOutcomes":false}' || settings WHERE kind = 'queue'`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`
      UPDATE subscriptions SET settings = settings - 'outcomeTopic' - 'shareOutcomes' WHERE kind = 'queue'`);
  }
}
