import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import type { DataSource, EntityManager } from 'typeorm';

import type { AttemptSettings } from '#lib/config/attempts.config.js';
import { isFull, outdated, type Period } from '../domain/periods.js';

/** Far longer than Kafka keeps their reports. */
const GONE = `reporters WHERE seen_at < now() - interval '30 days'`;

async function open(manager: EntityManager, number: number): Promise<void> {
  await manager.query(`
    CREATE TABLE attempts_${number} PARTITION OF attempts FOR VALUES IN (${number});
    INSERT INTO attempt_periods (number) VALUES (${number})`);
}

async function drop(manager: EntityManager, { number, writtenAt }: Period): Promise<void> {
  await manager.query(`
    DROP TABLE attempts_${number};
    DELETE FROM attempt_periods WHERE number = ${number}`);
  await manager.query(`UPDATE attempt_log SET complete_since = greatest(complete_since, $1)`, [
    writtenAt,
  ]);
}

/** Creates and drops the partitions of the table of attempts. */
@Injectable()
export class PeriodStore {
  constructor(@InjectDataSource('activity') private readonly dataSource: DataSource) {}

  /** Brings the log in line with the settings. No process stores reports meanwhile. */
  apply(settings: AttemptSettings, now: Date): Promise<void> {
    return this.dataSource.transaction(async (manager) => {
      // Unlike a lock on its row, this writes nothing. Reads go on.
      await manager.query(`LOCK TABLE attempt_log IN EXCLUSIVE MODE`);
      await manager.query(
        `UPDATE attempt_log
         SET enabled = $1, complete_since = CASE WHEN enabled THEN complete_since ELSE now() END
         WHERE NOT (enabled AND $1)`,
        [settings.enabled],
      );
      // A backup locks the table for long, and all readers would queue up behind this transaction.
      await manager.query(`SET LOCAL lock_timeout = '1s'`);
      const periods = await manager.query<Period[]>(
        `SELECT number, opened_at AS "openedAt", written_at AS "writtenAt",
           pg_total_relation_size(('attempts_' || number)::regclass)::float8 AS bytes
         FROM attempt_periods ORDER BY number`,
      );
      const newest = periods.at(-1)!;
      const opensNext = isFull(newest, settings, now);
      if (opensNext) await open(manager, newest.number + 1);
      const closed = opensNext ? periods : periods.slice(0, -1);
      for (const period of outdated(closed, settings, now)) await drop(manager, period);
      await manager.query(
        `UPDATE attempt_log
         SET complete_since = greatest(complete_since, (SELECT max(next_by) FROM ${GONE}))
         WHERE EXISTS (SELECT FROM ${GONE})`,
      );
      await manager.query(`DELETE FROM ${GONE}`);
    });
  }
}
