import type { QueryRunner } from 'typeorm';

import type { Migration } from '#lib/database/data-source-options.js';

/** Where in a topic its schemas, and each use of them, begin to apply. */
export class RememberSchemaStarts1798588800301 implements Migration {
  readonly name = 'RememberSchemaStarts1798588800301';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      ALTER TABLE topics ADD schemas_since json;
      ALTER TABLE schema_subjects ADD since json, ADD earlier json`);
  }
}
