import type { MigrationInterface, QueryRunner } from 'typeorm';

const FORMER_KEYS = Object.entries({
  lanes: 'subscription_uid, partition',
  seeks: 'subscription_uid, partition',
  limit_reports: 'subscription_uid, partition',
  requested_retries: 'subscription_uid, topic_id, partition, "offset"',
});

const setKey = (table: string, columns: string): string =>
  `ALTER TABLE ${table} DROP CONSTRAINT ${table}_pkey, ADD PRIMARY KEY (${columns})`;

/** A subscription can have the same partition number in several topics. */
export class KeyLanesByTopic1798244140000 implements MigrationInterface {
  readonly name = 'KeyLanesByTopic1798244140000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      ALTER TABLE limit_reports ADD topic text;
      UPDATE limit_reports r SET topic = l.topic FROM lanes l
      WHERE l.subscription_uid = r.subscription_uid AND l.partition = r.partition;
      DELETE FROM limit_reports WHERE topic IS NULL`);
    for (const [table, key] of FORMER_KEYS) await runner.query(setKey(table, `${key}, topic`));
  }

  async down(runner: QueryRunner): Promise<void> {
    for (const [table, key] of FORMER_KEYS) await runner.query(setKey(table, key));
    await runner.query(`ALTER TABLE limit_reports DROP topic`);
  }
}
