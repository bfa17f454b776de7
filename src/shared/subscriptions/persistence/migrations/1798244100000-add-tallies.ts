import type { MigrationInterface, QueryRunner } from 'typeorm';

/** How many events of a subscription lie in the parts of a topic that it has yet to deliver. */
export class AddTallies1798244100000 implements MigrationInterface {
  readonly name = 'AddTallies1798244100000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE tallies (
        subscription_uid uuid NOT NULL,
        topic text NOT NULL,
        basis text NOT NULL,
        truncations int NOT NULL,
        spans json NOT NULL,
        PRIMARY KEY (subscription_uid, topic)
      )`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP TABLE tallies`);
  }
}
