import type { TopicPartition } from '#model/log/log-record.js';
import type { ActiveMember } from './coordinator-client.js';

/**
 * The local state of a membership. It ends if Kafka does not confirm it within the session timeout:
 * by then, Kafka gives the partitions to other members.
 */
export class MemberState {
  /** Kafka assigns it. It survives a loss, so that the next join replaces the former member. */
  memberId = '';
  /** A new object in each generation; undefined while not a member. */
  active: ActiveMember | undefined;
  /** When the last successful request was sent, in monotonic milliseconds. */
  lastHeartbeatAt: number | undefined;
  /** The partitions that this member has not given up, by key. */
  owned = new Map<string, TopicPartition>();
  private expiry: NodeJS.Timeout | undefined;

  constructor(
    private readonly sessionTimeoutMs: number,
    private readonly onExpired: () => void,
  ) {}

  /** @param sentAt when the join was sent, which may be long ago */
  enter(active: ActiveMember, sentAt: number): void {
    this.memberId = active.memberId;
    this.active = active;
    this.lastHeartbeatAt = Math.max(sentAt, this.lastHeartbeatAt ?? -Infinity);
  }

  /** The response to a request sent at `sentAt` confirmed the membership. */
  confirm(sentAt: number): void {
    this.lastHeartbeatAt = Math.max(sentAt, this.lastHeartbeatAt ?? -Infinity);
    clearTimeout(this.expiry);
    this.expire();
  }

  /** Ends the membership. @returns the partitions that this member owned */
  end(): ReadonlyMap<string, TopicPartition> {
    const { owned } = this;
    clearTimeout(this.expiry);
    this.active = undefined;
    this.lastHeartbeatAt = undefined;
    this.owned = new Map();
    return owned;
  }

  private expire(): void {
    if (this.lastHeartbeatAt === undefined) return;
    const left = this.lastHeartbeatAt + this.sessionTimeoutMs - performance.now();
    if (left <= 0) this.onExpired();
    else this.expiry = setTimeout(() => this.expire(), Math.ceil(left));
  }
}
