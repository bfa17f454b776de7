import type { Connection } from './connection.js';
import { MillraceError } from './errors.js';
import { QUEUE } from './paths.js';
import type { ResponseOf } from './request.js';
import { sleep } from './signals.js';
import { tokenOf } from './watch.js';

export const JOB = `${QUEUE}/jobs/{jobId}` as const;

/**
 * Names a job: the result of `publish` or `schedule`, or the event's id. If you published the event
 * with a source or a tenant, an id needs them too.
 */
export type JobRef =
  | string
  | Readonly<{
      id: string;
      eventId?: string;
      source?: string;
      tenant?: string | null;
      partition?: number;
      offset?: number;
    }>;

/** The state of a job in a queue. */
export type JobState = ListedJob;

/** A page of `listJobs`. */
export type JobPage = ResponseOf<'GET', '/v1/queues/{id}/jobs'>;

/** A job in a list. It is a `JobRef` too. */
export type ListedJob = JobPage['data'][number];

/** Options of `listJobs` and `jobPage`. `type`, `tenant` and `key` must match exactly. */
export interface ListJobsOptions {
  /** Default: all states. */
  readonly state?: Exclude<ListedJob['state'], 'unknown'>;
  readonly type?: string;
  readonly tenant?: string;
  readonly key?: string;
  /** `nextCursor` of the previous page. */
  readonly cursor?: string;
  /** 1 to 500. Default: 50. */
  readonly limit?: number;
  readonly signal?: AbortSignal;
}

/** Options of `followJob`. */
export interface FollowOptions {
  /** For browsers: a token from `jobToken`. A function is called again when its token expires. */
  readonly token?: string | (() => string | Promise<string>);
  readonly signal?: AbortSignal;
}

/** The parts of a request that name a job. */
export const addressOf = (queue: string, job: JobRef) => {
  const named: Exclude<JobRef, string> = typeof job === 'object' ? job : { id: job };
  const { id, eventId = id, source, partition, offset } = named;
  const tenant = named.tenant ?? undefined;
  return { params: { id: queue, jobId: eventId }, query: { source, tenant, partition, offset } };
};

const hasEnded = (job?: JobState) => job && !/^(waiting|delayed|running|retrying)$/.test(job.state);

/** See `Millrace.followJob`. */
export async function* followJob(
  connection: Connection,
  { params, query }: ReturnType<typeof addressOf>,
  { token: given, signal }: FollowOptions,
): AsyncGenerator<JobState, void> {
  let token: string | undefined;
  let last: JobState | undefined;
  for (let failures = 0; !hasEnded(last) && !signal?.aborted;) {
    const mayRenew = token !== undefined;
    const { partition, offset, version: after } = last ?? {};
    // A new token gets its response at once, so its rejection is never an expiry during the wait.
    const waitSeconds = given && !mayRenew ? 0 : 20;
    const asked = last ? { ...query, partition, offset, after, waitSeconds } : query;
    try {
      if (given !== undefined)
        token ??= await tokenOf({
          token: typeof given === 'function' ? given : () => given,
          signal,
        });
      last = await connection.attempt<JobState>({ path: JOB, params, query: asked, token, signal });
      failures = 0;
    } catch (error) {
      if (mayRenew && error instanceof MillraceError && error.status === 401) token = undefined;
      else if (!signal?.aborted) await connection.backOff(error, (failures += 1), signal);
      continue;
    }
    if (last.version !== after) yield last;
    // This limits the requests for a job that changes all the time.
    if (!hasEnded(last)) await sleep(100, signal);
  }
}
