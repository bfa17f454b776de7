import { MillraceError, type ListJobsOptions } from '@millrace/client';
import type { Command } from 'commander';

import { atLeast } from '../values.js';
import { keyCellOf } from '../payload.js';
import type { Session } from '../session.js';
import { examples, facts, printableLines } from '../text.js';

const PATH = '/v1/queues/{id}/messages/{eventId}';

/** Adds `millrace jobs`. */
export function addJobs(program: Command, session: () => Session): void {
  const jobs = program
    .command('jobs')
    .summary('list the jobs of a queue, or find or cancel one')
    .description('A job is a message of a queue. It has the id that its event was published with.')
    .addHelpText('after', examples('jobs show exports export-7 --tenant acme'));
  jobs
    .command('list <queue>')
    .description('list the jobs in one state, without leasing them')
    .option('--state <state>', 'waiting, delayed, running, retrying, dead or finished', 'waiting')
    .option('--type <type>', 'only this event type')
    .option('--tenant <tenant>', 'only this tenant')
    .option('--key <key>', 'only this key')
    .option('--limit <count>', 'at most so many', atLeast(1), 50)
    .action((id, options) => list(session(), id, options));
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

function list(session: Session, queue: string, options: ListJobsOptions & { limit: number }) {
  let left = options.limit;
  return session.list(
    async ({ cursor, limit }) => {
      const asked = { ...options, cursor, limit: Math.min(limit, left), signal: session.signal };
      const { data, nextCursor } = await session.client.jobPage(queue, asked);
      left -= data.length;
      if (left <= 0 && nextCursor) session.note('There may be more. Raise --limit to see them.');
      return { data, nextCursor: left > 0 ? nextCursor : null };
    },
    ({ id, type, tenant, until, ...job }) => ({
      id,
      type,
      tenant,
      key: keyCellOf(job),
      state: job.outcome ?? job.state,
      until,
      worker: job.debug?.worker,
      detail: job.error?.message ?? JSON.stringify(job.result ?? job.progress)?.slice(0, 80),
    }),
  );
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
