import { encodeMark, type Mark } from '#model/deliveries/mark.generated.js';
import type { GroupInfo } from '#model/log/cluster-info.js';
import { assess, follow, waitingIn, type TopicProgress } from './group-progress.js';
import { groupViewOf, lineOf, topicViewOf } from './group-view.js';
import type { TopicReading } from './topic-reading.js';
import {
  GroupSearch,
  hasLeft,
  newsOf,
  SEARCHED_AT_ONCE,
  undescribed,
  unlisted,
  type WatchedGroup,
} from './watched-group.js';

const [STEP_MS, MINUTE_MS] = [15_000, 60_000];
const START = Date.UTC(2026, 2, 1);
const TOPIC_RATE = 10;
const address = { topic: 'orders', topicId: 'id' };

/** A group and a topic of two partitions, sampled every 15 s. Events go to the first by default. */
class Scene {
  now = START;
  watchedSince = START;
  /** The time of each event by partition; null stands for a transaction's marker. */
  readonly logs: (number | null)[][] = [[], []];
  readonly starts = [0, 0];
  commits: (number | undefined)[] | null = [0, 0];
  /** The metadata of the commits. */
  mark: Omit<Mark, 'offset' | 'until'> | undefined;
  queues: TopicReading['queues'] = [];
  /** How many records of the first partition an open transaction hides. */
  hidden = 0;
  id = 'g';
  state = 'Stable';
  members = 1;
  hasReadableMembers = true;
  /** The members have the ids from this number on. */
  firstMember = 0;
  clientId = 'service';
  assigned = [0, 1];
  subscribed = [address.topic];
  retentionMs = Infinity;
  stuckMs = 5 * MINUTE_MS;
  progress: TopicProgress | undefined;
  /** What notifications would have said. */
  readonly news: string[] = [];
  private announced: WatchedGroup['announced'] = null;

  publish(count = 1, partition = 0): void {
    for (let at = 0; at < count; at += 1) this.logs[partition]!.push(this.now);
  }

  commitAll(): void {
    this.commits = this.logs.map(({ length }) => length);
  }

  /** @param each happens before each sample */
  run(minutes: number, each: (step: number) => void = () => {}): this {
    for (let step = 0; step < (minutes * MINUTE_MS) / STEP_MS; step += 1) {
      each(step);
      this.sample();
      this.now += STEP_MS;
    }
    return this;
  }

  get view() {
    return topicViewOf(this.progress!, this.now - STEP_MS, TOPIC_RATE);
  }

  lineAt(offset: number, partition = 0, isShared = false) {
    return lineOf({ ...this.group, isShared }, { ...address, partition, offset });
  }

  get group(): WatchedGroup {
    return { id: 'g', isShared: false, topics: [this.progress!], announced: this.announced };
  }

  private sample(): void {
    const { now, watchedSince, progress: before } = this;
    const partitions = [0, 1].map((partition) => ({ topic: address.topic, partition }));
    const isAssigned = this.state === 'Stable' && this.subscribed.includes(address.topic);
    const assigned = isAssigned ? this.assigned.map((at) => partitions[at]) : [];
    const member = { clientId: this.clientId, assigned, subscribed: this.subscribed };
    const group = {
      id: this.id,
      state: this.members === 0 ? 'Empty' : this.state,
      members: this.hasReadableMembers
        ? Array.from({ length: this.members }, (_, at) => ({
            ...member,
            id: this.firstMember + at,
          }))
        : null,
      commits:
        this.commits?.flatMap((offset, at) =>
          offset === undefined
            ? []
            : {
                ...partitions[at],
                offset,
                metadata:
                  this.mark && offset !== null
                    ? encodeMark({ ...this.mark, offset, until: offset })
                    : undefined,
              },
        ) ?? null,
    } as unknown as GroupInfo;
    const bounds = (offsets: number[]) => ({ ...address, offsets: new Map(offsets.entries()) });
    const [starts, ends] = [bounds(this.starts), bounds(this.logs.map(({ length }) => length))];
    const hiddenUntil = new Map(this.hidden ? [[0, this.logs[0]!.length + this.hidden]] : []);
    const reading = { group, ...address, starts, ends, hiddenUntil, queues: this.queues, now };
    const followed = follow(before, reading, this.stuckMs);
    for (const standing of waitingIn(followed, before)) {
      const log = this.logs[standing.partition]!;
      const offset = log.findIndex((at, index) => at !== null && index >= standing.range.from);
      standing.sample = {
        ...standing.range,
        at: log[offset] ?? null,
        offset,
        bytes: 1,
        takenAt: now,
      };
    }
    const retention = { ms: this.retentionMs, bytes: Infinity };
    const circumstances = { now, stuckMs: this.stuckMs, watchedSince, retention };
    // As through Postgres.
    this.progress = JSON.parse(JSON.stringify(assess(followed, before, circumstances)));
    const news = newsOf(this.group, false);
    if (news === undefined) return;
    this.news.push(news === 'recovered' ? news : news.state);
    this.announced = news === 'recovered' ? null : (news.state as WatchedGroup['announced']);
  }
}

