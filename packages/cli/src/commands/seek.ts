import type { Command } from 'commander';

import { finish } from '../operation.js';
import type { Session } from '../session.js';
import { examples, table } from '../text.js';
import { PLACES, position, type Position } from '../values.js';

/** Adds `millrace seek`. */
export function addSeek(program: Command, session: () => Session): void {
  program
    .command('seek <subscription>')
    .summary('move a subscription, to replay or skip events')
    .description(
      'Moves one subscription in its topic. Events from the new place on are delivered, again if need be, with the same message ids. Events before it are skipped.',
    )
    .requiredOption('--to <place>', PLACES, position)
    .option('--dry-run', 'show the offsets without moving')
    .addHelpText('after', examples('seek mail --to 2h --dry-run', 'seek reports --to earliest'))
    .action((id, options) => seek(session(), id, options));
}

async function seek(session: Session, id: string, body: { to: Position; dryRun?: boolean }) {
  const answer = await session.request('POST', '/v1/subscriptions/{id}/seek', {
    params: { id },
    body,
  });
  const places = table(answer.partitions);
  if ('status' in answer) await finish(session, answer, () => places);
  else await session.show(answer, `${places}\nNothing has moved: this is a dry run.`);
}
