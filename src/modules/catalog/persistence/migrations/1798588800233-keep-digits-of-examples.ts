import type { QueryRunner } from 'typeorm';

import type { Migration } from '#lib/database/data-source-options.js';

/** The driver parses a column of type `json`, and so rounds its long numbers. */
export class KeepDigitsOfExamples1798588800233 implements Migration {
  readonly name = 'KeepDigitsOfExamples1798588800233';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(
      `ALTER TABLE schema_subjects ALTER examples TYPE text, ALTER examples SET DEFAULT '[]'`,
    );
  }
}
