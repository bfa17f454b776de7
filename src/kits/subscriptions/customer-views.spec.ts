import { StateTable } from '#kafka/transport/state/state-table.js';
import { EventData } from '#model/events/event-data.js';
import { CustomerViews } from '#model/events/transform/customer-views.js';
import { requireCustomerTransform, withoutHidden } from '#model/events/transform/hidden-fields.js';
import { TransformInvalid } from '#model/events/transform/transform.errors.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { subscriptionState } from './testing/subscription-state.js';

const data = EventData.json({ id: 1, cost: 2 });
const event = {
  specversion: '1.0',
  id: '1',
  source: '/',
  type: 't',
  extensions: {},
  data,
} as const;

describe("a topic's customerTransform", () => {
  it('reaches a running subscription, outlasts its topic, and ends with null', () => {
    const table = new StateTable<TopicState>(async () => true);
    const state = new CustomerViews(table).attachTo(subscriptionState({ tenant: 'acme' }));
    const settings = [
      {},
      { customerTransform: { omit: ['cost'] } },
      null,
      { customerTransform: null },
    ];
    const seen = settings.map((setting, index) => {
      table.apply({
        uid: index < 3 ? 'old' : 'new',
        version: index + 1,
        state: setting && ({ name: state.topic, ...setting } as TopicState),
      });
      return withoutHidden(state, event).data?.value;
    });
    expect(seen).toEqual([data.value, { id: 1 }, { id: 1 }, data.value]);
  });

  it('withholds bytes that it cannot cut, but not from the operator', () => {
    const table = new StateTable<TopicState>(async () => true);
    const state = {
      name: 'orders',
      customerTransform: { omit: ['cost'] },
    } as unknown as TopicState;
    table.apply({ uid: 'a', version: 1, state });
    const views = new CustomerViews(table);
    const avro = { ...event, data: EventData.received(Buffer.from([0, 0, 0, 0, 1, 4])) };
    expect(views.show('acme', 'orders', avro).data).toBeUndefined();
    expect(views.show(null, 'orders', avro)).toBe(avro);
  });

  it.each([{}, { omit: [] }, { omit: ['items.0.cost'] }, { keep: ['id'], body: {} }])(
    'cannot be %j',
    (transform) => {
      expect(() => requireCustomerTransform(transform)).toThrow(TransformInvalid);
    },
  );
});
