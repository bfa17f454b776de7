/**
 * These indexes let a new owner load a partition in pages, in the order of its subscriptions. Each
 * migration locks only one table, so it cannot deadlock with the checkpoints of a running process.
 */
import type { MigrationInterface, QueryRunner } from 'typeorm';

/** `lanes_by_partition` stays, because dropping it would stop all checkpoints during a backup. */
export class IndexLanePages1798588800020 implements MigrationInterface {
  readonly name = 'IndexLanePages1798588800020';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`CREATE INDEX lanes_in_pages ON lanes (topic, partition, subscription_uid)`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP INDEX lanes_in_pages`);
  }
}

/** A queue may have millions of `delayed` rows, and a new owner needs few of them. */
export class IndexPendingPages1798588800021 implements MigrationInterface {
  readonly name = 'IndexPendingPages1798588800021';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE INDEX pending_records_in_pages ON pending_records (topic, partition, subscription_uid)
      WHERE state <> 'delayed'`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP INDEX pending_records_in_pages`);
  }
}
