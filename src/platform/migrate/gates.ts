import { escapeLiteral } from 'pg';

import type { LogAdmin } from '#kafka/client/event-log.js';
import { LogTopicGone } from '#kafka/client/log.errors.js';
import { StartRefused } from '#lib/config/start-refused.js';
import { requireSchema } from '#lib/database/migrate-schema.js';
import { withSession, type Session } from '#lib/database/session.js';
import { expecting } from '#lib/errors/error-code.js';

/**
 * Keeps Millrace from starting on a server that has half of a move. A closed gate also shows that
 * the data behind it belongs to that move, which may therefore replace it
 * (docs/design/start.md#moving-to-other-servers).
 */
export interface Gate {
  /** The id of the move that has closed it; undefined: it is open. */
  closedBy(): Promise<string | undefined>;
  close(moveId: string): Promise<void>;
  open(moveId: string): Promise<void>;
}

/** An empty topic, because a record in a copied topic would take an offset. */
export function kafkaGate(admin: LogAdmin, prefix: string): Gate {
  const start = `${prefix}migrating.`;
  return {
    closedBy: async () =>
      (await admin.listTopics()).find((name) => name.startsWith(start))?.slice(start.length),
    async close(id) {
      // A Kafka that deletes no topics would keep its gate closed for ever. It says so for any name.
      await admin.deleteTopic(`${start}probe`).catch(expecting(LogTopicGone));
      await admin.createTopic({ name: start + id, partitions: 1 });
    },
    open: (id) => admin.deleteTopic(start + id),
  };
}

/** The move that has closed a database. Every user may read a table's comment. */
export async function moveInto(session: Session): Promise<string | undefined> {
  const [row] = await session.query<{ id: string }[]>(
    `SELECT obj_description(c.oid, 'pg_class') AS id FROM pg_class c
     JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname = 'access' AND relname = 'migrating'`,
  );
  return row?.id;
}

/** An empty table. It is in a module's schema, because the user may have no right to create others. */
export const databaseGate = (url: string): Gate => ({
  closedBy: () => withSession(url, moveInto),
  close: (id) =>
    withSession(url, async (session) => {
      await requireSchema(session, 'access');
      await session.query(
        `CREATE TABLE access.migrating (); COMMENT ON TABLE access.migrating IS ${escapeLiteral(id)}`,
      );
    }),
  open: () => withSession(url, (session) => session.query('DROP TABLE access.migrating')),
});

/** @throws StartRefused if a move has closed the server's gate */
export function requireOpen(server: string, closedBy: string | undefined): void {
  if (closedBy === undefined) return;
  throw new StartRefused(
    `${server} has the data of an unfinished move. Run that "millrace migrate" again. If you have given it up, delete what it has copied: see docs/reference/recovery.md#roll-back.`,
  );
}
