import type { Command } from 'commander';

import { finish } from '../operation.js';
import { atLeast } from '../values.js';
import { keyCellOf } from '../payload.js';
import type { Session } from '../session.js';
import { examples, facts, printableLines } from '../text.js';

const PATH = '/v1/subscriptions/{id}/dead-letters';

/** Adds `millrace dead-letters`. */
export function addDeadLetters(program: Command, session: () => Session): void {
  const deadLetters = program
    .command('dead-letters')
    .summary('list events that could not be delivered, and send them again')
    .description(
      'An event of a queue or webhook becomes a dead letter when it has used up its attempts. Read its last error, fix the cause, and retry it.',
    )
    .addHelpText('after', examples('dead-letters list mail', 'dead-letters retry mail --wait'));
  deadLetters
    .command('list <subscription>')
    .description('list them with their last errors')
    .action((id) => list(session(), id));
  deadLetters
    .command('show <subscription> <id>')
    .description("show one with its event, and a queue's worker and stack trace")
    .option('--partition <number>', 'see --offset', atLeast(0))
    .option('--offset <number>', 'with --partition, choose among duplicates of one id', atLeast(0))
    .action((id, messageId, position) => show(session(), { id, messageId }, position));
  deadLetters
    .command('retry <subscription> [ids...]')
    .description('send all or the named ones again')
    .option('--partition <number>', 'see --offset', atLeast(0))
    .option('--offset <number>', 'with --partition, choose among duplicates of one id', atLeast(0))
    .option('--wait', 'wait until each is delivered or is a dead letter again')
    .option('--dry-run', 'count them without sending')
    .option('--confirm <confirmation>', 'send those that a dry run has counted, and no others')
    .action((id, ids, options) => retry(session(), id, ids, options));
}

const list = (session: Session, subscription: string) =>
  session.list(
    (query) => session.request('GET', PATH, { params: { id: subscription }, query }),
    ({ id, deadAt, type, attempts, error, moveError, ...letter }) => ({
      id,
      partition: letter.partition,
      offset: letter.offset,
      deadAt,
      type,
      key: keyCellOf(letter),
      attempts,
      error: moveError ? `${error.message} (Not moved: ${moveError.message})` : error.message,
    }),
  );

interface Position {
  readonly partition?: number;
  readonly offset?: number;
}

async function show(session: Session, params: { id: string; messageId: string }, query: Position) {
  const letter = await session.request('GET', `${PATH}/{messageId}`, { params, query });
  const { deadAt, attempts, error, debug, event } = letter;
  const text = facts({ deadAt, attempts, error: error.message, worker: debug?.worker, event });
  await session.show(letter, debug?.stack ? `${text}\n\n${printableLines(debug.stack)}` : text);
}

interface RetryOptions extends Position {
  readonly wait?: boolean;
  readonly dryRun?: boolean;
  readonly confirm?: string;
}

async function retry(session: Session, id: string, ids: string[], options: RetryOptions) {
  const { wait, dryRun, partition, offset, confirm: confirmation } = options;
  const state = confirmation === undefined ? ('dead' as const) : undefined;
  const body = {
    state,
    ids: ids.length === 0 ? undefined : ids,
    partition,
    offset,
    dryRun,
    confirmation,
  };
  const answer = await session.request('POST', '/v1/subscriptions/{id}/retry', {
    params: { id },
    body,
  });
  if ('confirmation' in answer) {
    const next = `millrace dead-letters retry ${id} --confirm ${answer.confirmation}`;
    await session.show(answer, `Dead letters: ${answer.total}. To send exactly these:\n${next}`);
  } else if (wait)
    await finish(session, answer, ({ delivered, total }) => `Delivered ${delivered} of ${total}.`);
  else await session.show(answer, `Dead letters being retried: ${answer.total}.`);
}
