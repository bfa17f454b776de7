import type { EntityManager } from 'typeorm';

import { statusAtEnd, type Job, type JobStatus } from '../../domain/jobs/job.js';

/** Selects a row of `jobs` as a Job. */
export const JOB_COLUMNS = `uid, id, topic_id AS "topicId", definition, status, error,
  error_since AS "errorSince", created_at AS "createdAt", ended_at AS "endedAt"`;

/**
 * Every change of a job or its slices takes this lock first. So the last slice to end sees that it
 * is the last, and no change follows a cancellation.
 */
export async function lockJob(manager: EntityManager, uid: string): Promise<Job | undefined> {
  const [job] = await manager.query<Job[]>(
    `SELECT ${JOB_COLUMNS} FROM jobs WHERE uid = $1 FOR UPDATE`,
    [uid],
  );
  return job;
}

/** Ends a job, unless it is done or cancelled already. */
export async function endJob(
  manager: EntityManager,
  uid: string,
  status: JobStatus,
): Promise<boolean> {
  const [, ended] = await manager.query<[unknown, number]>(
    `UPDATE jobs SET status = $2, ended_at = now(), error = NULL, error_since = NULL
     WHERE uid = $1 AND status IN ('running', 'failed')`,
    [uid, status],
  );
  return ended > 0;
}

/** Ends a locked, running job if all its slices have ended. @returns its status */
export async function settleJob(
  manager: EntityManager,
  { uid, definition }: Pick<Job, 'uid' | 'definition'>,
): Promise<JobStatus> {
  const [ended] = await manager.query<{ anyFailed: boolean }[]>(
    `SELECT EXISTS (SELECT FROM job_slices WHERE job_uid = $1 AND status = 'failed') AS "anyFailed"
     WHERE NOT EXISTS (SELECT FROM job_slices WHERE job_uid = $1 AND status IN ('pending', 'leased'))`,
    [uid],
  );
  const status = ended === undefined ? 'running' : statusAtEnd(definition, ended.anyFailed);
  if (status !== 'running') await endJob(manager, uid, status);
  return status;
}
