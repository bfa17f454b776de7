import { StateTable } from '#kafka/transport/state/state-table.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { healthLimits } from '../domain/assess-health.js';
import type { WaitingRange } from '../domain/wait-watch.js';
import type { StoredHealth } from '../persistence/health.store.js';
import { SubscriptionDirectory } from '../subscription-directory.js';
import { subscriptionState } from '../testing/subscription-state.js';
import { CheckHealth } from '../use-cases/check-health.js';
import { CHECKS_PER_ROUND, QuietSubscriptions } from './quiet-subscriptions.js';

/** One subscription at the end of one partition. Its checks are 30 s apart, as with thousands. */
function worldOf(kind: 'webhook' | 'queue' = 'webhook', quietAbove = 0, sampleSize = 1) {
  const log = { topicId: 'T', start: 0, floor: 10, end: 10, partitions: 1 };
  const rows = {
    busy: new Set<string>(),
    facts: {},
    stored: undefined as StoredHealth | undefined,
  };
  let [now, version, reads] = [Date.UTC(2026, 5, 1), 0, 0];
  const clock = { now: () => new Date(now), monotonicMs: () => now };
  const limits = { ...healthLimits, quietAbove, sampleSize };
  const table = new StateTable<SubscriptionState>(async () => true);
  const topics = new StateTable<TopicState>(async () => true);
  const define = (more: object | null = {}) => {
    const state = more && subscriptionState({ kind, settings: {}, ...more } as SubscriptionState);
    table.apply({ uid: 'uid', version: (version += 1), state });
  };
  define();
  const directory = new SubscriptionDirectory(kind, table, topics);
  const offsets = (offset: number) => ({ topicId: log.topicId, offsets: new Map([[0, offset]]) });
  const positions = () => ({ 0: ['T', log.floor] });
  const offsetsOfTopics = async (_: unknown, at: string) =>
    new Map([['orders', offsets(at === 'latest' ? log.end : log.start)]]);
  const kafka = { partitionCount: () => log.partitions, admin: { offsetsOfTopics } } as never;
  const floors = async () => ({ positions: new Map([['orders', positions()]]), busy: rows.busy });
  const store = { hasFloors: true, floors } as never;
  const quiet = new QuietSubscriptions(limits, clock, kafka, topics, directory, store);
  const read = async ([state]: SubscriptionState[]) => {
    reads += 1;
    const bounds = { starts: offsets(log.start), ends: offsets(log.end) };
    return [
      { state, facts: { positions: positions(), ...rows.facts }, bounds, stored: rows.stored },
    ];
  };
  const event = { at: now + 31_000, bytes: 1, takenAt: now };
  const sample = async (waiting: { standing: WaitingRange }[]) => {
    for (const { standing } of waiting) standing.sample = { ...standing.range, ...event };
  };
  const save = async (_: unknown, [change]: StoredHealth[]) => {
    rows.stored = change;
    return new Set();
  };
  const count = { undelivered: { events: 0, isExact: true }, topics: [{ estimate: 0 }] };
  const health = new CheckHealth(
    limits,
    {} as never,
    clock,
    kafka,
    {} as never,
    { runWithoutWaiting: (work: (tx: object) => unknown) => work({}) } as never,
    directory,
    { execute: read } as never,
    { sample, retentionOf: () => undefined } as never,
    { recordUnread: async () => undefined, newGaps: async () => [], save } as never,
    {} as never,
    { set: () => undefined, checkCompleted: () => undefined } as never,
    { execute: async () => [count] } as never,
    quiet,
    new TaskRunner(),
  );
  /** @returns how many of the checks have read the subscription */
  const check = async (times = 1) => {
    reads = 0;
    for (let done = 0; done < times; done += 1) {
      now += 30_000;
      await health.execute();
    }
    return reads;
  };
  return { log, rows, directory, topics, quiet, define, check, wait: (ms: number) => (now += ms) };
}

type Case = [string, (world: ReturnType<typeof worldOf>) => unknown];

