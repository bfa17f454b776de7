import type { Command } from '../command.js';
import { Failure } from '../failure.js';
import { finish } from '../operation.js';
import type { Session } from '../session.js';
import { table } from '../text.js';
import { POSITION_FORMS, position, type Position } from '../values.js';

/** Adds `millrace seek`. */
export function addSeek(program: Command, session: () => Session): void {
  program
    .command('seek <subscription>')
    .summary('move a subscription, to replay or skip events')
    .description(
      'Moves one subscription in its topic. Events from the new position on are delivered, again if need be, with the same message ids. Events before it are skipped.',
    )
    .option('--to <position>', POSITION_FORMS, position)
    .option('--topic <topic>', 'the topic in which a webhook with several topics moves')
    .option('--dry-run', 'show the offsets without moving')
    .option('--confirm <confirmation>', 'move to exactly the offsets of a dry run')
    .examples('seek mail --to 2h --dry-run', 'seek reports --to earliest')
    .action((id, options) => seek(session(), id, options));
}

interface SeekOptions {
  readonly to?: Position;
  readonly topic?: string;
  readonly dryRun?: boolean;
  readonly confirm?: string;
}

async function seek(session: Session, id: string, { to, topic, dryRun, confirm }: SeekOptions) {
  if ((to === undefined) === (confirm === undefined))
    throw new Failure('usage', 'Set either --to or --confirm.');
  const answer = await session.request('POST', '/v1/subscriptions/{id}/seek', {
    params: { id },
    body: { to, topic, dryRun, confirmation: confirm },
  });
  const offsets = table(answer.partitions);
  if ('status' in answer) return finish(session, answer, () => offsets);
  const next = `To move to exactly these offsets:\nmillrace seek ${id} --confirm ${answer.confirmation}`;
  return session.show(answer, `${offsets}\nNothing has moved: this is a dry run. ${next}`);
}
