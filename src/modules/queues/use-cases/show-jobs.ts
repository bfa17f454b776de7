import { Injectable, Logger } from '@nestjs/common';

import { messageOf } from '#common/errors/message-of.js';
import { summarizeAttempts } from '#kafka/contracts/activity.contracts.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import { RequestClient } from '#kafka/transport/client/request-client.js';
import { InjectRequestClient } from '#kafka/transport/tokens.js';
import { RequestTimedOut } from '#kafka/transport/transport.errors.js';
import type { Principal } from '#shared/auth/principal.js';
import type { JobFacts } from '../domain/job-view.js';
import { showJob } from './job-json.js';

/** After a failure, responses do without the attempt log for this long, instead of waiting. */
const PAUSE_MS = 10_000;

/** The attempt that ends a job in each state. */
const LAST_ATTEMPTS: Readonly<Record<string, string>> = {
  delivered: 'completed',
  'dead-letter-removed': 'dead',
  cancelled: 'released',
};

/** Writes jobs for a response. The attempt log has the times and attempts of those without a row. */
@Injectable()
export class ShowJobs {
  private readonly logger = new Logger(ShowJobs.name);
  private pausedUntil = 0;

  constructor(@InjectRequestClient('queues') private readonly client: RequestClient) {}

  /** @returns the JSON of each job */
  async execute(principal: Principal, queue: SubscriptionState, jobs: readonly JobFacts[]) {
    const lacking = jobs.filter(({ status }) => !status.run && status.state in LAST_ATTEMPTS);
    const runs = principal.grant ? [] : await this.ask(queue.uid, lacking);
    return jobs.map((job) => {
      const logged = runs[lacking.indexOf(job)];
      const { state } = job.status;
      // The log is a second behind. Only a cancelled job can end between two attempts.
      const hasEnd = logged?.status === LAST_ATTEMPTS[state];
      if (!logged || !(hasEnd || state === 'cancelled')) return showJob(principal, queue, job);
      const run = { ...logged, finishedAt: hasEnd ? logged.finishedAt : null };
      return showJob(principal, queue, { ...job, status: { ...job.status, run } });
    });
  }

  private async ask(subscriptionUid: string, jobs: readonly JobFacts[]) {
    if (jobs.length === 0 || performance.now() < this.pausedUntil) return [];
    const events = jobs.map(({ position: { topicId, partition, offset }, status }) => ({
      topicId,
      partition,
      offset,
      since: status.truncatedAt,
    }));
    try {
      return (await this.client.request(summarizeAttempts, { subscriptionUid, events })).runs;
    } catch (error) {
      this.pausedUntil = performance.now() + PAUSE_MS;
      // An installation may run without `activity`. The transport's metrics count the timeouts.
      const level = error instanceof RequestTimedOut ? 'debug' : 'warn';
      this.logger[level](`Finished jobs lack their times for now: ${messageOf(error)}`);
      return [];
    }
  }
}
