import type { QueryRunner } from 'typeorm';

import type { Migration } from '#lib/database/data-source-options.js';

/** A move of a consumer group's queue says which records its members have finished on Kafka. */
export class CarryHandledOffsets1798588800260 implements Migration {
  readonly name = 'CarryHandledOffsets1798588800260';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE seeks ADD handled json`);
  }
}
