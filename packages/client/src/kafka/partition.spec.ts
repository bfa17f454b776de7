// test/modules/queues/members/ simulates faults. These are the first meetings of group and queue.
import { encodeHandover } from './handover.js';
import { Partition, type Assigned, type Heartbeat } from './partition.js';

type Progress = Heartbeat['partitions'][number];

/** @returns where the partition continues, and whether it moves the queue there */
function meet(assigned: Partial<Assigned>, given: Partial<Progress>) {
  const rules = { fromBeginning: false, autoCommit: true, mustWait: false, fenceMs: 5_000 };
  const partition = new Partition(
    {
      partition: 0,
      committed: -1,
      metadata: null,
      start: 0,
      end: 100,
      highWatermark: 100,
      ...assigned,
    },
    { ...rules, readsFirst: true, ordering: () => 'key', onPassed() {} },
  );
  const { offset = 0 } = given;
  const empty = { partition: 0, epoch: 0, unfinished: [], startOffset: 0, leased: 0 };
  const progress: Progress = { ...empty, state: 'known', offset, until: offset, ...given };
  partition.committed(partition.commit(0));
  const queue = { uid: 'uid', mayReadKafka: true, reasonToWait: null, isFailing: false };
  const heartbeat = { ...queue, partitions: [progress], moved: [] };
  partition.answered(heartbeat, progress, { partition: 0 }, 0);
  return [
    partition.offset,
    partition.report(0).move ? 'moves' : (partition.sourceAt(0) ?? 'follows'),
  ];
}

const markIn = (topicId: string): string =>
  encodeHandover({
    source: 'kafka',
    queue: 'uid',
    epoch: 0,
    mustWait: false,
    offset: 80,
    until: 80,
    unfinished: [],
    isClean: true,
    naming: { topicId, ignoresHeaders: false },
  });

describe("a member's partition", () => {
  it.each<[string, Partial<Assigned>, Partial<Progress>, unknown]>([
    [
      'a queue of 0.4.0 ahead of frozen commits',
      { committed: 10 },
      { state: 'new', offset: 60 },
      [60, 'follows'],
    ],
    [
      'a queue of 0.4.0 behind a working group',
      { committed: 80 },
      { state: 'new', offset: 60 },
      [80, 'moves'],
    ],
    ['a reset after that', { committed: 10 }, { offset: 60 }, [10, 'moves']],
    ["kafkajs's reset to the earliest offset", { committed: -2 }, { offset: 60 }, [0, 'moves']],
    [
      'its own clean mark',
      { committed: 80, metadata: markIn('one') },
      { topicId: 'one' },
      [80, 'kafka'],
    ],
    [
      'its mark of a deleted topic',
      { committed: 80, metadata: markIn('one') },
      { topicId: 'other' },
      [0, 'follows'],
    ],
    ['a queue, without a commit', {}, { offset: 60 }, [60, 'follows']],
    ['a commit of a former topic', { committed: 101 }, { offset: 60 }, [60, 'follows']],
    [
      'a commit in an open transaction',
      { committed: 105, highWatermark: 105 },
      { offset: 60 },
      [105, 'moves'],
    ],
    [
      "a commit before the queue's start",
      { committed: 10 },
      { offset: 60, startOffset: 50 },
      [10, 'kafka'],
    ],
    [
      'a commit before the start of a new queue whose filter has passed records',
      { committed: 10 },
      { state: 'new', offset: 60, startOffset: 50 },
      [10, 'kafka'],
    ],
    [
      'a replay that is newer than the commit',
      { committed: 80 },
      { state: 'sought', epoch: 1, offset: 5 },
      [5, 'follows'],
    ],
  ])('meets %s', (_, assigned, progress, expected) => {
    expect(meet(assigned, progress)).toEqual(expected);
  });
});
