import type { EventLog } from '#kafka/client/event-log.js';
import { StateTable } from '#kafka/transport/state/state-table.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { TopicWatch } from './topic-watch.js';

describe('TopicWatch', () => {
  it('keeps a description only until the catalog has a new topic of that name', async () => {
    let id = 'former';
    const log = { admin: { describeTopic: async (name: string) => ({ name, id }) } } as EventLog;
    const table = new StateTable<TopicState>(async () => true);
    const watch = new TopicWatch(log, { now: () => new Date(), monotonicMs: () => 0 }, table);
    await watch.describe('orders');
    id = 'new';
    expect(await watch.describe('orders')).toMatchObject({ id: 'former' });
    table.apply({ uid: 'uid', version: 1, state: { name: 'orders' } as TopicState });
    expect(await watch.describe('orders')).toMatchObject({ id: 'new' });
  });
});
