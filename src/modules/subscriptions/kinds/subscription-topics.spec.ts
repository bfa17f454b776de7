import { queueDefaults } from '../domain/queue-definition.js';
import { QueueDelayInvalid } from '../domain/subscription.errors.js';
import { SubscriptionTopics } from './subscription-topics.js';

const queue = { topic: 'orders', topicUid: 'uid', kind: 'queue', tenant: 'acme', filters: [] };
const present = { ...queue, settings: queueDefaults } as never;
const delayed = { ...queue, settings: { ...queueDefaults, delaySeconds: 120 } } as never;

/** This process knows a retention of 60 s, until its table has caught up. */
function behind(retentionSeconds: number) {
  const topic = { uid: 'uid', name: 'orders', retentionSeconds: 60 };
  const table = {
    indexBy: () => ({ lookup: async () => topic }),
    get: () => topic,
    caughtUp: async () => Object.assign(topic, { retentionSeconds }),
  };
  const positions = { fixStart: async () => ({ offsets: {} }) };
  return {
    topic,
    topics: new SubscriptionTopics(table as never, positions as never, table as never),
  };
}

describe('a delay beyond the retention that this process knows', () => {
  it('is checked against the newest retention for a new queue', async () => {
    expect(await behind(600).topics.select(delayed, 'latest')).toMatchObject({ topic: 'orders' });
    await expect(behind(90).topics.select(delayed, 'latest')).rejects.toThrow(QueueDelayInvalid);
  });

  it("makes the table catch up before a queue's change is checked", async () => {
    const { topic, topics } = behind(600);
    await topics.reselect({} as never, present, delayed);
    expect(topic.retentionSeconds).toBe(600);
  });
});
