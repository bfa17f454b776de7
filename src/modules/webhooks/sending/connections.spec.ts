import { setImmediate as nextTurn } from 'node:timers/promises';

import { AddressGuard } from '#lib/net/address-guard.js';
import { ExpiringSet } from '#lib/net/expiring-set.js';
import { systemClock } from '#lib/time/clock.js';
import { Connections } from './connections.js';
import { IdleConnections } from './idle-connections.js';
import { Renewals } from './renewals.js';
import { certificateGroups } from './send-limits.js';

describe('the connections of client certificates', () => {
  it('are kept only for the most recently used ones', async () => {
    const services = {
      guard: new AddressGuard(),
      clock: systemClock,
      idle: new IdleConnections(1),
      shortLived: new ExpiringSet(1, systemClock),
      renewals: new Renewals(systemClock),
    };
    const connections = new Connections(() => () => undefined, services);
    const groupOf = (id: string) =>
      connections.of({ id, pem: { cert: '', key: '' }, expiresAt: 0 });
    const busy = groupOf('busy');
    for (let at = 0; at < 2 * certificateGroups; at += 1) {
      groupOf(String(at));
      expect(groupOf('busy')).toBe(busy);
    }
    await nextTurn();
    expect(connections['open'].size).toBe(certificateGroups + 1);
    await connections.close();
  });
});
