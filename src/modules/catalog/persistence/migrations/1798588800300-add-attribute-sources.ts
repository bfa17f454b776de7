import type { QueryRunner } from 'typeorm';

import type { Migration } from '#lib/database/data-source-options.js';

/** Where the tenant and the type of a topic's plain records stand. */
export class AddAttributeSources1798588800300 implements Migration {
  readonly name = 'AddAttributeSources1798588800300';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(
      `ALTER TABLE topics ADD tenant_from json, ADD type_from json, ADD attributes_since json,
         ADD sampled_attributes json, ADD hidden_changes integer NOT NULL DEFAULT 0`,
    );
  }
}
