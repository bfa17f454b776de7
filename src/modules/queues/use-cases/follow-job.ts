import { Inject, Injectable } from '@nestjs/common';

import { TokenInvalid } from '#kits/auth/auth.errors.js';
import { holderOf } from '#kits/auth/holder.js';
import type { Principal } from '#kits/auth/principal.js';
import { REVIEW_EVERY_MS, StatusWaiter } from '#kits/status-waits/status-waiter.js';
import { provenStatus } from '#kits/subscriptions/domain/proven-status.js';
import { InspectSubscriptions } from '#kits/subscriptions/use-cases/inspect-subscriptions.js';
import { WakeUp } from '#lib/async/wake-up.js';
import { expecting } from '#lib/errors/error-code.js';
import { Quotas } from '#lib/quota/quotas.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { DeliveryStatus } from '#model/deliveries/delivery-status.js';
import { isUnfinished } from '#model/deliveries/public-state.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { JobNotFound } from '../domain/queues.errors.js';
import { QueueAccess } from '../leasing/owners/queue-access.js';
import { FindJob, type JobName } from './find-job.js';
import { versionOf } from './job-json.js';
import { ShowJobs } from './show-jobs.js';

/** A request that waits keeps no longer data in memory, and reads it again at its end. */
const KEPT_CHARACTERS = 4_096;

/** Names a job, and what to wait for. */
export interface FollowRequest extends JobName {
  readonly waitSeconds: number;
  /** The version that the caller has. Without it, only the job's end ends the wait. */
  readonly after?: string;
}

/** Returns one job, at once or when it has changed. Any process can answer. */
@Injectable()
export class FollowJob {
  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly find: FindJob,
    private readonly access: QueueAccess,
    private readonly inspect: InspectSubscriptions,
    private readonly quotas: Quotas,
    private readonly waiter: StatusWaiter,
    private readonly show: ShowJobs,
  ) {}

  /** @returns its JSON @throws TokenInvalid, DatabaseUnavailable, and the errors of `FindJob` */
  execute(
    principal: Principal,
    id: string,
    request: FollowRequest,
    gone: AbortSignal,
  ): Promise<string> {
    const holder = holderOf(principal);
    return this.quotas.during('readers', holder, async () => {
      const leftMs = this.waiter.countdown(request.waitSeconds, gone);
      const reader = await this.readerOf(principal, id, request, gone, leftMs() > 0);
      const { queue, position, read, review, proven } = reader;
      const isNews = (present: SubscriptionState, status: DeliveryStatus) =>
        !isUnfinished(status.state) ||
        (request.after !== undefined && versionOf(principal, present, status) !== request.after);
      const first = await read();
      if (isNews(review(), first) || leftMs() <= 0) return reader.show(first);
      reader.dropLargeData();
      const last = await this.quotas.during('event_waits', holder, async () => {
        const wakeUp = new WakeUp();
        let mayHaveNews = false;
        const wants = request.after === undefined ? 'end' : 'changes';
        // A note can be older than the caller's state, so it only causes a read.
        const stop = this.waiter.wait(holder, queue, { ...position, wants }, (status) => {
          mayHaveNews ||= status.isCut ?? isNews(queue, proven(queue, status));
          if (mayHaveNews) wakeUp.wake();
        });
        try {
          for (;;) {
            await wakeUp.wait(Math.min(leftMs(), REVIEW_EVERY_MS), gone);
            review();
            if (!mayHaveNews && leftMs() > 0) continue;
            mayHaveNews = false;
            const status = await read();
            if (isNews(review(), status) || leftMs() <= 0) return status;
          }
        } finally {
          stop();
        }
      });
      return reader.show(last);
    });
  }

  /** Finds the job, and returns functions that read its status and show it. @throws like `execute` */
  async readerOf(
    principal: Principal,
    id: string,
    name: JobName,
    gone: AbortSignal,
    waits = false,
  ) {
    const found = await this.find.execute(principal, id, name, gone, { waits });
    const { queue, leaderEpoch, uniqueOrderKey, ...job } = found;
    const { position, names } = job;
    const findAgain = () =>
      this.find.execute(principal, id, { jobId: names.id, ...position }, gone);
    let lacksData = false;
    const { grant } = principal;
    let truncatedAt: string | undefined;
    const review = (): SubscriptionState => {
      const present = this.access.requireStill(principal, queue);
      if (grant !== undefined && grant.expiresAt <= this.clock.now()) throw new TokenInvalid();
      return present;
    };
    const proven = (present: SubscriptionState, status: DeliveryStatus) =>
      provenStatus(present, { position, leaderEpoch }, status);
    const read = async (): Promise<DeliveryStatus> => {
      const stored = await this.inspect.deliveryStatus({ ...position, subscriptionUid: queue.uid });
      const present = review();
      const status = stored ?? { state: 'waiting' };
      // Another event may have taken the offset.
      if (status.truncatedAt !== truncatedAt) await findAgain();
      truncatedAt = status.truncatedAt;
      return proven(present, status);
    };
    const dropLargeData = (): void => {
      lacksData = job.dataJson.length > KEPT_CHARACTERS;
      if (lacksData) job.dataJson = '';
    };
    const show = async (status: DeliveryStatus): Promise<string> => {
      // The event may have left the topic during the wait. The job's end is still worth a response.
      const again = lacksData && !grant && (await findAgain().catch(expecting(JobNotFound)));
      if (again) job.dataJson = again.dataJson;
      const present = review();
      const version = versionOf(principal, present, status);
      return (await this.show.execute(principal, present, [{ ...job, status, version }]))[0]!;
    };
    return {
      queue,
      position,
      names,
      uniqueOrderKey,
      findAgain,
      read,
      review,
      proven,
      dropLargeData,
      show,
    };
  }
}
