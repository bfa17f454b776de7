import type { KindTables } from '#kits/subscriptions/kind-adapter.js';
import { deleteFrom } from '#kits/subscriptions/persistence/deleted-subscriptions.js';

/** The committed cursors of streams and their readers, for the subscription kit. */
export const streamTables: KindTables = {
  status: {
    columns: `
      CASE WHEN p.topic_id IS NOT NULL THEN json_build_object('topicId', p.topic_id,
        'offset', p.next_offset, 'filterRevision', p.filter_revision,
        'leaderEpoch', p.leader_epoch) END AS "position",
      EXISTS (SELECT 1 FROM readers r JOIN instances i ON i.id = r.instance_id
        WHERE r.subscription_uid = asked.uid AND i.expires_at > clock_timestamp()) AS "hasReader",
      EXISTS (SELECT FROM watched WHERE subscription_uid = asked.uid) AND NOT EXISTS (
        SELECT FROM positions WHERE subscription_uid = asked.uid) AS "isForWatchers"`,
    joins: `LEFT JOIN positions p ON p.subscription_uid = asked.uid
      AND p.partition = asked.partition AND p.topic_id = asked.topic_id`,
  },

  backlogs: (manager, uids) =>
    manager.query(
      `SELECT uid, positions, live.uid IS NOT NULL AS "hasReader",
         positions IS NULL AND live.uid IS NULL AS "isOnlyWatched"
       FROM (
         SELECT subscription_uid AS uid,
           json_object_agg(partition, json_build_array(topic_id, next_offset, leader_epoch))
             AS positions
         FROM positions WHERE subscription_uid = ANY ($1::uuid[]) GROUP BY 1) AS committed
       FULL JOIN (
         SELECT DISTINCT subscription_uid AS uid
         FROM readers r JOIN instances i ON i.id = r.instance_id
         WHERE subscription_uid = ANY ($1) AND i.expires_at > clock_timestamp()) AS live USING (uid)
       FULL JOIN (
         SELECT subscription_uid AS uid FROM watched WHERE subscription_uid = ANY ($1)) AS w USING (uid)`,
      [uids],
    ),

  deleteRows: (manager, uid) =>
    deleteFrom(manager, ['groups', 'readers', 'leases', 'positions', 'watched'], uid),
};
