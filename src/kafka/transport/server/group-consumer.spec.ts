import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import type {
  EventLog,
  JoinGroupOptions,
  LogSlice,
  OffsetToCommit,
  PartitionGroup,
} from '#kafka/client/event-log.js';
import { groupError } from '#kafka/client/group/member-status.js';
import { LogUnavailable, LogUnreadable, type LogError } from '#kafka/client/log.errors.js';
import { recordAt } from '#kafka/client/testing/log-record.js';
import { GroupConsumer } from './group-consumer.js';

const address = { topic: 't', partition: 0 };

/** A partition with five records, and a group with one member. */
class FakeLog {
  readonly commits: (readonly OffsetToCommit[])[] = [];
  options: JoinGroupOptions | undefined;
  readError: Error | undefined;
  error: LogError | undefined;

  readonly log = {
    joinGroup: (options: JoinGroupOptions) => {
      this.options = options;
      if (this.error === undefined) return this.group;
      return { ...this.group, lastHeartbeatAt: undefined, error: this.error };
    },
    read: ({ offset }: { readonly offset: number }) => ({ next: this.reader(offset), close }),
    admin: { committedOffset: async () => 2, offsets: async () => new Map([[0, 0]]) },
  } as unknown as EventLog;

  private readonly group: PartitionGroup = {
    sessionTimeoutMs: 6_000,
    lastHeartbeatAt: 1,
    subscribe: () => undefined,
    commit: async (offsets) => void this.commits.push(offsets),
    leave: async () => this.options?.listener.onRevoked([address]),
  };

  /** The last committed offset. */
  get committed(): number | undefined {
    return this.commits.at(-1)?.[0]?.offset;
  }

  private reader(from: number) {
    let offset = from;
    return async ({ signal }: { readonly signal: AbortSignal }): Promise<LogSlice> => {
      const error = this.readError;
      if (error instanceof LogUnreadable) this.readError = undefined;
      if (error !== undefined) throw error;
      if (offset === 5) await aborted(signal);
      const records = Array.from({ length: 5 - offset }, (_, n) => recordAt(offset + n));
      offset = 5;
      return { records, leaderEpoch: 0, nextOffset: 5, endOffset: 5, startOffset: 0 };
    };
  }
}

const close = async (): Promise<void> => undefined;
const aborted = (signal: AbortSignal): Promise<never> =>
  new Promise((_, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason as Error), { once: true });
  });
const until = async (holds: () => boolean): Promise<void> => {
  while (!holds()) await new Promise((resolve) => setImmediate(resolve));
};

describe("a module's consumer", () => {
  let fake: FakeLog;
  let consumer: GroupConsumer;
  let handled: number[];
  let lost: number[];

  const consumerOf = ({ log }: FakeLog) =>
    new GroupConsumer({
      log,
      groupId: 'g',
      topics: ['t'],
      rulesOf: () => ({ concurrency: 1 }),
      handle: async ({ offset }) => void handled.push(offset),
      handleUnreadable: async ({ offset }) => void lost.push(offset),
      prepare: async () => undefined,
    });

  beforeEach(async () => {
    fake = new FakeLog();
    handled = [];
    lost = [];
    consumer = consumerOf(fake);
    consumer.start();
    await until(() => fake.options !== undefined);
  });

  afterEach(() => consumer.stop());

  it('reads a partition from the committed offset, and commits before it hands it back', async () => {
    await fake.options!.listener.onAssigned([address]);
    await until(() => handled.length === 3);
    expect(handled).toEqual([2, 3, 4]);
    await fake.options!.listener.onRevoked([address]);
    expect(fake.committed).toBe(5);
  });

  it('commits by a timer, which exists only while there is work', async () => {
    expect(consumer['commits']['timer']).toBeUndefined();
    await fake.options!.listener.onAssigned([address]);
    await until(() => fake.committed === 5);
    expect(consumer['commits']['timer']).toBeUndefined();
  });

  it('reports why a partition cannot be read', async () => {
    expect(consumer.health()).toEqual({ ok: true });
    fake.readError = new LogUnavailable('No leader.');
    await fake.options!.listener.onAssigned([address]);
    await until(() => !consumer.health().ok);
    expect(consumer.health().detail).toBe('t/0 cannot be read: No leader.');
  });

  it('is not ready if Kafka rejects it', async () => {
    const healthAfter = async (code: number) => {
      const refused = new FakeLog();
      refused.error = groupError('g', code);
      const another = consumerOf(refused);
      another.start();
      await until(() => refused.options !== undefined);
      const health = another.health();
      await another.stop();
      return health.ok;
    };
    expect(await healthAfter(ErrorCode.INCONSISTENT_GROUP_PROTOCOL)).toBe(false);
    expect(await healthAfter(ErrorCode.INVALID_GROUP_ID)).toBe(false);
  });

  it('skips unreadable records once they are recorded', async () => {
    const range = { ...address, offset: 2, nextOffset: 4, reason: 'damaged' };
    fake.readError = new LogUnreadable(range);
    await fake.options!.listener.onAssigned([address]);
    await until(() => handled.length === 1);
    expect([lost, handled]).toEqual([[3], [4]]);
    await fake.options!.listener.onRevoked([address]);
    expect(fake.committed).toBe(5);
  });

  it('commits nothing for a lost partition', async () => {
    await fake.options!.listener.onAssigned([address]);
    fake.options!.listener.onLost([address]);
    await fake.options!.listener.onRevoked([address]);
    expect(fake.commits).toEqual([]);
  });
});
