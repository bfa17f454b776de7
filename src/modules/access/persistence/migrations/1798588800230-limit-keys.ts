import type { QueryRunner } from 'typeorm';

import type { Migration } from '#lib/database/data-source-options.js';

/** Stored keys get null for `publish_topics`, and so keep their right to publish. */
export class LimitKeys1798588800230 implements Migration {
  readonly name = 'LimitKeys1798588800230';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE keys ADD COLUMN publish_topics text[],
      ADD COLUMN is_suspended boolean NOT NULL DEFAULT false`);
  }
}
