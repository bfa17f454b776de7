import type { QueryRunner } from 'typeorm';

import type { Migration } from '#lib/database/data-source-options.js';
import { pagesOf } from '#lib/database/pages-of.js';
import { patternOf } from '../../core/failure-cause.js';

type Row = { id: string; parts: [type: string, code: string, status: string | null, text: string] };

const GONE = 'too-many-(dead-letters|delayed)';
const FALLBACK = /CASE WHEN NEW\.cause IS NULL .*?ELSE (.*?) END/s;

const renamed = (column: string): string =>
  `regexp_replace(${column}::text, '"${GONE}"', '"too-many-waiting"', 'g')`;

const causeOf = ({ parts: [, code, status, text] }: Row): string =>
  JSON.stringify([code, ...patternOf(text, status === null ? undefined : Number(status))]);

/**
 * 0.1.0 kept a job's progress in its lease, and had two more reasons for a stall. Up to 0.2.0, a
 * failure had no `cause`, and the function `failure_cause` derived one. Such rows stay in their
 * groups. These may mix causes, so their pattern comes from what all their rows have in common.
 */
export class ConvertEarlyRows1798588800234 implements Migration {
  readonly name = 'ConvertEarlyRows1798588800234';

  async up(runner: QueryRunner): Promise<void> {
    // The operators of json would reject a NUL in another member of the lease.
    await runner.query(String.raw`
      UPDATE pending_records
      SET progress = substring(lease::text FROM '"progress": ?("(?:[^"\\]|\\.)*")')::json #>> '{}'
      WHERE progress IS NULL AND lease::text LIKE '%"progress":%';
      DELETE FROM stalls WHERE reason ~ '${GONE}';
      UPDATE health SET assessment = ${renamed('assessment')}::json WHERE assessment::text ~ '${GONE}';
      UPDATE outbox SET value = ${renamed('value')} WHERE topic LIKE '%.health.reported.v1'`);
    const [trigger]: { sql: string }[] = await runner.query(
      `SELECT pg_get_functiondef('group_failure'::regproc) AS sql`,
    );
    if (!FALLBACK.test(trigger!.sql)) return;
    const rows = `SELECT id, failure_cause(summary, error) AS parts FROM pending_records
      WHERE error IS NOT NULL AND cause IS NULL`;
    for await (const page of pagesOf<Row>(runner.manager, rows, []))
      await runner.query(
        `UPDATE pending_records e SET cause = w.cause
         FROM unnest($1::bigint[], $2::text[]) AS w (id, cause) WHERE e.id = w.id`,
        [page.map(({ id }) => id), page.map(causeOf)],
      );
    await runner.query(`${trigger!.sql.replace(FALLBACK, '$1')};
      DROP FUNCTION failure_group, failure_cause`);
  }
}
