import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import { WebhookSenders } from './webhook-senders.js';
import { WebhookTargets } from './webhook-targets.js';

const settings = {
  url: 'https://example.com/',
  batch: { maxEvents: 100, maxBytes: 100_000, maxSeconds: 300 },
  retry: { scheduleSeconds: [] },
  secrets: [],
  encryptedHeaders: null,
};

describe("a webhook's batch", () => {
  it("waits at most a third of the topic's present retention", () => {
    const topics = new Map<string, object>();
    const unused = undefined as never;
    const subscription: unknown = {
      kind: 'webhook',
      topicUid: 'topic',
      recordHeaders: [],
      settings,
    };
    const targets = new WebhookTargets(
      new WebhookSenders(unused, unused),
      unused,
      unused,
      topics as never,
      unused,
    );
    const { limits } = targets.prepare(subscription as SubscriptionState).batches!;
    const waits = [undefined, -1, 604_800, 30].map((retentionSeconds) => {
      topics.set('topic', { retentionSeconds });
      return limits.maxWaitMs;
    });
    expect(waits).toEqual([300_000, 300_000, 300_000, 10_000]);
  });
});
