import type { QueryRunner } from 'typeorm';

import type { Migration } from '#lib/database/data-source-options.js';
import { keyHashOf } from '../../core/order-key.js';

const AT_ONCE = 10_000;

/**
 * A lane's row says which order its pending records keep. `deferred` rows may still have a key hash
 * of 16 bits, which is never negative, and get today's.
 */
export class StoreLaneOrder1798588800250 implements Migration {
  readonly name = 'StoreLaneOrder1798588800250';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE lanes ADD is_ordered boolean, ADD key_rule text;
      DECLARE short_hashes CURSOR FOR SELECT id, order_key FROM pending_records WHERE key_slot >= 0`);
    for (;;) {
      const rows: { id: string; order_key: Buffer }[] = await runner.query(
        `FETCH ${AT_ONCE} FROM short_hashes`,
      );
      if (rows.length === 0) break;
      await runner.query(
        `UPDATE pending_records e SET key_slot = given.hash
         FROM unnest($1::bigint[], $2::int[]) AS given (id, hash) WHERE e.id = given.id`,
        [rows.map(({ id }) => id), rows.map((row) => keyHashOf(row.order_key.toString('latin1')))],
      );
    }
    await runner.query('CLOSE short_hashes');
  }
}
