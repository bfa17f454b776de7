/** The real engine and the real answer to heartbeats, on a store in memory with one partition. */
import { setImmediate as turn } from 'node:timers/promises';

import { isIn } from '#engine/core/stored-states.js';
import { TOPIC_ID } from '#engine/runtime/testing/engine-simulation.js';
import type {
  HandledOffsets,
  Heartbeat,
  KafkaWork,
  MemberReport,
} from '#model/deliveries/member-shapes.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { DEFAULT_CONCURRENCY } from '#model/subscriptions/queue-settings.js';
import { QueueSimulation } from '#modules/queues/leasing/runtime/testing/queue-simulation.js';
import type { MemberStore } from '#engine/persistence/member.store.js';
import { AnswerHeartbeat } from '#modules/queues/use-cases/answer-heartbeat.js';

export const LEASE_MS = 8_000;
export const MAX_ATTEMPTS = 4;
export const MAX_LOST_LEASES = 3;

export class SimulatedQueue extends QueueSimulation {
  /** Whether a member has reported that it takes the partition's jobs. */
  hasMember = false;
  /** The successes on Kafka that members have reported. */
  counted = 0;
  private knownEpoch: number | null = null;
  private epochs = 0;

  constructor(backoffsMs: readonly number[], maxLostLeases: number) {
    super({
      ordered: true,
      ordering: 'key-or-partition',
      ordersByKafkaKey: true,
      hasGroup: true,
      schedule: { backoffsMs, jitter: 0 },
      maxAttempts: MAX_ATTEMPTS,
      maxLostLeases,
      allowsPrefetch: true,
      concurrency: DEFAULT_CONCURRENCY,
      maxPerSecond: null,
      leaseMs: LEASE_MS,
    });
    const settings = {
      ordering: 'key-or-partition',
      consumerGroup: 'billing',
      concurrency: DEFAULT_CONCURRENCY,
      maxPerSecond: null,
      retry: { maxAttempts: MAX_ATTEMPTS, backoffSeconds: backoffsMs.map((ms) => ms / 1_000) },
    };
    this.state = { ...this.state, settings } as SubscriptionState;
    const { move } = this.store;
    this.store.move = async (asked) => {
      const moved = await move(asked);
      if (moved) this.knownEpoch = asked.row.seek;
      return moved;
    };
  }

  get epoch(): number {
    return this.store.model.lane?.seek ?? 0;
  }

  get isSought(): boolean {
    return this.store.model.wanted !== undefined || this.epoch !== (this.knownEpoch ?? 0);
  }

  isDead(offset: number): boolean {
    return [...this.store.model.rows.values()].some(
      (row) => row.offset === offset && row.state === 'dead',
    );
  }

  /** Whether the store shows no unfinished job, and no unread record before an offset. */
  isFinishedUntil(offset: number): boolean {
    const { lane, partition, rows } = this.store.model;
    const waits = [...rows.values()].some(({ state }) => state !== 'dead' && state !== 'done');
    return !waits && (lane?.fromOffset ?? partition!.floor) >= offset;
  }

  heartbeat(report: MemberReport): Promise<Heartbeat> {
    const offsets = async () => new Map([[0, this.records.length]]);
    const admin = { describeTopic: async () => ({ id: TOPIC_ID }), offsets, knownOffsets: offsets };
    const requireServed = async (_: string, [work]: KafkaWork[]) =>
      this.owner.subscriber.followMember(work!);
    const answer = new AnswerHeartbeat(
      { admin } as never,
      { require: async () => this.state, present: () => this.state } as never,
      { requireServed, of: () => ({ owners: [] }) } as never,
      { wake() {} } as never,
      this.members as MemberStore,
      { execute: () => (this.counted += report.counts?.succeeded ?? 0) } as never,
      new Map() as never,
    );
    return answer.execute({} as never, 'queue', { partitions: [report] }, () => false);
  }

  /** Asks for a user's seek, or with `keptUntil` for a move. */
  want(offset: number, keptUntil?: number, handled?: HandledOffsets): void {
    this.store.model.wanted = {
      topicId: TOPIC_ID,
      offset,
      number: (this.epochs += 1),
      keptUntil,
      handled,
    };
  }

  /** Lets the owner read, end leases, save, and carry out what is wanted. */
  async work(): Promise<void> {
    this.owner.subscriber.pump();
    await this.owner.save();
    while (this.store.model.wanted) {
      this.owner.engine.wake();
      await turn();
    }
  }

  /** Does what the SQL of `MemberStore` does. */
  private readonly members: Pick<MemberStore, 'progress' | 'noteMembers' | 'askToMove'> = {
    progress: async () => {
      const { lane, partition, rows, wanted } = this.store.model;
      const all = [...rows.values()];
      const waiting = all.filter(({ state }) => isIn('waiting', state) || state === 'deferred');
      const settled = lane?.settled && {
        until: lane.settled.until,
        except: lane.settled.except.filter((offset) => !this.store.model.row(TOPIC_ID, offset)),
      };
      const position = lane ? (lane.fromOffset ?? partition!.floor) : null;
      const isAhead = (offset: number) =>
        offset >= position! &&
        (offset >= (lane?.settled?.until ?? 0) || lane!.settled!.except.includes(offset));
      const isTroubled = all.some((row) =>
        waiting.includes(row)
          ? row.attempts > 0 ||
            row.expiredLeases ||
            row.lease ||
            row.state === 'deferred' ||
            row.due! > this.now
          : isAhead(row.offset),
      );
      return [
        {
          isTroubled,
          partition: 0,
          topicId: lane ? TOPIC_ID : null,
          epoch: this.epoch,
          knownEpoch: this.knownEpoch,
          isSeeking: wanted !== undefined,
          position,
          settled: settled ?? null,
          rows: waiting.map(
            (row) => [row.offset, row.orderKey?.toString('latin1') ?? null] as const,
          ),
          unlistedFrom: null,
          leased: waiting.filter(({ lease }) => lease).length,
          isSeen: false,
          hasMember: this.hasMember,
        },
      ];
    },
    noteMembers: async (_, [report]) => {
      if (report!.epoch === undefined) this.hasMember = report!.follows === true;
      if (report!.epoch === this.epoch) [this.hasMember, this.knownEpoch] = [true, this.epoch];
    },
    askToMove: async (_, [move]) => {
      if (this.store.model.wanted || move!.epoch !== this.epoch) return [];
      this.want(move!.offset, move!.until ?? Number.MAX_SAFE_INTEGER, move!.handled);
      return [0];
    },
  };
}
