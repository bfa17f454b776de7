/** Turns the ends of requests and leases into entries of the attempt log. */
import type { AttemptStatus, AttemptTrigger } from '#kafka/contracts/activity.contracts.js';
import type { AttemptFault } from '#kafka/contracts/delivery-shapes.js';
import type { AttemptRecorder, ReportedSubscription } from '#shared/attempt-log/ports.js';
import type { Delivery } from '../core/delivery.js';
import type { AttemptOutcome } from './ports.js';
import type { SubscriberLane } from './subscriber.js';

/** A request or a lease that has ended. */
export interface AttemptEnd {
  readonly recorder: AttemptRecorder;
  readonly subscription: ReportedSubscription;
  readonly owned: SubscriberLane;
  /** Unix milliseconds. */
  readonly at: number;
  /** Infinity: unknown. */
  readonly tookMs: number;
  readonly isProbe: boolean;
}

function triggerOf({ operationId, requestedRetry }: Delivery, isProbe: boolean): AttemptTrigger {
  if (operationId !== null || requestedRetry?.state === 'running') return 'operation';
  return isProbe ? 'probe' : 'schedule';
}

/** A seek renames the topic id of dead letters, but their offsets still name the same events. */
const topicIdOf = ({ topicId, ofFormerTopic }: Delivery): string =>
  ofFormerTopic ? topicId.replace(/#seek\d+$/, '') : topicId;

/** The attempt of one event, or of a run of them. Create it before the result changes them. */
export class AttemptEntry {
  private readonly trigger: AttemptTrigger;
  private readonly number: number;
  private readonly messageId: string | undefined;
  private count = 1;

  /** @param error why the attempt failed, if it did */
  constructor(
    private readonly end: AttemptEnd,
    private readonly delivery: Delivery,
    private readonly error?: AttemptFault,
    private readonly responseStatus = error?.status,
  ) {
    this.trigger = triggerOf(delivery, end.isProbe);
    this.number = delivery.attempts + 1;
    if (error === undefined) return;
    this.messageId = (delivery.record ? end.owned.eventOf(delivery) : delivery.summary)?.messageId;
  }

  /**
   * Adds another event of the same attempt that ended without an error.
   * @returns false if it does not continue this run, and needs its own entry
   */
  extend(next: Delivery): boolean {
    const { delivery } = this;
    const continues =
      this.error === undefined &&
      next.offset === delivery.offset + this.count &&
      next.attempts + 1 === this.number &&
      topicIdOf(next) === topicIdOf(delivery) &&
      triggerOf(next, this.end.isProbe) === this.trigger;
    if (continues) this.count += 1;
    return continues;
  }

  /** If the event may become a dead letter, call it after that is decided. */
  record(status = this.status): void {
    const { delivery, trigger, number, responseStatus, error, messageId } = this;
    const { recorder, subscription, owned, at, tookMs } = this.end;
    const { partition } = owned.owner.name;
    const topicId = topicIdOf(delivery);
    const durationMs = tookMs === Infinity ? -1 : Math.round(tookMs);
    recorder.record(
      subscription,
      { topicId, partition, status, trigger, number, responseStatus, error, messageId },
      { offset: delivery.offset, count: this.count, at, durationMs },
    );
  }

  private get status(): AttemptStatus {
    if (this.error === undefined) return 'delivered';
    return this.delivery.state === 'dead-lettering' ? 'dead-lettered' : 'failed';
  }
}

/** The entries for the events of a request. */
export function entriesOfRequest(
  end: AttemptEnd,
  members: readonly Delivery[],
  outcome: AttemptOutcome,
): readonly AttemptEntry[] {
  if (outcome.outcome !== 'delivered')
    return members.map((member) => new AttemptEntry(end, member, outcome.error));
  const { rejected, status } = outcome;
  const entries: AttemptEntry[] = [];
  members.forEach((member, index) => {
    const error = rejected?.indexes.has(index) ? rejected.error : undefined;
    if (error === undefined && entries.at(-1)?.extend(member)) return;
    entries.push(new AttemptEntry(end, member, error, status));
  });
  return entries;
}
