import type { QueryRunner } from 'typeorm';

import type { Migration } from '#lib/database/data-source-options.js';
import { pagesOf } from '#lib/database/pages-of.js';
import { messageId } from '#model/events/message-id.js';

type Row = Readonly<Record<'key' | 'topic' | 'tenant' | 'source' | 'id', string>>;

/** 0.1.0 stored no `alias`, so its replacing events could not be found by their message ids. */
export class FillAliases1798588800235 implements Migration {
  readonly name = 'FillAliases1798588800235';

  async up(runner: QueryRunner): Promise<void> {
    const rows = `SELECT message_id AS key, topic, tenant, source, event_id AS id
      FROM scheduled_events WHERE event_id IS NOT NULL AND alias IS NULL`;
    for await (const page of pagesOf<Row>(runner.manager, rows, []))
      await runner.query(
        `UPDATE scheduled_events SET alias = left(encode(sha256(delivered::bytea), 'hex'), 32)::uuid
         FROM unnest($1::text[], $2::text[]) AS given (name, delivered) WHERE message_id = name`,
        [page.map(({ key }) => key), page.map((row) => messageId(row.topic, row))],
      );
  }
}
