import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, type EntityManager } from 'typeorm';

import { tryLock } from '#lib/database/advisory-lock.js';
import { mayHaveRows } from '#lib/database/row-probe.js';
import { identifyingTimeOf, subjectUidOf, type Incident } from '../domain/notification.js';

const STATES = `('failing', 'stalled', 'recovered', 'source.refusing', 'source.recovered')`;

/**
 * A report that was retried manually arrives late. A change of state that a later one has overtaken
 * is left out, so the last notification is true.
 */
const TAKE = `
  WITH taken AS (
    UPDATE incidents SET done = true WHERE (subject_uid, at, type) IN (
      SELECT subject_uid, at, type FROM incidents WHERE NOT done ORDER BY at, type LIMIT 500)
    RETURNING *)
  SELECT incident FROM taken t
  WHERE type NOT IN ${STATES} OR NOT EXISTS (
    SELECT FROM incidents later
    WHERE later.subject_uid = t.subject_uid AND later.done
      AND later.type IN ${STATES} AND (later.at, later.type) > (t.at, t.type))
  ORDER BY at, type`;

/** Keeps incidents until Kafka has their notifications. */
@Injectable()
export class IncidentStore {
  constructor(@InjectDataSource('activity') private readonly dataSource: DataSource) {}

  /** Stores an incident, unless it is known. @returns whether it is new */
  async add(manager: EntityManager, incident: Incident): Promise<boolean> {
    const rows = await manager.query<unknown[]>(
      `INSERT INTO incidents (subject_uid, at, type, incident) VALUES ($1, $2, $3, $4)
       ON CONFLICT DO NOTHING RETURNING 1`,
      [
        subjectUidOf(incident),
        identifyingTimeOf(incident),
        incident.type,
        JSON.stringify(incident),
      ],
    );
    return rows.length > 0;
  }

  /** Whether an incident waits for its notification. */
  async hasWaiting(): Promise<boolean> {
    if (!(await mayHaveRows(this.dataSource, 'incidents WHERE NOT done'))) return false;
    return (
      (await this.dataSource.query<unknown[]>(`SELECT FROM incidents WHERE NOT done LIMIT 1`))
        .length > 0
    );
  }

  /**
   * Passes the oldest waiting incidents to `send`, unless another process is sending. If `send`
   * fails, they keep waiting.
   */
  async handOver(send: (incidents: readonly Incident[]) => Promise<void>): Promise<void> {
    await this.dataSource.transaction(async (manager) => {
      if (!(await tryLock(manager, { sql: `hashtext('activity.incidents')` }))) return;
      const rows = await manager.query<{ incident: Incident }[]>(TAKE);
      await send(rows.map(({ incident }) => incident));
    });
  }

  /** Deletes incidents after a day, and waiting ones after a week. */
  async prune(): Promise<void> {
    await this.dataSource.query(
      `DELETE FROM incidents WHERE ctid = ANY (ARRAY(
         SELECT ctid FROM incidents WHERE stored_at < now() - interval '1 day'
           AND (done OR stored_at < now() - interval '7 days')
         LIMIT 10000 FOR UPDATE SKIP LOCKED))`,
    );
  }
}
