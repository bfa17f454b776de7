import { TaskRunner } from '#lib/async/task-runner.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { healthLimits } from '../domain/assess-health.js';
import { CHECKED_AT_ONCE, CheckHealth } from './check-health.js';
import type { BacklogReading } from './read-backlogs.js';

const offsets = (offset: number) => ({ topicId: 'log', offsets: new Map([[0, offset]]) });

/** An active subscription at the end of its topic, unless `more` says otherwise. */
const subscription = (uid: string, more: object = {}) =>
  ({
    uid,
    kind: 'webhook',
    topic: 'orders',
    status: 'active',
    since: new Date(0).toISOString(),
    settings: {},
    kafkaTopicId: 'log',
    start: { 0: 10 },
    ...more,
  }) as unknown as SubscriptionState;

/** Checks of subscriptions to one partition with ten events. */
function checksOf(all: readonly SubscriptionState[]) {
  let now = 0;
  const log = { end: 10 };
  const seen = { read: [] as string[], completed: 0 };
  const readingOf = (state: SubscriptionState): BacklogReading => {
    if (state.uid === 'unreadable') {
      now += 4_000;
      throw new Error('No answer in time.');
    }
    seen.read.push(state.uid);
    const bounds = { starts: offsets(0), ends: offsets(log.end) };
    return { state, facts: { uid: state.uid }, bounds, stored: undefined };
  };
  const check = new CheckHealth(
    healthLimits,
    {} as never,
    { now: () => new Date(now), monotonicMs: () => now },
    {
      partitionCount: () => 1,
      admin: { offsetsOfTopics: async () => new Map([['orders', offsets(log.end)]]) },
    } as never,
    {} as never,
    {} as never,
    { find: () => true } as never,
    { execute: async (page: SubscriptionState[]) => page.map(readingOf) } as never,
    { sample: async () => undefined, retentionOf: () => undefined } as never,
    { recordUnread: async () => undefined, newGaps: async () => [] } as never,
    {} as never,
    { set: () => undefined, checkCompleted: () => (seen.completed += 1) } as never,
    {
      execute: async (page: unknown[]) =>
        page.map(() => ({ undelivered: { events: 0, isExact: true }, topics: [{ estimate: 0 }] })),
    } as never,
    {
      total: all.length,
      beginCheck: async () => all,
      checked: () => false,
      missedBy: () => undefined,
    } as never,
    new TaskRunner(),
  );
  const at = async (second: number) => {
    [now, seen.read] = [second * 1_000, []];
    await check.execute();
    return seen;
  };
  return Object.assign(at, { seen, log, pauseMs: () => check['pauseMs'] });
}

describe('the check of health', () => {
  it('reads a subscription at rest only every ten seconds', async () => {
    const at = checksOf([subscription('resting')]);
    expect((await at(0)).read).toEqual(['resting']);
    expect(await at(8)).toEqual({ read: [], completed: 2 });
    expect((await at(10)).read).toEqual(['resting']);
  });

  it('lets an empty queue rest until its topic gets an event', async () => {
    const at = checksOf([subscription('queue', { kind: 'queue' })]);
    await at(0);
    expect((await at(2)).read).toEqual([]);
    expect((await at(10)).read).toEqual(['queue']);
    at.log.end += 1;
    expect((await at(12)).read).toEqual(['queue']);
  });

  it('goes on with the next page after a failure, and pauses longer', async () => {
    const page = Array.from({ length: CHECKED_AT_ONCE }, () => subscription('unreadable'));
    const at = checksOf([...page, subscription('later')]);
    await expect(at(0)).rejects.toThrow('No answer in time.');
    expect([at.seen, at.pauseMs()]).toEqual([{ read: ['later'], completed: 0 }, 20_000]);
  });

  it('always reads those that lag, may have no reader, or have changed', async () => {
    const all = [
      subscription('changed'),
      subscription('lagging', { start: { 0: 9 } }),
      subscription('paused', { status: 'paused' }),
      subscription('queue', { kind: 'queue', start: { 0: 9 } }),
      subscription('stream', { kind: 'stream' }),
    ];
    const at = checksOf(all);
    await at(0);
    all[0] = subscription('changed');
    expect((await at(2)).read).toEqual(all.map(({ uid }) => uid));
  });
});
