import type { QueryRunner } from 'typeorm';

import type { Migration } from '#lib/database/data-source-options.js';

/** Stores a queue's former settings, and its position when it is deleted. */
export class RememberQueues1798588800231 implements Migration {
  readonly name = 'RememberQueues1798588800231';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      ALTER TABLE subscriptions ADD COLUMN finished jsonb, ADD COLUMN former_settings text[];
      CREATE TABLE deleted_queues (
        topic_uid uuid NOT NULL,
        id text NOT NULL,
        -- Null: it is not known.
        position jsonb,
        tenant text,
        PRIMARY KEY (topic_uid, id)
      )`);
  }
}
