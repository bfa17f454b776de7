import type { components } from '@millrace/client';
import { setTimeout as sleep } from 'node:timers/promises';

import type { Command } from '../command.js';
import { Failure } from '../failure.js';
import type { Session } from '../session.js';
import { counted, facts } from '../text.js';

type Job = components['schemas']['BatchJobView'];

const PATH = '/v1/batch-jobs/{id}';
const POLL_MS = 500;

/** Adds `millrace batch-jobs`. */
export function addBatchJobs(program: Command, session: () => Session): void {
  const jobs = program
    .command('batch-jobs')
    .summary('follow, retry or cancel work on a range of a topic')
    .description('A batch job cuts a range of a topic into slices, for your code or for an export.')
    .examples('batch-jobs --status running', 'batch-jobs show revenue --wait');
  jobs
    .command('list', { isDefault: true })
    .description('list the batch jobs with their progress')
    .option('--status <status>', 'only running, done, failed or cancelled')
    .action((only) => list(session(), only));
  jobs
    .command('show <id>')
    .description('show its progress, and the errors of failed slices')
    .option('--wait', 'report its progress until it ends, and fail unless it is done')
    .action((id, { wait }) => show(session(), id, wait));
  const add = (verb: 'retry' | 'cancel', description: string) =>
    jobs
      .command(`${verb} <id>`)
      .description(description)
      .action((id) => change(session(), id, verb));
  add('retry', 'free its failed slices, which workers then resume at their checkpoints');
  add('cancel', 'end it for good');
}

/** A tenant's key gets no offsets. */
function progressOf({ slices, offsets, remainingSeconds }: Job): string {
  return [
    offsets?.total && `${Math.floor((100 * offsets.done) / offsets.total)} %`,
    `${slices.done} of ${counted(slices.total, 'slice')} done`,
    slices.failed && `${slices.failed} failed`,
    remainingSeconds && `about ${remainingSeconds} s left`,
  ]
    .filter(Boolean)
    .join(', ');
}

const rowOf = (job: Job) => {
  const { id, topic, status, createdAt } = job;
  return { id, topic, status, progress: progressOf(job), gaps: job.gaps.count, createdAt };
};

const list = (session: Session, only: { status?: Job['status'] }) =>
  session.list(
    (page) => session.request('GET', '/v1/batch-jobs', { query: { ...page, ...only } }),
    rowOf,
  );

async function show(session: Session, id: string, waits = false): Promise<void> {
  const params = { id };
  let job = await session.request('GET', PATH, { params });
  if (waits) session.progress(() => `${progressOf(job)}. Ctrl-C stops only the waiting.`);
  while (job.status === 'running') {
    if (!waits) break;
    await sleep(POLL_MS, undefined, { signal: session.signal });
    job = await session.request('GET', PATH, { params });
  }
  const query = { status: 'failed', limit: 20 } as const;
  const { data } = await session.request('GET', `${PATH}/slices`, { params, query });
  const failed = data.map(({ number, partition, nextOffset, error }) => ({
    slice: number,
    partition,
    nextOffset,
    error,
  }));
  const fields = { ...rowOf(job), endedAt: job.endedAt, error: job.error?.message };
  await session.show(job, facts(fields, failed));
  if (waits && job.status !== 'done') throw new Failure('failed', `Its status is ${job.status}.`);
}

async function change(session: Session, id: string, verb: 'retry' | 'cancel'): Promise<void> {
  const job = await session.request('POST', `${PATH}/${verb}`, { params: { id }, retry: true });
  await session.show(job, `The batch job ${id} is ${job.status}.`);
}
