import { OwnerUnavailable } from '#shared/subscriptions/queue-owners/owner-directory.js';
import type { PullSubscriber } from '../engine/pull-subscriber.js';
import { LocalOwner } from './local-owner.js';

describe('an owner that loses its queue during a request', () => {
  it.each(['counts', 'peek'] as const)(
    'leaves %s to the next one, instead of showing an empty queue',
    async (call) => {
      let isOwned = true;
      const emptied = {
        counts: async () => ({ ready: 0 }),
        peek: () => [],
        state: { kind: 'queue', settings: {} },
      } as unknown as PullSubscriber;
      const request = new LocalOwner(emptied, () => isOwned, {} as never, {} as never, {} as never)[
        call
      ](10);
      isOwned = false;
      await expect(request).rejects.toThrow(OwnerUnavailable);
    },
  );
});
