import type { components } from '@millrace/client';

import type { Command } from '../command.js';
import type { Session } from '../session.js';
import { duration } from '../values.js';

interface AuditOptions {
  readonly last?: number;
  readonly action?: components['schemas']['AuditEntryView']['action'];
  readonly keyId?: string;
  readonly person?: string;
  readonly subject?: string;
  readonly tenant?: string;
}

const WEEK_SECONDS = 7 * 86_400;

/** Adds `millrace audit`. */
export function addAudit(program: Command, session: () => Session): void {
  program
    .command('audit')
    .summary('list who has changed something or read a secret')
    .description('Lists the audit log, newest first. Entries about keys need the scope admin.')
    .option('--last <duration>', 'how far to look back: 12h, 30d (default: 7d)', duration)
    .option('--action <action>', 'only this action, such as secret.read')
    .option('--key-id <id>', 'only what this key has done')
    .option('--person <name>', 'only what this person has done')
    .option('--subject <id>', 'only about this key, topic, subscription or job')
    .option('--tenant <tenant>', "only about this tenant's subjects")
    .examples('audit --subject billing', 'audit --key-id deploy --last 30d')
    .action((options) => list(session(), options));
}

function list(session: Session, { last = WEEK_SECONDS, ...filter }: AuditOptions) {
  const since = new Date(Math.max(0, Date.now() - last * 1_000)).toISOString();
  return session.list(
    (page) =>
      session.request('GET', '/v1/activity/audit', { query: { ...page, ...filter, since } }),
    ({ at, actor, action, subject, details }) => ({
      at,
      who: actor?.person ?? actor?.keyId ?? '(operator)',
      action,
      // Other actions begin with the subject's type.
      subject: action === 'change.lost' ? `${subject.type} ${subject.id}` : subject.id,
      tenant: subject.tenant,
      details: Object.keys(details).length > 0 ? details : null,
    }),
  );
}
