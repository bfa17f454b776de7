import { idOfKey } from './keyed-id.js';

const KEY = '019cade1-6a40-7c3e-9d52-6f1b0a8e4c77';

describe('the id of an idempotency key', () => {
  it("is the same for a tenant's keys, and differs between all other senders", () => {
    const ids = [
      { tenant: 'acme', keyUid: 'a' },
      { tenant: 'acme', keyUid: 'b' },
      { tenant: 'a', keyUid: 'a' },
      { tenant: null, keyUid: 'a' },
      { tenant: null, keyUid: 'b' },
    ].map((sender) => idOfKey(sender, KEY));
    expect(ids.map((id) => ids.indexOf(id))).toEqual([0, 0, 2, 3, 4]);
  });

  it('has the form of a UUID, and the time of a key that has one', () => {
    const sender = { tenant: null, keyUid: 'a' };
    expect(idOfKey(sender, 'Any text')).toMatch(/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/);
    expect(idOfKey(sender, KEY)).toMatch(/^019cade1-6a40(-[\da-f]{4}){2}-[\da-f]{12}$/);
  });
});
