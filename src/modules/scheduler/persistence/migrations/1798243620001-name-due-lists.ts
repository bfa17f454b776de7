import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The word "lane" belongs to the delivery engine. */
export class NameDueLists1798243620001 implements MigrationInterface {
  readonly name = 'NameDueLists1798243620001';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      ALTER TABLE lanes RENAME TO due_lists;
      ALTER TABLE due_lists RENAME lane TO list;
      ALTER TABLE unpublished_events RENAME lane TO list;
      ALTER INDEX lanes_pkey RENAME TO due_lists_pkey;
      ALTER INDEX lanes_due RENAME TO due_lists_due;
      ALTER INDEX lanes_of_tenant RENAME TO due_lists_of_tenant;
      ALTER INDEX unpublished_events_of_lane RENAME TO unpublished_events_of_list`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`
      ALTER INDEX unpublished_events_of_list RENAME TO unpublished_events_of_lane;
      ALTER INDEX due_lists_of_tenant RENAME TO lanes_of_tenant;
      ALTER INDEX due_lists_due RENAME TO lanes_due;
      ALTER INDEX due_lists_pkey RENAME TO lanes_pkey;
      ALTER TABLE unpublished_events RENAME list TO lane;
      ALTER TABLE due_lists RENAME list TO lane;
      ALTER TABLE due_lists RENAME TO lanes`);
  }
}
