import type { Command } from '../command.js';
import { Failure, unless } from '../failure.js';
import { finish } from '../operation.js';
import {
  ambiguous,
  deadLettersOf,
  isMessageId,
  NAME_FORMS,
  noMatch,
  withKeyOrPlace,
  type Place,
} from '../record-name.js';
import { keyCellOf } from '../payload.js';
import type { Session } from '../session.js';
import { facts, printableLines } from '../text.js';

const PATH = '/v1/subscriptions/{id}/dead-letters';
/** Millrace's limit for one request. */
const MOST_NAMED = 1_000;
/** Each search passes over all dead letters, so more names share one whole list. */
const MOST_SEARCHES = 10;
const NO_SCOPE = 'AUTH.SCOPE_MISSING';

/** Adds `millrace dead-letters`. */
export function addDeadLetters(program: Command, session: () => Session): void {
  const deadLetters = program
    .command('dead-letters')
    .summary('list events that could not be delivered, and send them again')
    .description(
      `An event of a queue or webhook becomes a dead letter when it has used up its attempts. Read its last error, fix the cause, and retry it. Name one by ${NAME_FORMS}.`,
    )
    .examples(
      'dead-letters list mail',
      'dead-letters retry mail --wait',
      'dead-letters retry billing.orders 1042',
    );
  deadLetters
    .command('list <subscription>')
    .description('list them with their last errors')
    .action((id) => list(session(), id));
  deadLetters
    .command('show <subscription> <name>')
    .description("show one with its event, and a queue's worker and stack trace")
    .action((id, name) => show(session(), id, name));
  deadLetters
    .command('retry <subscription> [names...]')
    .description('send all or the named ones again')
    .option('--wait', 'wait until each is delivered or is a dead letter again')
    .option('--dry-run', 'count them without sending')
    .option('--confirm <confirmation>', 'send those that a dry run has counted, and no others')
    .action((id, names, options) => retry(session(), id, names, options));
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

/** The newest dead letter with a name. */
async function newestNamed(session: Session, id: string, name: string) {
  const all = await deadLettersOf(session, id, name);
  const withId = all.filter(({ eventId }) => eventId === name);
  const found = withId.length > 0 ? withId : withKeyOrPlace(all, name);
  if (found.length === 0) throw noMatch('dead letter', name);
  if (found.length > 1) session.note(`This is the newest of ${found.length} with that name.`);
  return found.at(-1)!;
}

async function show(session: Session, id: string, name: string) {
  const found = isMessageId(name) ? undefined : await newestNamed(session, id, name);
  const letter = await session.request('GET', `${PATH}/{messageId}`, {
    params: { id, messageId: found?.id ?? name },
    query: { partition: found?.partition, offset: found?.offset },
  });
  const { deadAt, attempts, error, debug, event } = letter;
  const text = facts({ deadAt, attempts, error: error.message, worker: debug?.worker, event });
  await session.show(letter, debug?.stack ? `${text}\n\n${printableLines(debug.stack)}` : text);
}

interface RetryOptions {
  readonly wait?: boolean;
  readonly dryRun?: boolean;
  readonly confirm?: string;
}

/** For each name, a list with the dead letters that it can mean. */
async function candidatesOf(session: Session, id: string, names: readonly string[]) {
  const all = names.length > MOST_SEARCHES ? await deadLettersOf(session, id) : undefined;
  return Array.fromAsync(names, async (name) => all ?? deadLettersOf(session, id, name));
}

/** Replaces keys and positions with message ids. Nothing is sent if one of them matches nothing. */
async function choiceOf(session: Session, id: string, names: string[]) {
  if (names.length === 0) return {};
  // A key that may retry but not list can only name ids.
  const isOneId = names.length === 1 && isMessageId(names[0]!);
  const candidates = !isOneId && (await unless(NO_SCOPE, candidatesOf(session, id, names)));
  if (!candidates) return { ids: names };
  let place: Place | undefined;
  const ids = names.flatMap((name, at) => {
    const all = candidates[at]!;
    const withId = all.filter((each) => each.id === name || each.eventId === name);
    // Publishers of different tenants or sources may use the same id.
    if (withId.some((each) => each.id !== withId[0]!.id)) throw ambiguous(name, withId);
    if (withId[0]) return withId[0].id;
    const found = withKeyOrPlace(all, name);
    const [first] = found;
    if (!first) throw noMatch('dead letter', name);
    const duplicates = all.filter((each) => each.id === first.id);
    if (first.key !== name && duplicates.length > 1) {
      // A request takes one position.
      if (names.length > 1) throw new Failure('usage', `${name} has a duplicate. Retry it alone.`);
      place = { partition: first.partition, offset: first.offset };
    }
    return found.map((each) => each.id);
  });
  const distinct = [...new Set(ids)];
  if (distinct.length > MOST_NAMED)
    session.note(
      `These are the oldest ${MOST_NAMED} of ${distinct.length}. Repeat the command for the others.`,
    );
  return { ids: distinct.slice(0, MOST_NAMED), ...place };
}

async function retry(session: Session, id: string, names: string[], options: RetryOptions) {
  const { wait, dryRun, confirm: confirmation } = options;
  const state = confirmation === undefined ? ('dead' as const) : undefined;
  const body = { state, ...(await choiceOf(session, id, names)), dryRun, confirmation };
  const answer = await session.request('POST', '/v1/subscriptions/{id}/retry', {
    params: { id },
    body,
  });
  if (names.length > 0 && answer.total === 0) throw noMatch('dead letter', names.join(' '));
  if ('confirmation' in answer) {
    const next = `millrace dead-letters retry ${id} --confirm ${answer.confirmation}`;
    await session.show(answer, `Dead letters: ${answer.total}. To send exactly these:\n${next}`);
  } else if (wait)
    await finish(session, answer, ({ delivered, total }) => `Delivered ${delivered} of ${total}.`);
  else await session.show(answer, `Dead letters being retried: ${answer.total}.`);
}
