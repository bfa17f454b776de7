import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The progress of other programs' consumer groups. A mute has its own row, to outlast its group. */
export class CreateConsumerGroups1798588800180 implements MigrationInterface {
  readonly name = 'CreateConsumerGroups1798588800180';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE consumer_groups (uid uuid PRIMARY KEY, version bigint NOT NULL, state json NOT NULL);
      CREATE TABLE muted_groups (uid uuid PRIMARY KEY)`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP TABLE consumer_groups, muted_groups`);
  }
}
