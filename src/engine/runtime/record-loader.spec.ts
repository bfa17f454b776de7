import type { EventLog } from '#kafka/client/event-log.js';
import { LogUnavailable } from '#kafka/client/log.errors.js';
import { recordAt } from '#kafka/client/testing/log-record.js';
import type { CheckpointStore } from '../core/checkpoint.js';
import { RecordLoader } from './record-loader.js';

/** Loads a record of leader epoch 5. @param known the newest epoch that the owner has read there */
function load(known: number, tenant: string | null = null) {
  const next = async () => ({ records: [recordAt(7, { leaderEpoch: 5 })], nextOffset: 8 });
  const log = { read: () => ({ next, close: async () => undefined }) } as unknown as EventLog;
  const owner = { name: { topic: 't', partition: 0 }, topicId: 'id', leaderEpochOf: () => known };
  const lane = { lane: { subscriptionUid: 's' }, owner, tenant };
  return new RecordLoader({} as CheckpointStore, log).fromLog(lane, { offset: 7, topicId: 'id' });
}

describe('a record from the log', () => {
  it.each([-1, 5, 6])('is loaded if the owner knows epoch %d', async (known) => {
    expect((await load(known)).offset).toBe(7);
  });

  it('is refused if a later leader has given its offset to another event', async () => {
    await expect(load(4)).rejects.toBeInstanceOf(LogUnavailable);
  });

  it("is lost if the event at its offset is not the subscription's tenant's", async () => {
    await expect(load(5, 'acme')).rejects.toMatchObject({ reason: 'truncated' });
  });
});
