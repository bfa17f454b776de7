/** Restored keys and subscriptions wait until the operator confirms them (docs/operations/backup.md). */
import * as s from '#lib/json/schema.js';

/** Ends each message about a suspension. */
export const CONFIRM_RESTORE =
  'An admin must check what the restore has brought back, with `millrace confirm-restore`.';

const suspended = s.object({ id: s.string(), tenant: s.nullable(s.string()) });

/** The keys and subscriptions that are suspended, by id. */
export const restoreSchema = s.named('RestoreView', {
  keys: s.array(suspended, 'They may only publish.'),
  subscriptions: s.array(suspended, 'Webhooks and batch subscriptions. They hold their backlog.'),
});
export type Suspended = s.Infer<typeof restoreSchema>;
