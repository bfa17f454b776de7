import { stringify } from '@millrace/client';

import type { Change, Difference } from '../apply/change.js';
import { parseDefinitions, type DefinitionsFile } from '../apply/definitions-file.js';
import { makeChange, readState, rejectionsOf } from '../apply/installation.js';
import { plan, withRejections, type Permissions } from '../apply/plan.js';
import { lowerRetentions } from '../apply/retention.js';
import type { Command } from '../command.js';
import { codeOf, Failure, failureOf } from '../failure.js';
import { readInput } from '../input-file.js';
import type { Session } from '../session.js';
import { counted, printable } from '../text.js';

interface ApplyOptions extends Permissions {
  readonly file: string;
  readonly dryRun?: boolean;
}

const SIGNS = { create: '+', update: '~', resend: '~', delete: '-' };
const HIDDEN = '[hidden]';
const CONCURRENT_CHANGE = /PRECONDITION_FAILED|ID_TAKEN|VERSION_CONFLICT/;

/** Adds `millrace apply`. */
export function addApply(program: Command, session: () => Session): void {
  program
    .command('apply')
    .summary('make topics, subscriptions, schedules, sources and tenants match a YAML file')
    .description(
      'Checks the whole file, and then creates and changes what differs. It deletes only with --prune, and only what the file `owns`. docs/operations/definitions.md describes the file.',
    )
    .requiredOption('-f, --file <path>', 'the file; - for standard input')
    .option('--dry-run', 'show the difference, and change nothing')
    .option('--prune', 'delete what the file owns but does not define')
    .option('--with-events', 'confirm that --prune deletes topics with their events')
    .option(
      '--force',
      'confirm a change that breaks a publisher, or drops scheduled or unwritten events',
    )
    .option('--allow-reorder', 'confirm that more partitions break the order by key')
    .examples('apply -f millrace.yaml --dry-run', 'apply -f millrace.yaml --prune')
    .action((options) => apply(session(), options));
}

/** Makes the installation match a file. */
export async function apply(session: Session, options: ApplyOptions): Promise<void> {
  const { env } = session.host;
  const isPiped = options.file === '-';
  const text = await readInput(session.host, options.file);
  const file = await parseDefinitions(isPiped ? 'stdin' : options.file, text, env);
  await applyFile(session, file, options);
}

/** Makes the changes that a file asks for, and prints them. @throws Failure */
export async function applyFile(
  session: Session,
  file: DefinitionsFile,
  options: Omit<ApplyOptions, 'file'>,
): Promise<void> {
  const { changes, refusals, notes } = await triedPlan(session, file, options);
  if (refusals.length > 0) throw new Failure('failed', file.explain(refusals));
  for (const note of notes) session.note(printable(note));
  const count = await (options.dryRun ? preview : perform)(session, file, changes);
  const amount = counted(count, 'change');
  if (count === 0) session.note('Nothing to change.');
  else session.note(options.dryRun ? `Dry run: ${amount} to make.` : `Made ${amount}.`);
}

async function triedPlan(session: Session, file: DefinitionsFile, may: Permissions) {
  try {
    const planned = plan(file.definitions, await readState(session, file.definitions), may);
    const refusals = may.keepRetention ? lowerRetentions(planned.changes) : [];
    if (refusals.length > 0) return { ...planned, refusals };
    return withRejections(planned, await rejectionsOf(session, planned.changes));
  } catch (error) {
    throw stopped(session, file, error, 'Nothing was changed.');
  }
}

async function preview(session: Session, file: DefinitionsFile, changes: readonly Change[]) {
  let count = 0;
  for (const change of changes)
    if (change.action === 'resend')
      session.note(`A dry run cannot compare the ${hiddenValuesOf(change)} of ${change.name}.`);
    else {
      await show(session, file, change);
      count += 1;
    }
  return count;
}

async function perform(session: Session, file: DefinitionsFile, changes: readonly Change[]) {
  let count = 0;
  const step = session.counter((steps) => `Making change ${steps} of ${changes.length}…`);
  for (const change of changes) {
    step();
    const hasChanged = await makeChange(session, change).catch((error: unknown) => {
      const progress = `Stopped at the ${titleOf(change)}. Changes made before it: ${count}.`;
      throw stopped(session, file, error, progress);
    });
    if (!hasChanged) continue;
    await show(session, file, change);
    count += 1;
  }
  return count;
}

function stopped(session: Session, file: DefinitionsFile, error: unknown, progress: string) {
  const { kind, message } = failureOf(session.signal.reason ?? error);
  const reason = CONCURRENT_CHANGE.test(codeOf(error) ?? '')
    ? 'Another request has changed a definition since apply read it. Check with --dry-run, and apply again.'
    : file.hide(message);
  return new Failure(kind, `${reason}\n${progress}`);
}

const hiddenValuesOf = ({ kind }: Change): string =>
  kind === 'source' ? 'secrets' : 'headers or credentials';

const titleOf = (change: Change): string =>
  change.kind === 'schema'
    ? `schema ${change.type} of ${change.name}`
    : `${change.kind} ${change.name}`;

/** Where a variable gives the new value, the old one was probably a secret too. */
function withoutSecrets(file: DefinitionsFile, { field, from, to }: Difference): Difference {
  const isOpen = (value: unknown) => {
    const text = stringify(value ?? null);
    return file.hide(text) === text;
  };
  return isOpen(from) && isOpen(to) ? { field, from, to } : { field, from: HIDDEN, to: HIDDEN };
}

function show(session: Session, file: DefinitionsFile, change: Change): Promise<void> {
  const { kind, name } = change;
  const isResent = change.action === 'resend';
  const differences = isResent
    ? [{ field: hiddenValuesOf(change), from: HIDDEN, to: HIDDEN }]
    : (change.differences ?? []).map((each) => withoutSecrets(file, each));
  const lines = [
    `${SIGNS[change.action]} ${titleOf(change)}${'withEvents' in change && change.withEvents ? ', with its events' : ''}`,
    ...differences.map(
      ({ field, from, to }) =>
        `    ${field}: ${stringify(from) ?? 'none'} → ${stringify(to) ?? 'none'}`,
    ),
  ];
  const action = isResent ? 'update' : change.action;
  const type = change.kind === 'schema' ? change.type : undefined;
  return session.show({ action, kind, name, type, differences }, lines.map(printable).join('\n'));
}
