import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import { backlogOf, type BacklogFacts } from './backlog.js';

const at = (...offsets: number[]) => ({ topicId: 'log', offsets: new Map(offsets.entries()) });

function backlog(facts: Partial<BacklogFacts>, more: object = {}) {
  const state = {
    kind: 'webhook',
    status: 'active',
    kafkaTopicId: 'log',
    start: { 0: 4 },
    ...more,
  };
  return backlogOf(
    state as unknown as SubscriptionState,
    { uid: 'a', ...facts },
    { starts: at(0, 0), ends: at(10, 100) },
    { undelivered: { events: 0, isExact: true }, byTopic: [0] },
  );
}

describe("a subscription's backlog", () => {
  it('counts from the stored position, or else from the start', () => {
    expect(backlog({})?.lag).toBe(106);
    expect(backlog({ positions: { 1: ['log', 90] } })?.lag).toBe(16);
  });

  it('is absent unless something waits', () => {
    const positions = { 0: ['log', 12], 1: ['log', 100] } as const;
    expect(backlog({ positions })).toBeUndefined();
    expect(backlog({}, { status: 'broken' })).toBeUndefined();
    expect(backlog({ positions, deadLetters: 2 })).toMatchObject({ lag: 0, deadLetters: 2 });
  });
});
