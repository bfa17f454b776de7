import type { QueryRunner } from 'typeorm';

import type { Migration } from '#lib/database/data-source-options.js';

/** What a queue has been: its former settings, and where it stood when it was deleted. */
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
