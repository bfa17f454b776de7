import { sleep, untilNextTick } from '#lib/async/wait.js';
import { expecting } from '#lib/errors/error-code.js';
import type { Cluster } from '../cluster/cluster.js';
import { LogError } from '../log.errors.js';
import { assign, type PartitionCounts } from './assign.js';
import type { MemberAssignment, MemberMetadata } from './coordinator-client.js';
import { decodeSubscription, encodeAssignment } from './member-metadata.js';

const ASK_TIMEOUT_MS = 5_000;

/** Assigns the partitions if this member is the group's leader, and detects new partitions. */
export class GroupLeader {
  /** The partitions at the time of the last assignment. */
  private assigned: { topics: readonly string[]; counts: PartitionCounts } | undefined;
  private watch: AbortController | undefined;

  /** @param onOutdated called when topics or partitions have changed since the assignment */
  constructor(
    private readonly cluster: Pick<Cluster, 'topics'>,
    private readonly onOutdated: () => void,
    private readonly checkEveryMs: number,
  ) {}

  /** Returns the assignments of all members. @throws LogUnavailable */
  async assign(members: readonly MemberMetadata[]): Promise<readonly MemberAssignment[]> {
    const subscribed = members.map(({ memberId, metadata }) => ({
      memberId,
      ...decodeSubscription(metadata),
    }));
    const topics = [...new Set(subscribed.flatMap((member) => member.topics))];
    const counts = await this.count(topics);
    this.assigned = { topics, counts };
    return [...assign(subscribed, counts)].map(([memberId, partitions]) => ({
      memberId,
      assignment: encodeAssignment(partitions),
    }));
  }

  /** Compares Kafka's topics with the last assignment from now on. */
  startWatch(): void {
    this.stopWatch();
    this.watch = new AbortController();
    void this.checkTopics(this.watch.signal);
  }

  stopWatch(): void {
    this.watch?.abort();
  }

  private async checkTopics(stopped: AbortSignal): Promise<void> {
    if (this.assigned === undefined) return;
    const { topics, counts } = this.assigned;
    for (;;) {
      await sleep(untilNextTick(this.checkEveryMs), stopped);
      if (stopped.aborted) return;
      const now = await this.count(topics).catch(expecting(LogError));
      if (stopped.aborted) return;
      if (now === undefined || topics.every((name) => now.get(name) === counts.get(name))) continue;
      return this.onOutdated();
    }
  }

  private async count(topics: readonly string[]): Promise<PartitionCounts> {
    if (topics.length === 0) return new Map();
    const described = await this.cluster.topics(topics, ASK_TIMEOUT_MS);
    return new Map([...described].map(([name, { partitions }]) => [name, partitions.length]));
  }
}
