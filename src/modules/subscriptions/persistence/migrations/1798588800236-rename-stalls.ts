import type { QueryRunner } from 'typeorm';

import type { Migration } from '#lib/database/data-source-options.js';

/** The last health of a subscription may have one of two reasons that only 0.1.0 reported. */
export class RenameStalls1798588800236 implements Migration {
  readonly name = 'RenameStalls1798588800236';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      UPDATE subscriptions SET health = health || '{"reason": "too-many-waiting"}'
      WHERE health ->> 'reason' IN ('too-many-dead-letters', 'too-many-delayed')`);
  }
}