/** A group that has worked for a minute, and whose next event has the offset 4. */
function working(): Scene {
  const scene = new Scene();
  return scene.run(1, () => {
    scene.publish();
    scene.commitAll();
  });
}

describe('a consumer group', () => {
  it('is stuck after five minutes at one event, once, and recovers with its next commit', () => {
    const scene = working();
    const onlySecondPartitionWorks = () => {
      scene.publish();
      scene.publish(1, 1);
      scene.commits![1] = scene.logs[1]!.length;
    };
    expect(scene.run(5, onlySecondPartitionWorks).view).toMatchObject({
      state: 'healthy',
      lag: 20,
      lagSeconds: 285,
      lagTrend: 'growing',
      stoppedAt: [],
    });
    scene.run(60, onlySecondPartitionWorks);
    expect(scene.view).toMatchObject({ state: 'stuck', stoppedAt: [{ partition: 0, offset: 4 }] });
    expect([3, 4, 5].map((offset) => scene.lineAt(offset))).toEqual([
      { id: 'g', state: 'passed' },
      { id: 'g', state: 'stopped' },
      { id: 'g', state: 'not-reached', stoppedAtOffset: 4 },
    ]);
    // It needs a while for its backlog, which is no new trouble.
    scene.run(30, () => {
      scene.publish();
      scene.commits![0] = Math.min(scene.commits![0]! + 2, scene.logs[0]!.length);
    });
    expect(scene.view).toMatchObject({ state: 'healthy', lagTrend: 'shrinking' });
    expect(scene.news).toEqual(['stuck', 'recovered']);
  });

  it('is stuck while it crashes and joins again', () => {
    const scene = working();
    scene.publish();
    scene.run(20, (step) => {
      scene.members = step % 4 === 0 ? 0 : 1;
      scene.state = step % 4 === 1 ? 'PreparingRebalance' : 'Stable';
    });
    expect(scene.news).toEqual(['stuck']);
  });

  it('is stuck in a partition in which it has never committed', () => {
    const scene = new Scene();
    scene.commits = [0, undefined];
    scene.publish(3, 1);
    expect(scene.run(10).news).toEqual([]);
    expect(scene.view.message).toContain('no commit in partition 1');
    scene.publish(1, 1);
    // It may have been stopped at any of the four events.
    expect(scene.run(6).view).toMatchObject({ state: 'stuck', stoppedAt: [] });
    expect(scene.lineAt(3, 1)).toEqual({ id: 'g', state: 'unknown' });
  });

  it('is stopped at the first event of a partition that Millrace has seen empty', () => {
    const scene = new Scene();
    scene.commits = [0, undefined];
    scene.run(1).publish(2, 1);
    expect(scene.run(6).view.stoppedAt).toEqual([{ partition: 1, offset: 0 }]);
  });

  it('falls behind in one slow partition, however busy the others are', () => {
    const scene = working();
    scene.run(120, () => {
      scene.publish(3);
      scene.publish(1_000, 1);
      scene.commits = [scene.commits![0]! + 1, scene.logs[1]!.length];
    });
    expect(scene.news).toEqual(['falling-behind']);
  });

  it('has recovered when it slowly works off a large backlog', () => {
    const scene = working();
    const consume = (count: number) => () => {
      scene.publish(30);
      scene.commits![0]! += count;
    };
    scene.run(120, consume(10)).run(120, consume(35));
    expect(scene.news).toEqual(['falling-behind', 'recovered']);
  });

  it('takes a night at one bad event and minutes at the next for no rhythm', () => {
    const scene = working();
    for (const minutes of [480, 3, 6]) {
      scene.commitAll();
      scene.run(minutes, () => scene.publish());
    }
    expect(scene.view.state).toBe('stuck');
  });

  it('is stuck although every other sample fails, as when one of two processes is cut off', () => {
    const scene = working();
    const { commits } = scene;
    scene.publish();
    expect(scene.run(6, (step) => (scene.commits = step % 2 ? null : commits)).news).toEqual([
      'stuck',
    ]);
  });

  it('stays in trouble if Kafka leaves it out of a list for a moment', () => {
    const scene = working();
    expect(unlisted(scene.group, true, MINUTE_MS, scene.now)).toBeUndefined();
    scene.publish();
    const missing = unlisted(scene.run(6).group, true, MINUTE_MS, scene.now)!;
    expect(missing.topics).toMatchObject([{ state: 'stuck' }]);
    expect(unlisted(missing, true, MINUTE_MS, scene.now + MINUTE_MS)).toBeUndefined();
  });

  it('has no members only once events wait for it', () => {
    const scene = working();
    scene.members = 0;
    expect(scene.run(60).view).toMatchObject({ state: 'healthy', members: 0 });
    scene.publish();
    expect(scene.run(6).news).toEqual(['no-members']);
  });

  it('falls behind if it commits more slowly than events arrive, until it catches up', () => {
    const scene = working();
    const consume = (count: number) => () => {
      scene.publish(3);
      scene.commits![0] = Math.min(scene.commits![0]! + count, scene.logs[0]!.length);
    };
    expect(scene.run(240, consume(1)).view).toMatchObject({
      state: 'falling-behind',
      stoppedAt: [],
    });
    expect(scene.run(240, consume(20)).news).toEqual(['falling-behind', 'recovered']);
  });

  it('is about to lose events after half of their retention, and has not recovered when they are gone', () => {
    const scene = working();
    scene.retentionMs = 60 * MINUTE_MS;
    scene.publish();
    const losesAt = new Date(scene.now + scene.retentionMs).toISOString();
    expect(scene.run(29).view).toMatchObject({ state: 'stuck', losesAt: null });
    expect(scene.run(2).view).toMatchObject({ state: 'expiring', losesAt });
    scene.starts[0] = 5;
    expect(scene.run(60).view).toMatchObject({ state: 'expiring', lag: 0, stoppedAt: [] });
    expect(scene.view.message).toContain('has deleted');
    expect(scene.news).toEqual(['stuck', 'expiring']);
  });

  it('has a growing lag on a quiet topic, until no event has come for five minutes', () => {
    const scene = working();
    scene.publish(14);
    scene.run(3).publish(3);
    expect([2, 4].map((minutes) => scene.run(minutes).view.lagTrend)).toEqual([
      'growing',
      'steady',
    ]);
  });

  it('has a growing lag if that rises steadily, although no event waits for a minute', () => {
    const scene = working();
    scene.run(2, (step) => {
      scene.publish(20);
      scene.commits![0] = scene.logs[0]!.length - 10 - step;
    });
    expect(scene.view).toMatchObject({ lag: 17, lagTrend: 'growing' });
  });

  it.each([
    ['keeps up', 4, TOPIC_RATE],
    ['reads half of the events', 2, TOPIC_RATE / 2],
    ['works off a backlog', 9, TOPIC_RATE],
    ['is stuck', 0, 0],
  ])("has a rate that fits its topic's if it %s", (_, committed, perSecond) => {
    const scene = new Scene();
    scene.publish(1_000);
    scene.run(15, () => {
      scene.publish(4);
      scene.commits![0]! += committed;
    });
    expect(scene.view.perSecond).toBe(perSecond);
  });

  it("points to the event after a transaction's marker, and counts from that event's arrival", () => {
    const scene = working();
    scene.logs[0]!.push(null);
    expect(scene.run(60).view).toMatchObject({ state: 'healthy', lag: 0, lagSeconds: 0 });
    scene.publish();
    expect(scene.run(4).news).toEqual([]);
    expect(scene.run(2).view.stoppedAt).toEqual([{ partition: 0, offset: 5 }]);
  });

  it('learns an hourly rhythm from two cycles, and is stuck when it misses two more', () => {
    const scene = working();
    const hourly = (step: number) => {
      if (step % 240 === 239) scene.commitAll();
      scene.publish();
    };
    scene.run(120, hourly).news.length = 0;
    expect(scene.run(600, hourly).news).toEqual([]);
    expect(scene.run(125, () => scene.publish()).news).toEqual(['stuck']);
  });

  it('takes two outages for no rhythm once it has worked steadily', () => {
    const scene = working();
    const work = () => {
      scene.publish();
      scene.commitAll();
    };
    for (const minutes of [30, 30, 6]) scene.run(minutes, () => scene.publish()).run(10, work);
    expect(scene.news.filter((each) => each === 'stuck')).toHaveLength(3);
  });

  it('keeps an alarm through a restart of Millrace, but raises no new one at once', () => {
    const scene = working();
    scene.publish();
    scene.run(1);
    scene.watchedSince = scene.now += 600 * MINUTE_MS;
    expect(scene.run(4).news).toEqual([]);
    scene.run(2).watchedSince = scene.now;
    expect(scene.run(1).view.state).toBe('stuck');
  });

  it('does not count the time in which Kafka withholds its commits', () => {
    const scene = working();
    scene.publish();
    const { commits } = scene.run(1);
    scene.commits = null;
    scene.run(30).commits = commits;
    expect(scene.run(4).news).toEqual([]);
    expect(scene.run(2).news).toEqual(['stuck']);
  });

  it('has only a least lag while a partition has had no leader since its first sample', () => {
    const scene = new Scene();
    scene.publish();
    scene.starts.pop();
    expect(scene.run(1).view).toMatchObject({ lag: 1, isLagComplete: false });
    scene.starts.push(0);
    expect(scene.run(1).view).toMatchObject({ lag: 1, isLagComplete: true });
  });

  it('says nothing about the events after the start offset of a share group', () => {
    const scene = working().run(1);
    expect([3, 4].map((offset) => scene.lineAt(offset, 0, true)?.state)).toEqual([
      'passed',
      'unknown',
    ]);
  });

  it.each<[string, (scene: Scene, step: number) => void, object]>([
    ['on an idle topic', () => {}, { state: 'healthy', lag: 0 }],
    [
      'that always has a little lag',
      (scene, step) => {
        scene.commitAll();
        scene.publish(1 + ((step * 3) % 7));
      },
      { state: 'healthy', lagTrend: 'steady', lagSeconds: 0 },
    ],
    [
      'that commits a batch every four minutes',
      (scene, step) => (step % 16 === 0 ? scene.commitAll() : scene.publish(9)),
      { state: 'healthy' },
    ],
    [
      'that replays old events faster than new ones arrive',
      (scene, step) => {
        if (step === 0)
          scene.logs[0] = Array.from({ length: 5_000 }, () => START - 600 * MINUTE_MS);
        scene.retentionMs = 700 * MINUTE_MS;
        scene.commits![0] = step * 10;
      },
      { state: 'healthy', lagTrend: 'shrinking' },
    ],
    [
      'whose offsets somebody moves back',
      (scene, step) => {
        scene.publish(step === 0 ? 5_000 : 1);
        scene.commits![0] = step < 60 ? scene.logs[0]!.length : step * 10;
      },
      { state: 'healthy', lagTrend: 'shrinking' },
    ],
    [
      'that was abandoned before Millrace saw it',
      (scene) => {
        [scene.members, scene.retentionMs] = [0, MINUTE_MS];
        scene.publish();
      },
      { state: 'inactive', lag: 240 },
    ],
    [
      'that still runs, but has unsubscribed from the topic',
      (scene, step) => {
        if (step === 4) scene.subscribed = ['other'];
        scene.publish();
      },
      { state: 'inactive' },
    ],
    [
      'that only looks with a console consumer, which never commits',
      (scene) => {
        [scene.id, scene.commits] = ['console-consumer-48213', []];
        scene.publish();
      },
      { state: 'healthy', lag: null, lagSeconds: null },
    ],
    [
      'that has started at the end of a quiet topic, and whose twelve members are replaced in turn',
      (scene, step) => {
        if (step === 0) scene.publish(9);
        scene.commits = [];
        [scene.members, scene.firstMember] = [12, Math.min(step >> 2, 12)];
      },
      { state: 'unknown', lag: null },
    ],
    [
      'with a transactional producer that commits every minute',
      (scene, step) => {
        scene.commitAll();
        if (step % 4 === 0) scene.publish(scene.hidden);
        scene.hidden = 1 + (step % 4);
      },
      { state: 'healthy', lag: 4 },
    ],
  ])('raises nothing %s', (_, each, view) => {
    const scene = new Scene();
    expect(scene.run(60, (step) => each(scene, step)).view).toMatchObject(view);
    expect(scene.news).toEqual([]);
  });

  it('has nothing new to store while it is at rest', () => {
    const scene = working().run(2);
    const { progress } = scene;
    expect(scene.run(60).progress).toEqual(progress);
  });
});