describe('a quiet subscription', () => {
  it('is read at the start, and then once in a round', async () => {
    expect(await worldOf().check(1.5 * CHECKS_PER_ROUND)).toBe(2);
  });

  it('is not read while the events of others flow', async () => {
    const { log, check } = worldOf();
    await check();
    for (const end of [20, 30, 40]) {
      [log.floor, log.end] = [log.end, end];
      expect(await check()).toBe(0);
    }
  });

  it.each<Case>([
    ['its rows show work', ({ rows }) => rows.busy.add('uid')],
    ['its definition changes', ({ define }) => define()],
    [
      'its topic changes',
      ({ topics }) => topics.apply({ uid: 't', version: 1, state: { name: 'orders' } as never }),
    ],
    ['its topic is replaced', ({ log }) => (log.topicId = 'new')],
    ['no check has run for five minutes', ({ wait }) => wait(300_000)],
    ['its log is cut', ({ log }) => (log.end = 5)],
    ['unread events expire', ({ log }) => Object.assign(log, { start: 15, end: 15 })],
    ['a partition is offline', ({ log }) => (log.partitions = 2)],
  ])('is read by the next check when %s', async (_, happen) => {
    const world = worldOf();
    expect(await world.check(2)).toBe(1);
    happen(world);
    expect(await world.check()).toBe(1);
  });

  it.each<Case>([
    ['is paused', ({ define }) => define({ status: 'paused' })],
    [
      'has a certificate',
      ({ define }) => define({ settings: { clientCertificate: { expiresAt: '2099-01-01' } } }),
    ],
    ['has no lane yet', ({ rows }) => (rows.facts = { positions: null })],
    ['got a dead letter during the check', ({ rows }) => (rows.facts = { deadLetters: 1 })],
  ])('is none that %s', async (_, arrange) => {
    const world = worldOf();
    arrange(world);
    expect(await world.check(2)).toBe(2);
  });

  it.each(['webhook', 'queue'] as const)('stalls as soon as any other %s', async (kind) => {
    const statesWith = async (quietAbove: number, isEdited = false) => {
      const { log, rows, define, check } = worldOf(kind, quietAbove);
      await check();
      log.end += 1;
      const states = [];
      while (states.length < 15) {
        await check();
        if (states.length === 0 && isEdited) define();
        states.push(rows.stored?.assessment.health.state);
      }
      return states;
    };
    const expected = await statesWith(Infinity);
    expect(new Set(expected)).toEqual(new Set([undefined, 'behind', 'stalled']));
    expect(await statesWith(0)).toEqual(expected);
    expect(await statesWith(0, true)).toEqual(await statesWith(Infinity, true));
  });

  it.each([
    [0, [0, 0, 1, 1, 1]],
    [1, [1, 1, 1, 2, 1]],
  ])(
    'of a tenant needs room in the sample of %d, or trouble of its own',
    async (size, expected) => {
      const { topics, rows, define, check } = worldOf('webhook', 0, size);
      const changeTopic = (version: number) =>
        topics.apply({ uid: 't', version, state: { name: 'orders' } as never });
      define(null);
      define({ tenant: 'acme' });
      const reads = [await check(2)];
      changeTopic(1);
      reads.push(await check());
      rows.busy.add('uid');
      reads.push(await check());
      rows.busy.clear();
      changeTopic(2);
      reads.push(await check(2));
      define({ tenant: 'acme', status: 'paused' });
      expect([...reads, await check()]).toEqual(expected);
    },
  );

  it('is no queue that gets a message during its check', async () => {
    const { rows, check } = worldOf('queue');
    rows.facts = { positions: { 0: ['T', 9] } };
    expect(await check(2)).toBe(2);
  });

  it('wakes for a list if it is a queue with a new message', async () => {
    const { log, quiet, check } = worldOf('queue');
    await check();
    await quiet.refresh();
    expect(quiet.has('uid')).toBe(true);
    log.end += 1;
    await quiet.refresh();
    expect(quiet.has('uid')).toBe(false);
  });

  it.each([
    ['leaves', null, false],
    ['stays in', { at: '', reasons: [], events: 0 }, true],
  ])('%s the lists after its recovery, if its last gap is %j', async (_, lastGap, isListed) => {
    const { quiet, define, check, directory } = worldOf();
    define({ tenant: 'acme' });
    await check();
    const health = { reason: null, message: null, since: '', losesAt: null, lastGap };
    expect(quiet.checked(directory.find('uid')!, [], { state: 'healthy', ...health })).toBe(true);
    expect(quiet.notable.has('uid')).toBe(isListed);
  });

  it('is forgotten with its definition', async () => {
    const { quiet, define, check } = worldOf();
    await check();
    define(null);
    expect([quiet.total, quiet.notable.size]).toEqual([0, 0]);
  });
});
