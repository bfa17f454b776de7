import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Lets a new owner load a partition in pages, in the order of its subscriptions. */
export class IndexLanePages1798588800020 implements MigrationInterface {
  readonly name = 'IndexLanePages1798588800020';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      -- A running process locks its floors before it writes these tables. The same order here
      -- prevents a deadlock with its checkpoints.
      LOCK TABLE deleted_subscriptions, partition_floors IN EXCLUSIVE MODE;
      CREATE INDEX lanes_in_pages ON lanes (topic, partition, subscription_uid);
      CREATE INDEX pending_records_in_pages ON pending_records (topic, partition, subscription_uid)
      WHERE state <> 'delayed';
      DROP INDEX lanes_by_partition`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`
      DROP INDEX lanes_in_pages, pending_records_in_pages;
      CREATE INDEX lanes_by_partition ON lanes (topic, partition)`);
  }
}