describe('a group that is not meant to last', () => {
  const leave = (scene: Scene) => {
    scene.members = 0;
    return scene.run(60, () => scene.publish());
  };

  it.each<[string, Partial<Scene>]>([
    ["has a console consumer's id", { id: 'console-consumer-48213' }],
    ['has a random id', { id: 'cache-5f0c7a52-8d1e-4b7a-9c11-2f6f3f1d9e40' }],
    ['was only read by a tool', { id: 'look', clientId: 'console-consumer' }],
  ])('raises nothing when it has left, if it %s', (_, facts) => {
    const scene = leave(Object.assign(new Scene(), facts).run(1));
    expect([scene.view.state, scene.news]).toEqual(['inactive', []]);
  });

  it('lasts after all if members return to its random id', () => {
    const scene = Object.assign(new Scene(), { id: `connect-${START}` });
    scene.run(20, (step) => {
      scene.publish();
      scene.members = Number(step % 8 < 6);
    });
    expect(scene.news).toEqual(['stuck']);
  });

  it('is still stuck while it has members', () => {
    const scene = Object.assign(new Scene(), { id: `cache-${START}` });
    expect(scene.run(6, () => scene.publish()).news).toEqual(['stuck']);
  });

  it("is not a service's group, just because somebody has looked into that with a tool", () => {
    const scene = working();
    scene.clientId = 'console-consumer';
    expect(leave(scene.run(1)).news).toEqual(['no-members']);
  });
});

