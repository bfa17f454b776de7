import { stringify, MillraceError, type components } from '@millrace/client';

import type { Command } from '../command.js';
import { codeOf, Failure, failureOf, unless } from '../failure.js';
import { ambiguous, isMessageId, NAME_FORMS, noMatch, placeOf } from '../record-name.js';
import { atLeast } from '../values.js';
import { keyCellOf } from '../payload.js';
import { entriesOf, pagesOf, type Session } from '../session.js';
import { facts, printable, printableLines, stateText } from '../text.js';

const LIST = '/v1/queues/{id}/jobs';
const PATH = `${LIST}/{jobId}` as const;
const STATES = 'waiting, delayed, running, retrying, completed, dead, cancelled or skipped';

const UNFINISHED = ['waiting', 'delayed', 'running', 'retrying'] as const;
const NO_JOB = 'JOBS.NOT_FOUND';

type Job = components['schemas']['JobView'];

interface Scope {
  readonly tenant?: string;
  readonly source?: string;
}

/** Adds `millrace jobs`. */
export function addJobs(program: Command, session: () => Session): void {
  const jobs = program
    .command('jobs')
    .summary('list the jobs of a queue, or find, cancel or reject one')
    .description(`Name a job by ${NAME_FORMS}.`)
    .examples('jobs show exports export-7 --tenant acme', 'jobs reject billing.orders 0:41');
  jobs
    .command('list <queue>')
    .description('list the jobs, without leasing them')
    .option('--state <state>', `only ${STATES}`)
    .option('--group <id>', 'only this failure group')
    .option('--type <type>', 'only this event type')
    .option('--tenant <tenant>', 'only this tenant')
    .option('--key <key>', 'only this key')
    .option('--limit <count>', 'the maximum number to show', atLeast(1), 50)
    .action((id, options) => list(session(), id, options));
  const add = (name: string, description: string, run: typeof show) =>
    jobs
      .command(`${name} <queue> <job>`)
      .description(description)
      .option('--tenant <tenant>', "the event's tenant, if it has one")
      .option('--source <uri>', "the event's source, if you gave it one")
      .action((id, job, query) => runNamed(session(), run, id, job, query));
  add('show', 'show its state, data, attempts, times, and result or last error', show);
  add('cancel', 'cancel it if it is waiting, or tell its worker to stop', cancel);
  add('reject', 'make it a dead letter if it is waiting', reject).option(
    '--reason <text>',
    "the dead letter's error, instead of the job's last one",
  );
}

/** Runs a command with a name as an id. If no job has that id, it is a key or a position. */
async function runNamed(
  session: Session,
  run: typeof show,
  id: string,
  name: string,
  query: Scope,
) {
  const runAt = ({ id: jobId, partition, offset }: Job) =>
    run(session, { id, jobId }, { ...query, partition, offset });
  const place = placeOf(name);
  const there = {
    params: { id, jobId: '-' },
    query: { tenant: query.tenant, source: query.source, ...place },
  };
  const placed =
    place && ((await unless(NO_JOB, session.request('GET', PATH, there))) as Job | undefined);
  // A job that keeps failing must be within reach without a search of the topic and the backlog.
  if (placed?.error && ['retrying', 'running'].includes(placed.state)) return runAt(placed);
  try {
    return await run(session, { id, jobId: name }, query);
  } catch (error) {
    if (codeOf(error) !== NO_JOB || isMessageId(name)) throw error;
    const job = await findJob(session, id, name, query, placed, run !== show);
    if (!job)
      throw new Failure('failed', `${noMatch('job', name).message}\n${failureOf(error).message}`);
    // Otherwise a forgotten --tenant would turn one tenant's id into the key of another's job.
    if (run !== show && job !== placed && job.tenant && query.tenant === undefined)
      throw new Failure(
        'usage',
        printable(`The job with this key has a tenant. Pass --tenant ${job.tenant}.`),
      );
    return runAt(job);
  }
}

/** The job at a position, or a key's newest one. A change takes a key's only unfinished one. */
async function findJob(
  session: Session,
  id: string,
  name: string,
  scope: Scope,
  placed: Job | undefined,
  isChange: boolean,
) {
  const { tenant, source } = scope;
  const found = placed ? [placed] : [];
  const count = session.counter((pages) => `Searching the queue for the key, page ${pages}…`);
  const pageOf = (state?: (typeof UNFINISHED)[number]) => async (page: object) => {
    count();
    const query = { ...page, key: name, tenant, state };
    const { data, nextCursor } = await session.request('GET', LIST, { params: { id }, query });
    return { data: data.filter((job) => job.source === (source ?? job.source)), nextCursor };
  };
  // A job that changes its state meanwhile is in two lists, or in none of the first round.
  for (const state of isChange ? ([...UNFINISHED, 'running', 'retrying'] as const) : [])
    found.push(...(await entriesOf(pageOf(state))));
  const jobs = [...new Map(found.map((job) => [`${job.partition}:${job.offset}`, job])).values()];
  if (jobs.length > 1) throw ambiguous(name, jobs);
  if (jobs[0]) return jobs[0];
  for await (const [newest] of pagesOf(pageOf())) if (newest) return newest;
  return undefined;
}

function list(session: Session, queue: string, options: { limit: number }) {
  let left = options.limit;
  return session.list(
    async ({ cursor, limit }) => {
      const query = { ...options, cursor, limit: Math.min(limit, left) };
      const { data, nextCursor } = await session.request('GET', LIST, {
        params: { id: queue },
        query,
      });
      left -= data.length;
      if (left <= 0 && nextCursor) session.note('There may be more. Raise --limit to see them.');
      return { data, nextCursor: left > 0 ? nextCursor : null };
    },
    ({ id, type, tenant, attempts, ...job }) => ({
      id,
      event: job.eventId,
      type,
      tenant,
      key: keyCellOf(job),
      state: stateText(job),
      attempts,
      next: job.nextAttemptAt,
      worker: job.debug?.worker,
      detail: job.error?.message ?? stringify(job.result ?? job.progress)?.slice(0, 80),
    }),
  );
}

async function show(session: Session, params: { id: string; jobId: string }, query: object) {
  const found = await session.request('GET', PATH, { params, query });
  // Only a token gets a job without its id.
  const job = found as Extract<typeof found, { id: string }>;
  const { error, partition, offset } = job;
  const debug = (error && (await lastFailureOf(session, params.id, { partition, offset })))?.debug;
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

async function cancel(session: Session, params: { id: string; jobId: string }, query: object) {
  const job = await session.request('POST', `${PATH}/cancel`, { params, query });
  const rest = job.reason === 'cancelling' ? ' Its worker has not stopped yet.' : '';
  await session.show(job, `The job is cancelled. It is at ${job.partition}:${job.offset}.${rest}`);
}

async function reject(
  session: Session,
  params: { id: string; jobId: string },
  { reason, ...query }: { reason?: string },
) {
  const job = await session.request('POST', `${PATH}/reject`, { params, query, body: { reason } });
  await session.show(job, `The job is a dead letter. It is at ${job.partition}:${job.offset}.`);
}
