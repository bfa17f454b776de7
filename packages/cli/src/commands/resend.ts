import type { components } from '@millrace/client';

import type { Command } from '../command.js';
import { Failure } from '../failure.js';
import { finish } from '../operation.js';
import type { Session } from '../session.js';
import { counted, table } from '../text.js';
import { POSITION_FORMS, position, type Position } from '../values.js';

/** Adds `millrace resend`. */
export function addResend(program: Command, session: () => Session): void {
  program
    .command('resend <subscription>')
    .summary('send a range of events to a queue or a webhook again')
    .description(
      'Delivers the events of a range again, with the same message ids. Live work goes on, and nothing outside the range runs again.',
    )
    .option('--from <position>', `the start, inclusive: ${POSITION_FORMS}`, position)
    .option('--to <position>', 'the end, exclusive', position)
    .option('--topic <topic>', 'the topic, for a webhook that has several')
    .option('--dry-run', 'count the events, and name the consumers downstream')
    .option('--confirm <confirmation>', 'resend exactly the range of a dry run')
    .examples('resend billing --from 2026-03-01 --to 2026-03-02 --dry-run')
    .action((id, options) => resend(session(), id, options));
}

interface ResendOptions {
  readonly from?: Position;
  readonly to?: Position;
  readonly topic?: string;
  readonly dryRun?: boolean;
  readonly confirm?: string;
}

async function resend(session: Session, id: string, { confirm, ...range }: ResendOptions) {
  if (confirm === undefined ? !range.from || !range.to : range.from || range.to)
    throw new Failure('usage', 'Set either --from and --to, or --confirm.');
  const answer = await session.request('POST', '/v1/subscriptions/{id}/resend-range', {
    params: { id },
    body: { ...range, confirmation: confirm },
  });
  if ('status' in answer)
    return finish(session, answer, ({ delivered }) => `Resent ${counted(delivered, 'event')}.`);
  return session.show(answer, previewOf(id, answer));
}

function previewOf(id: string, preview: components['schemas']['ResendPreviewView']): string {
  const { total, isExact, hasGaps, partitions = [], downstream, confirmation } = preview;
  const { consumers, omissions } = downstream;
  return [
    partitions.length > 0 && table(partitions),
    `It would resend ${isExact ? '' : 'about '}${counted(total, 'event')}.`,
    hasGaps && 'Some events of the range are no longer in the topic.',
    consumers.length > 0 && `These consumers get what ${id} publishes:\n${table(consumers)}`,
    consumers.length + omissions.length === 0 && 'The map knows no consumers downstream.',
    ...omissions,
    `Nothing was sent: this is a dry run. To resend exactly this range:`,
    `millrace resend ${id} --confirm ${confirmation}`,
  ]
    .filter(Boolean)
    .join('\n');
}