describe("a consumer that commits a record's own offset", () => {
  const handleOne = (scene: Scene) => {
    scene.publish();
    scene.commits![0] = scene.logs[0]!.length - 1;
    return scene.run(1);
  };

  it('is healthy on an idle topic, with a hint, and stuck when a second record waits', () => {
    const scene = new Scene();
    [scene.commits, scene.retentionMs] = [[undefined, undefined], 100 * MINUTE_MS];
    handleOne(handleOne(scene)).run(60);
    expect(scene.view).toMatchObject({
      state: 'healthy',
      lag: 0,
      message: expect.stringContaining('own offset'),
    });
    expect(scene.news).toEqual([]);
    scene.retentionMs = Infinity;
    scene.publish();
    expect(scene.run(6).news).toEqual(['stuck']);
  });

  it('is not one that fails on the newest records of two partitions', () => {
    const scene = working();
    for (const partition of [0, 1]) {
      scene.publish(2, partition);
      scene.commits![partition]! += 1;
    }
    expect(scene.run(6).view).toMatchObject({ state: 'stuck', lag: 2 });
  });

  it('is not one that fails on the newest record', () => {
    const scene = working();
    scene.publish();
    expect(handleOne(scene).run(6).view).toMatchObject({
      state: 'stuck',
      stoppedAt: [{ offset: 5 }],
    });
  });
});

