import type { KindTables } from '#kits/subscriptions/kind-adapter.js';
import { deleteFrom } from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import type { EndpointHealth } from '#model/deliveries/delivery-shapes.js';
import { floorOf, type Progress } from '../domain/progress.js';
import { LISTED_FILES } from './file.store.js';
import { forgetMarkers } from './marker.store.js';

const COLUMNS = `p.progress, CASE WHEN p.failing THEN s.health END AS health,
  file.url, file.written_at AS "writtenAt", coalesce(s.files, 0) <= ${LISTED_FILES} AS "listsAll"`;

/** Files from before a truncation or recreation have other events at the same offsets. */
const JOINS = `
  LEFT JOIN subscriptions s ON s.subscription_uid = asked.uid
  LEFT JOIN partitions p ON p.subscription_uid = asked.uid AND p.partition = asked.partition
  LEFT JOIN LATERAL (
    SELECT f.url, f.written_at FROM files f
    WHERE f.subscription_uid = asked.uid AND f.partition = asked.partition
      AND f.from_offset <= asked."offset" AND asked."offset" < f.to_offset
      AND f.written_at > ALL (
        SELECT g.at FROM gaps g
        WHERE g.subscription_uid = asked.uid AND g.partition = asked.partition
          AND (g.reason = 'deleted' OR (g.reason = 'truncated' AND g.from_offset <= asked."offset")))
    ORDER BY f.to_offset LIMIT 1) AS file ON true`;

interface BacklogRow {
  readonly uid: string;
  readonly health: EndpointHealth | null;
  readonly partitions: Readonly<Record<string, Progress>>;
}

/** The floors and files of batch subscriptions, and their health, for the subscription kit. */
export const batchTables: KindTables = {
  status: { columns: COLUMNS, joins: JOINS },

  async backlogs(manager, uids) {
    const rows = await manager.query<BacklogRow[]>(
      `SELECT s.subscription_uid AS uid, s.health, json_object_agg(partition, progress) AS partitions
       FROM subscriptions s JOIN partitions USING (subscription_uid)
       WHERE s.subscription_uid = ANY ($1::uuid[]) GROUP BY s.subscription_uid`,
      [uids],
    );
    return rows.map(({ uid, health, partitions }) => ({
      uid,
      positions: Object.fromEntries(
        Object.entries(partitions).map(([partition, progress]) => [
          partition,
          [progress.position.topicId, floorOf(progress), progress.position.leaderEpoch] as const,
        ]),
      ),
      failingSince: health?.failingSince ? new Date(health.failingSince) : null,
      failure: health?.lastFailure?.error,
    }));
  },

  /** The files stay at their destination. */
  async deleteRows(manager, uid) {
    await forgetMarkers(manager, uid);
    await deleteFrom(manager, ['subscriptions'], uid);
  },
};
