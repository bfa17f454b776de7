import type { DeliveryStatus } from '#kafka/contracts/delivery-status.js';
import type { StatusWaiter } from '#shared/subscriptions/waits/status-waiter.js';
import { EventWait } from './event-wait.js';

it.each<[DeliveryStatus['state'][], boolean]>([
  [['dead-letter'], false],
  [['committed', 'dead-letter'], false],
  [['dead-letter', 'committed'], true],
  [['skipped'], true],
  [['gap'], true],
])('the ends %j need the whole fate: %s', (states, needsFate) => {
  const targets = states.map(() => ({
    subscription: { kind: 'queue', filters: [] },
    match: { result: 'matched' },
  }));
  const wait = new EventWait({ position: {} } as never, targets as never, false, () => {});
  const takers: ((status: DeliveryStatus) => void)[] = [];
  const waiter: Pick<StatusWaiter, 'wait'> = {
    wait(_holder, _subscription, _asked, take) {
      takers.push(take);
      return () => {};
    },
  };
  wait.start(waiter as StatusWaiter, ['key'], true);
  for (const [index, state] of states.entries()) takers[index]!({ state });
  expect([wait.isReady, wait.needsFate]).toEqual([true, needsFate]);
});