describe('a new service that fails on its very first record', () => {
  const stuck = { state: 'stuck', lag: 1, stoppedAt: [{ partition: 0, offset: 0 }] };

  it('is stuck at that record, if it came after the start', () => {
    const scene = Object.assign(new Scene(), { commits: [] });
    scene.run(1).publish();
    expect(scene.run(6).view).toMatchObject({
      ...stuck,
      message: expect.stringContaining('never committed'),
    });
  });

  it('is stuck at an older record while it keeps restarting', () => {
    const scene = Object.assign(new Scene(), { commits: [] });
    scene.publish();
    scene.run(30, (step) => {
      scene.members = step % 3 === 2 ? 0 : 1;
      scene.firstMember = Math.floor(step / 3);
    });
    scene.members = 1;
    expect(scene.run(1).view).toMatchObject({
      ...stuck,
      message: expect.stringContaining('keeps restarting'),
    });
    expect(scene.run(11).news).toEqual(['stuck', 'recovered']);
  });

  it('keeps that alarm between restarts that take longer than a short waiting time', () => {
    const scene = Object.assign(new Scene(), { commits: [], stuckMs: 20_000 });
    scene.publish();
    scene.run(8, (step) => (scene.firstMember = Math.floor(step / 4)));
    scene.run(20, (step) => (scene.firstMember = 100 + Math.floor(step / 20)));
    expect(scene.news).toEqual(['stuck']);
  });

  it('stays in trouble through the five minutes that Kubernetes waits between its starts', () => {
    const scene = Object.assign(new Scene(), { commits: [] });
    scene.publish();
    scene.run(60, (step) => {
      [scene.members, scene.firstMember] = [Number(step % 23 < 3), Math.floor(step / 23)];
      if (step < 30) return;
      expect(hasLeft(scene.progress!, scene.now, 5 * MINUTE_MS)).toBe(false);
    });
    expect(scene.news.at(-1)).toBe('stuck');
    expect(scene.news).not.toContain('recovered');
    const missing = unlisted(scene.group, true, 0, scene.now);
    expect([missing?.id, unlisted(missing!, true, 0, scene.now + 8 * MINUTE_MS)]).toEqual([
      'g',
      undefined,
    ]);
  });

  it('is not known while its handler hangs on an older record, and stays for a day without members', () => {
    const scene = Object.assign(new Scene(), { commits: [] });
    const isGone = (minutes = 0) =>
      hasLeft(scene.progress!, scene.now + minutes * MINUTE_MS, scene.stuckMs);
    scene.publish();
    const { view } = scene.run(1);
    expect(view).toMatchObject({ state: 'unknown', message: expect.stringContaining('may hang') });
    const idle = Object.assign(new Scene(), { commits: [] }).run(1).view;
    expect(idle.state).toBe('healthy');
    expect(groupViewOf({ id: 'g', owner: 'other', muted: false }, [idle, view]).state).toBe(
      'unknown',
    );
    scene.members = 0;
    expect(scene.run(30).view).toMatchObject({
      state: 'unknown',
      message: expect.stringContaining('have left'),
    });
    expect([scene.news, isGone()]).toEqual([[], false]);
    scene.publish();
    expect([scene.run(30).news, isGone(), isGone(24 * 60)]).toEqual([['no-members'], false, true]);
    scene.members = 1;
    scene.commitAll();
    expect(scene.run(1).view.state).toBe('healthy');
  });

  it('is remembered if Kafka drops its empty group between two starts', () => {
    const scene = Object.assign(new Scene(), { commits: [] }).run(1);
    expect(unlisted(scene.group, true, MINUTE_MS, scene.now)).toBeDefined();
  });
});

