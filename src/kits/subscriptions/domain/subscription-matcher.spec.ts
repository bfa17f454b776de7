import type { CloudEvent } from '#model/events/cloud-event.js';
import type { SubscriptionOf, SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { rematchOffset, revisionAt, SubscriptionMatcher } from './subscription-matcher.js';

const event = (type: string, tenant?: string): CloudEvent => ({
  specversion: '1.0',
  id: '1',
  source: '/test',
  type,
  tenant,
  extensions: {},
});

const subscription = (change: Partial<SubscriptionOf<'stream'>>): SubscriptionState => ({
  uid: 'u',
  id: 's',
  topic: 't',
  topicUid: 'tu',
  kafkaTopicId: 'k',
  kind: 'stream',
  tenant: null,
  start: {},
  filters: [{ number: 1, from: {}, filter: null }],
  settings: null,
  recordHeaders: [],
  status: 'active',
  reason: null,
  since: '2026-01-01T00:00:00Z',
  createdAt: '2026-01-01T00:00:00Z',
  ...change,
});

const changed = subscription({
  filters: [
    { number: 1, from: {}, filter: { exact: { type: 'a' } } },
    { number: 2, from: { '0': 10 }, filter: { exact: { type: 'b' } } },
  ],
});

describe('a subscription matches', () => {
  it('each event by the filter that was valid at its offset', () => {
    const matcher = new SubscriptionMatcher(changed);
    expect(matcher.matches('k', { partition: 0, offset: 9, event: event('a') })).toBe(true);
    expect(matcher.matches('k', { partition: 0, offset: 9, event: event('b') })).toBe(false);
    expect(matcher.matches('k', { partition: 0, offset: 10, event: event('a') })).toBe(false);
    expect(matcher.matches('k', { partition: 0, offset: 10, event: event('b') })).toBe(true);
  });

  it('by the newest filter in a partition that was added after the change', () => {
    expect(
      new SubscriptionMatcher(changed).matches('k', { partition: 1, offset: 0, event: event('b') }),
    ).toBe(true);
  });

  it("only its own tenant's events, or all events if it has no tenant", () => {
    const ofTenant = new SubscriptionMatcher(subscription({ tenant: 'acme' }));
    expect(ofTenant.matches('k', { partition: 0, offset: 0, event: event('a', 'acme') })).toBe(
      true,
    );
    expect(ofTenant.matches('k', { partition: 0, offset: 0, event: event('a', 'other') })).toBe(
      false,
    );
    expect(ofTenant.matches('k', { partition: 0, offset: 0, event: event('a') })).toBe(false);
    expect(
      new SubscriptionMatcher(subscription({})).matches('k', {
        partition: 0,
        offset: 0,
        event: event('a', 'acme'),
      }),
    ).toBe(true);
  });
});

describe('after a position', () => {
  const behind = (filterRevision: number, offset: number, topicId = 'k') =>
    rematchOffset(changed, 0, { topicId, offset, filterRevision });

  it('that an older filter reached, events are matched again from the start of the newer one', () => {
    expect(behind(1, 15)).toBe(10);
    expect(behind(1, 7)).toBe(7);
    expect(rematchOffset(changed, 1, { topicId: 'k', offset: 3, filterRevision: 1 })).toBe(0);
  });

  it('that the newest filter reached, reading continues', () => {
    expect(behind(2, 15)).toBe(15);
  });

  it('of a recreated topic, the offsets of former filters do not apply', () => {
    expect(behind(1, 15, 'new')).toBe(15);
    expect(
      new SubscriptionMatcher(changed).matches('new', {
        partition: 0,
        offset: 3,
        event: event('b'),
      }),
    ).toBe(true);
  });
});

describe('the filter of a record in a restored log', () => {
  it('is the newest one if a later leader wrote it, whatever its offset', () => {
    const revisions: SubscriptionState['filters'] = [
      { number: 1, from: {}, filter: null },
      { number: 2, from: { 0: 200 }, leaderEpochs: { 0: 4 }, filter: null },
    ];
    expect([4, 5].map((epoch) => revisionAt(revisions, 0, 150, epoch)?.number)).toEqual([1, 2]);
  });
});
