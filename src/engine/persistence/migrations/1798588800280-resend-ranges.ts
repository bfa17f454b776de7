import type { QueryRunner } from 'typeorm';

import type { Migration } from '#lib/database/data-source-options.js';

/** Each resend of a range has a row while it has events left to read. */
export class ResendRanges1798588800280 implements Migration {
  readonly name = 'ResendRanges1798588800280';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE range_resends (
        operation_id text PRIMARY KEY,
        subscription_uid uuid NOT NULL,
        plan json NOT NULL,
        part_events int NOT NULL,
        parts int NOT NULL DEFAULT 0,
        resent int NOT NULL DEFAULT 0,
        stepped_at timestamptz NOT NULL DEFAULT now(),
        claimed_at timestamptz
      )`);
  }
}
