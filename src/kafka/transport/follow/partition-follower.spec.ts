import type { LogSlice } from '#kafka/client/event-log.js';
import { LogTopicGone } from '#kafka/client/log.errors.js';
import { recordAt } from '#kafka/client/testing/log-record.js';
import { eventually } from '../../../../test/support/eventually.js';
import { PartitionFollower, type TopicLog } from './partition-follower.js';

/** A topic in memory. `remake` deletes and recreates it. */
class FakeTopic implements TopicLog {
  missing = false;
  deletionsKeptMs = 0;
  /** The offset that compaction has removed. */
  removed = -1;
  /** The end that Kafka reports. */
  end = 0;
  /** The end of the records that arrive. */
  private readable = 0;
  private incarnation = 0;
  private wake = (): void => undefined;

  append(count: number): void {
    this.end += count;
    this.readable = this.end;
    this.wake();
  }

  remake(count: number): void {
    this.incarnation += 1;
    this.end = count;
    this.readable = count;
    this.wake();
  }

  readonly admin = {
    offsets: async (_topic: string, at: unknown): Promise<ReadonlyMap<number, number>> => {
      if (this.missing) throw new LogTopicGone('deleted');
      return new Map([[0, at === 'latest' ? this.end : 0]]);
    },
    topicConfigs: async () => ({ 'delete.retention.ms': String(this.deletionsKeptMs) }),
    epochEnd: async () => undefined,
  };

  read({ offset }: { readonly offset: number }) {
    let position = offset;
    const { incarnation } = this;
    const next = async ({ signal }: { signal?: AbortSignal } = {}): Promise<LogSlice> => {
      while (incarnation === this.incarnation && position >= this.readable) {
        await new Promise<void>((resolve, reject) => {
          this.wake = resolve;
          signal?.addEventListener('abort', () => reject(signal.reason as Error), { once: true });
        });
      }
      if (incarnation !== this.incarnation) throw new LogTopicGone('recreated');
      const records = Array.from({ length: this.readable - position }, (_, n) =>
        recordAt(position + n),
      ).filter((record) => record.offset !== this.removed);
      position = this.readable;
      return { records, leaderEpoch: 0, nextOffset: position, endOffset: this.end, startOffset: 0 };
    };
    return { topic: 't', partition: 0, next, close: async () => undefined };
  }
}

describe('a follower of a partition', () => {
  let topic: FakeTopic;
  let follower: PartitionFollower;
  let seen: number[];
  let resets: number;
  let overtaken: number[];

  beforeEach(() => {
    topic = new FakeTopic();
    seen = [];
    resets = 0;
    overtaken = [];
    follower = new PartitionFollower(topic, {
      topic: 't',
      partition: 0,
      from: 'earliest',
      onRecord: ({ offset }) => void seen.push(offset),
      onOvertaken: (offset) => void overtaken.push(offset),
      onReset: () => void (resets += 1),
    });
    topic.append(3);
    follower.start();
  });

  afterEach(() => follower.stop());

  it('is not overtaken before it has read a record', async () => {
    const compacted = Object.assign(new FakeTopic(), { removed: 1 });
    compacted.append(3);
    const fresh = new PartitionFollower(compacted, {
      topic: 't',
      partition: 0,
      from: 'earliest',
      onRecord: () => undefined,
      onOvertaken: (offset) => void overtaken.push(offset),
    });
    fresh.start();
    await fresh.caughtUp().finally(() => fresh.stop());
    expect(overtaken).toEqual([]);
  });

  it.each([
    [{ removed: 3, deletionsKeptMs: 0 }, [5]],
    [{ removed: 3, deletionsKeptMs: 86_400_000 }, []],
    [{ deletionsKeptMs: 0 }, []],
  ])('reports skipped offsets if Kafka can have dropped a deletion (%j)', async (facts, ends) => {
    await follower.caughtUp();
    Object.assign(topic, facts).append(2);
    await follower.caughtUp();
    expect(overtaken).toEqual(ends);
  });

  it('has caught up with an empty topic at once', async () => {
    const onRecord = () => undefined;
    const options = { topic: 't', partition: 0, from: 'earliest', onRecord } as const;
    const ofEmpty = new PartitionFollower(new FakeTopic(), options);
    ofEmpty.start();
    await ofEmpty.caughtUp();
    expect(ofEmpty.nextOffset).toBe(0);
    ofEmpty.stop();
  });

  it('reads a recreated topic from its start, however long it is', async () => {
    await follower.caughtUp();
    topic.remake(5);
    await follower.caughtUp().catch(() => follower.caughtUp());
    expect(seen).toEqual([0, 1, 2, 0, 1, 2, 3, 4]);
    expect(resets).toBe(1);
  });

  it('reports a deleted topic again until somebody has recreated it', async () => {
    await follower.caughtUp();
    topic.missing = true;
    topic.remake(0);
    await eventually(
      () => resets,
      (count) => count > 2,
    );
    topic.missing = false;
    topic.append(1);
    await eventually(
      () => seen.length,
      (count) => count === 4,
    );
    expect(seen).toEqual([0, 1, 2, 0]);
  });

  it('rejects callers that wait for offsets of a former topic', async () => {
    await follower.caughtUp();
    topic.end = 100;
    const waiting = follower.caughtUp();
    topic.remake(1);
    await expect(waiting).rejects.toMatchObject({ code: 'TRANSPORT.UNAVAILABLE' });
  });

  it('does not claim to have reached the end of a topic that is shorter than before', async () => {
    await follower.caughtUp();
    topic.end = 1;
    await expect(follower.caughtUp()).rejects.toMatchObject({ code: 'TRANSPORT.UNAVAILABLE' });
  });

  it('has caught up if newer records arrive before the response with the end', async () => {
    await follower.caughtUp();
    const { offsets } = topic.admin;
    topic.admin.offsets = async (name, at) => {
      const ends = await offsets(name, at);
      topic.append(1);
      await eventually(
        () => seen.length,
        (count) => count === 4,
      );
      return ends;
    };
    await expect(follower.caughtUp()).resolves.toBeUndefined();
  });

  it('rejects waiting callers when it stops', async () => {
    await follower.caughtUp();
    topic.end = 100;
    const waiting = follower.caughtUp();
    await Promise.all([
      expect(waiting).rejects.toMatchObject({ code: 'TRANSPORT.UNAVAILABLE' }),
      new Promise((resolve) => setImmediate(resolve)).then(() => follower.stop()),
    ]);
  });
});
