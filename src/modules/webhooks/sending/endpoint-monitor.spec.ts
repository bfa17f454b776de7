import { TaskRunner } from '#lib/async/task-runner.js';
import { systemClock } from '#lib/time/clock.js';
import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';
import type { CountedFailure } from '../persistence/endpoint.store.js';
import { EndpointMonitor } from './endpoint-monitor.js';

const LIMIT_SECONDS = 3_600;

/** The effect of one more failure of an endpoint that has failed for the whole limit. */
async function effectOf(error: AttemptFault, proxy: object | null, disableAfterSeconds: number) {
  let effect = 'counted';
  const store = {
    write: async () => undefined,
    failing: async () => new Set(),
    countFailures: async ([failure]: CountedFailure[]) => {
      if (failure?.isExcused) effect = 'excused';
      return new Map([['uid', failure?.isExcused ? 0 : LIMIT_SECONDS]]);
    },
  };
  const tasks = new TaskRunner();
  const monitor = new EndpointMonitor(
    store as never,
    { find: () => ({ status: 'active', settings: { url: 'https://a.example' } }) } as never,
    { runWithoutWaiting: async () => (effect = 'disabled') } as never,
    systemClock,
    { allowCidrs: [], tenantAllowCidrs: [], proxy: undefined, disableAfterSeconds },
    proxy as never,
    tasks,
  );
  monitor.failed('uid', error);
  await tasks.finish();
  return effect;
}

describe('the failure of an endpoint that has failed for too long', () => {
  const silent = { code: 'WEBHOOKS.TIMEOUT_CONNECT', message: '' };
  const answered = { code: 'WEBHOOKS.STATUS', message: '', status: 500 };
  const working = { hasBeenWorking: true, msWithoutTunnel: 0 };
  const unproven = { hasBeenWorking: false, msWithoutTunnel: LIMIT_SECONDS * 500 };

  it.each([
    ['disabled', silent, null],
    ['disabled', silent, working],
    ['disabled', answered, unproven],
    ['counted', silent, unproven],
    ['excused', silent, { ...unproven, msWithoutTunnel: unproven.msWithoutTunnel + 1 }],
    ['excused', { code: 'WEBHOOKS.PROXY_FAILED', message: '' }, working],
  ])('is %s: %j, with the proxy %j', async (effect, error, proxy) => {
    expect(await effectOf(error, proxy, LIMIT_SECONDS)).toBe(effect);
  });

  it('disables nothing if the limit is 0', async () => {
    expect(await effectOf(answered, null, 0)).toBe('counted');
  });
});