describe('an alarm names its cause:', () => {
  const expectAlarm = (scene: Scene, state: string, cause: string, lag?: number) => {
    const message = expect.stringContaining(cause);
    expect(scene.view).toMatchObject({
      state,
      message,
      ...(lag !== undefined && { lag, stoppedAt: [] }),
    });
    expect(scene.news).toEqual([state]);
  };

  it('an added partition that no member reads', () => {
    const scene = Object.assign(new Scene(), { commits: [0, undefined], assigned: [0] });
    scene.publish(200, 1);
    expectAlarm(scene.run(6), 'no-members', 'No member reads partition 1', 200);
    scene.assigned = [0, 1];
    expect(scene.run(1).news).toEqual(['no-members', 'recovered']);
  });

  it('commits that keep going back', () => {
    const scene = working();
    scene.run(20, (step) => {
      scene.publish();
      scene.commits![0] = step % 2 === 0 ? scene.logs[0]!.length : step >> 1;
    });
    expectAlarm(scene, 'stuck', 'keeps going back in partition 0');
    expect(scene.run(11, () => scene.commitAll()).news).toEqual(['stuck', 'recovered']);
  });

  it('commits beyond the end, also changing ones', () => {
    const scene = working();
    scene.run(6, (step) => (scene.commits![0] = 1_000 + step));
    expectAlarm(scene, 'stuck', 'beyond the end of partition 0', 0);
    expect(scene.run(1, () => scene.commitAll()).view.state).toBe('healthy');
  });

  it('an open transaction, whose records count at once', () => {
    const scene = working();
    scene.hidden = 30;
    expect(scene.run(1).view).toMatchObject({ state: 'healthy', lag: 30 });
    expectAlarm(scene.run(5), 'stuck', 'open transaction holds events back in partition 0', 30);
  });

  it('no transaction, if the consumer reads uncommitted records and has all', () => {
    const scene = working();
    [scene.hidden, scene.commits![0]] = [30, 34];
    expect(scene.run(60).view).toMatchObject({ state: 'healthy', lag: 0, message: null });
  });
});

