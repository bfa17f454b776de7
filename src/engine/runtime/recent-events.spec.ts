import { recordAt } from '#kafka/client/testing/log-record.js';
import { RecentEvents } from './recent-events.js';

describe('an event that a lane reads again', () => {
  it('is the object that another lane got for the same record', () => {
    const recent = new RecentEvents();
    const records = [recordAt(1), recordAt(2)];
    const first = records.map((record) => recent.of(record, 0));
    records.forEach((record, index) => expect(recent.of(record, 0)).toBe(first[index]));
  });

  it('is never that of another record at its offset', () => {
    const recent = new RecentEvents();
    recent.of(recordAt(1, { timestamp: 1 }), 0);
    expect(recent.of(recordAt(1, { timestamp: 2 }), 0).timestamp).toBe(2);
  });

  it('is not kept if it is large', () => {
    const recent = new RecentEvents();
    const record = recordAt(1, { bytes: 5_000 });
    expect(recent.of(record, 0)).not.toBe(recent.of(record, 0));
  });

  it('is forgotten once no lane reads on', () => {
    const recent = new RecentEvents();
    const record = recordAt(1);
    const first = recent.of(record, 10);
    recent.forgetIfUnusedSince(10);
    expect(recent.of(record, 10)).toBe(first);
    recent.forgetIfUnusedSince(11);
    expect(recent.of(record, 12)).not.toBe(first);
  });
});
