import { deadLetterIncident, notificationOf } from './notification.js';

describe('a notification about a webhook with `topics`', () => {
  it.each([
    [false, '2 topics', { topic: null, topics: ['orders', 'refunds'] }],
    [true, 'topic refunds', { topic: 'refunds', topics: ['refunds'] }],
  ])('names those that it has now (the first is removed: %s)', (isRemoved, reads, names) => {
    const topics = [
      { topic: 'orders', revisions: [{ isRemoved }] },
      { topic: 'refunds', revisions: [{}] },
    ];
    const { data } = notificationOf(
      deadLetterIncident({ subscriptionUid: 'a', at: new Date(0).toISOString(), count: 1 }),
      { id: 'shop', kind: 'webhook', topic: 'orders', topics, tenant: null } as never,
    );
    expect(data?.value).toMatchObject({
      text: `Webhook shop (${reads}) has 1 new dead letter.`,
      ...names,
    });
  });
});
