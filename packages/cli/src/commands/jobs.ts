import type { Command } from 'commander';

import type { Session } from '../session.js';
import { examples, facts } from '../text.js';

const PATH = '/v1/queues/{id}/messages/{eventId}';

/** Adds `millrace jobs`. */
export function addJobs(program: Command, session: () => Session): void {
  const jobs = program
    .command('jobs')
    .summary('find a job of a queue by its id')
    .description('A job is a message of a queue. It has the id that its event was published with.')
    .addHelpText('after', examples('jobs show exports export-7 --tenant acme'));
  jobs
    .command('show <queue> <id>')
    .description('show its state, progress, and result or last error')
    .option('--tenant <tenant>', "the event's tenant, if it has one")
    .option('--source <uri>', "the event's source, if you gave it one")
    .action((id, eventId, query) => show(session(), { id, eventId }, query));
}

async function show(session: Session, params: { id: string; eventId: string }, query: object) {
  const job = await session.request('GET', PATH, { params, query });
  await session.show(job, facts({ ...job, error: job.error?.message, version: null }));
}
