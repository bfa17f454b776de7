import type { Command } from '../command.js';
import type { Session } from '../session.js';
import { counted, table } from '../text.js';

/** Adds `millrace confirm-restore`. */
export function addConfirmRestore(program: Command, session: () => Session): void {
  program
    .command('confirm-restore')
    .summary('list and release the keys and subscriptions that a restore has suspended')
    .description(
      'A restore brings back keys that you revoked after the backup, and subscriptions that you deleted. So its keys may only publish, and its webhooks and batch subscriptions send nothing, until you confirm them. This needs the admin key.',
    )
    .option('--yes', 'release all of them (default: only list them)')
    .examples('confirm-restore', 'confirm-restore --yes')
    .action(({ yes }) => confirm(session(), yes));
}

async function confirm(session: Session, isConfirmed?: boolean) {
  const found = await (isConfirmed
    ? session.request('POST', '/v1/restore/confirm')
    : session.request('GET', '/v1/restore'));
  const rows = [
    ...found.keys.map((each) => ({ type: 'key', ...each })),
    ...found.subscriptions.map((each) => ({ type: 'subscription', ...each })),
  ];
  await session.show(found, rows.length > 0 ? table(rows) : 'Nothing is suspended.');
  if (rows.length === 0) return;
  session.note(
    isConfirmed
      ? `Released ${counted(found.keys.length, 'key')} and ${counted(found.subscriptions.length, 'subscription')}.`
      : 'Revoke or delete those that you had removed after the backup, and their tenants. Then release the others with --yes.',
  );
}
