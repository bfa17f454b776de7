import type { CloudEvent } from '#model/events/cloud-event.js';
import { EventData } from '#model/events/event-data.js';
import { TopicSubscribers } from './topic-subscribers.js';

describe("the index of a tenant's filters", () => {
  it("looks into the event without the hidden fields of the event's topic", () => {
    const subscribers = new TopicSubscribers();
    const hiddenFields = new Map([['orders', { keep: ['items.id'] }]]);
    // The index looks into payloads only for many subscribers.
    for (let id = 0; id < 20; id += 1)
      subscribers.put({
        state: { uid: String(id), tenant: 'acme', topic: 'invoices', hiddenFields },
        filters: [{ filter: { data: { exact: { 'items.0.id': id } } } }],
      } as never);
    const event = {
      tenant: 'acme',
      extensions: {},
      data: EventData.json({ items: [null, { id: 19 }] }),
    } as CloudEvent;
    const uids = subscribers.candidates({ event, topic: 'orders' }).map(({ state }) => state.uid);
    expect(uids).toContain('19');
    expect(uids).not.toContain('18');
  });
});