describe('a topic that Kafka no longer describes', () => {
  it('keeps its alarm for a moment, and then counts as deleted', () => {
    const scene = working();
    scene.publish();
    const missing = undescribed(scene.run(6).progress!, MINUTE_MS, scene.now)!;
    expect(missing.state).toBe('stuck');
    expect(undescribed(missing, MINUTE_MS, scene.now + MINUTE_MS)).toBeUndefined();
  });
});

describe('a group whose members Millrace cannot read, as in Kafka Streams', () => {
  it('is not known until it commits, and has no members once it has stopped', () => {
    const scene = Object.assign(new Scene(), { hasReadableMembers: false });
    expect(scene.run(10).view).toMatchObject({ state: 'unknown', members: null });
    scene.publish();
    scene.commitAll();
    expect(scene.run(1).view.state).toBe('healthy');
    scene.members = 0;
    expect(scene.run(6, () => scene.publish()).news).toEqual(['no-members']);
  });
});

describe('a group whose commit a retry holds', () => {
  const queue = { uid: 'queue-0123abcd', readFromKafka: [] as number[] };
  const mark = {
    source: 'queue',
    queue: '0123abcd',
    epoch: 1,
    mustWait: false,
    unfinished: [],
  } as const;
  const retrying = (facts: Partial<Scene> = {}) => {
    const scene = Object.assign(
      working(),
      { mark, queues: [queue], retentionMs: 100 * MINUTE_MS },
      facts,
    );
    return scene.run(20, () => scene.publish());
  };

  it('leaves all alarms to its queue, and gets its full time when it returns to Kafka', () => {
    const scene = retrying();
    expect(scene.run(60, () => scene.publish()).view).toMatchObject({
      state: 'healthy',
      lag: 320,
      partitions: { fromQueue: [0, 1], fromKafka: [] },
    });
    [scene.queues, scene.retentionMs] = [[{ ...queue, readFromKafka: [0] }], Infinity];
    expect(scene.run(4, () => scene.publish()).news).toEqual([]);
    expect(scene.run(2).news).toEqual(['stuck']);
  });

  it.each<[string, Partial<Scene>, string]>([
    ['only a queue names it', { mark: undefined }, 'stuck'],
    ["another queue's mark is left", { queues: [{ ...queue, uid: 'queue-ffffffff' }] }, 'stuck'],
    ['the module of queues is away', { queues: [] }, 'stuck'],
    ['its members have gone', { members: 0 }, 'no-members'],
  ])('has its own alarm if %s', (_, facts, state) => {
    expect(retrying(facts).news).toEqual([state]);
  });
});

describe('the search for groups of registered topics', () => {
  const listed = (id: string, state = 'Stable') => ({
    id,
    state,
    type: '',
    protocol: '',
    coordinator: 1,
  });
  const many = Array.from({ length: 2_000 }, (_, at) => listed(`g${at}`));

  it('reads a limited number at once, and each of 2,000 in turn', () => {
    const search = new GroupSearch();
    const rounds = Array.from({ length: 16 }, (_, at) => search.next(many, START + at, START + at));
    expect(rounds.map(({ length }) => length)).toEqual(rounds.map(() => SEARCHED_AT_ONCE));
    expect(rounds.flat()).toEqual([...many, ...many]);
  });

  it('reads a group again before its turn if its state has changed', () => {
    const search = new GroupSearch();
    search.next([listed('a', 'PreparingRebalance'), listed('b')], 0, START);
    expect(search.next([listed('a'), listed('b')], START - 1, START)).toEqual([listed('a')]);
  });
});
