import type { QueryRunner } from 'typeorm';

import type { Migration } from '#lib/database/data-source-options.js';

const EVENT = `subscription_uid, split_part(topic_id, '#seek', 1), partition, "offset"`;

/**
 * Each seek used to leave the dead letters in its range under a topic id of their own, beside any
 * later ones. Of each event, the newest row stays. Two indexes find letters that end by themselves.
 */
export class KeepOneLetter1798588800232 implements Migration {
  readonly name = 'KeepOneLetter1798588800232';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      DELETE FROM pending_records WHERE id IN (
        SELECT id FROM (
          SELECT id, topic_id, state, row_number() OVER (
            PARTITION BY ${EVENT} ORDER BY topic_id LIKE '%#seek%', state = 'dead', id DESC) AS place
          FROM pending_records WHERE (${EVENT}) IN (
            SELECT ${EVENT} FROM pending_records WHERE topic_id LIKE '%#seek%')) AS ranked
        WHERE place > 1 AND state = 'dead');
      UPDATE pending_records SET topic_id = split_part(topic_id, '#seek', 1)
      WHERE topic_id LIKE '%#seek%' AND state = 'dead';

      CREATE INDEX pending_records_set_aside
        ON pending_records (subscription_uid, topic, partition, "offset") WHERE topic_id LIKE '%#seek';
      CREATE INDEX pending_records_not_sent ON pending_records (topic, dead_at)
        WHERE state = 'dead' AND error::text LIKE '{"code":"WEBHOOKS.NOT_SENT"%'`);
  }
}
