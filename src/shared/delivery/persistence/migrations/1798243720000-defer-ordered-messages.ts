import type { MigrationInterface, QueryRunner } from 'typeorm';

/**
 * A `delayed` row may keep the order of its key. It then has a `key_slot`, and is `blocked` while it
 * waits for an earlier message. The index has the key's hash, because a key may be too long for it.
 */
export class DeferOrderedMessages1798243720000 implements MigrationInterface {
  readonly name = 'DeferOrderedMessages1798243720000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      ALTER TABLE pending_records ADD key_slot int, ADD blocked boolean NOT NULL DEFAULT false;
      CREATE INDEX pending_records_deferred_keys
      ON pending_records (subscription_uid, partition, sha256(order_key), blocked, "offset")
      INCLUDE (key_slot) WHERE key_slot IS NOT NULL;
      DROP INDEX pending_records_delayed;
      CREATE INDEX pending_records_delayed
      ON pending_records (subscription_uid, blocked, due, "offset") WHERE state = 'delayed'`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`
      UPDATE pending_records SET state = 'retry' WHERE key_slot IS NOT NULL;
      ALTER TABLE pending_records DROP key_slot, DROP blocked;
      CREATE INDEX pending_records_delayed
      ON pending_records (subscription_uid, due, "offset") WHERE state = 'delayed'`);
  }
}
