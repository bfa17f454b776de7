import { MillraceError } from '@millrace/client';
import type { Command } from 'commander';

import type { Session } from '../session.js';
import { examples, facts, printableLines } from '../text.js';

const PATH = '/v1/queues/{id}/messages/{eventId}';

/** Adds `millrace jobs`. */
export function addJobs(program: Command, session: () => Session): void {
  const jobs = program
    .command('jobs')
    .summary('find or cancel a job of a queue by its id')
    .description('A job is a message of a queue. It has the id that its event was published with.')
    .addHelpText('after', examples('jobs show exports export-7 --tenant acme'));
  const add = (name: string, description: string, run: typeof show) =>
    jobs
      .command(`${name} <queue> <id>`)
      .description(description)
      .option('--tenant <tenant>', "the event's tenant, if it has one")
      .option('--source <uri>', "the event's source, if you gave it one")
      .action((id, eventId, query) => run(session(), { id, eventId }, query));
  add('show', 'show its state, progress, and result or last error', show);
  add('cancel', 'end it if it waits, or tell its worker to stop', cancel);
}

async function show(session: Session, params: { id: string; eventId: string }, query: object) {
  const job = await session.request('GET', PATH, { params, query });
  const { error, partition, offset } = job;
  const debug = error && (await lastFailureOf(session, params.id, { partition, offset }))?.debug;
  const text = facts({ ...job, error: error?.message, worker: debug?.worker, version: null });
  const stack = debug?.stack ? `\n\n${printableLines(debug.stack)}` : '';
  await session.show({ ...job, debug }, text + stack);
}

/** The job's state is shown also if the key may not read the attempt log, or its module is off. */
async function lastFailureOf(session: Session, id: string, query: object) {
  try {
    const path = '/v1/subscriptions/{id}/attempts';
    const { data } = await session.request('GET', path, { params: { id }, query });
    return data.find(({ error }) => error);
  } catch (error) {
    if (!(error instanceof MillraceError)) throw error;
    session.note(`The stack trace is not available. ${error.message}`);
    return undefined;
  }
}

async function cancel(session: Session, params: { id: string; eventId: string }, query: object) {
  const job = await session.request('POST', `${PATH}/cancel`, { params, query });
  const rest = job.state === 'cancelling' ? ' Its worker has not stopped yet.' : '';
  await session.show(job, `The job is cancelled.${rest}`);
}
