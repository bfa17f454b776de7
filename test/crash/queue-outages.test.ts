import { eventually } from '../support/eventually.js';
import {
  killAfterUnsavedAck,
  receiveOne,
  running,
  smallQueue,
  useMillrace,
} from './support/queue-outages.js';
import { faultsOfQueues } from './support/workers.js';

describe('queues while Postgres is away', () => {
  useMillrace();

  it('return 503, count no lease that ends, and continue afterwards', async () => {
    const { millrace, postgres } = running();
    const { queue } = await smallQueue('one-delivery', 1);
    const faults = await faultsOfQueues(millrace, 'busy', async () => {
      const [finished, abandoned] = [await receiveOne(queue), await receiveOne(queue)];
      const ack = () => queue.settle(millrace, 'ack', [finished]);
      await postgres.goAway('refuses');
      try {
        expect(await ack()).toEqual([503]);
        await eventually(Date.now, (now) => now > Date.parse(abandoned.leaseExpiresAt));
        expect(await queue.receive(millrace, 1)).toEqual({ status: 503, messages: [] });
        expect(await ack()).toEqual([503]);
      } finally {
        await postgres.comeBack('refuses');
      }
      await eventually(ack, ([status]) => status === 200);
      const { messageId } = abandoned;
      expect(await receiveOne(queue)).toMatchObject({ messageId, deliveryCount: 1 });
    });
    expect(faults).toEqual([]);
  });

  it('confirm no ack that a kill would undo', async () => {
    expect(await killAfterUnsavedAck()).toEqual({ status: 503, faults: [] });
  });
});
