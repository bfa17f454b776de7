import { tenantsState } from '#kafka/contracts/tenants.contracts.js';
import { newUid } from '#lib/entities/ids.js';
import { DueEventStore } from '#modules/scheduler/persistence/due-event.store.js';
import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { eventOf, NOW, type SchedulerApp } from './scheduler-app.js';

/** The limit `eventsPerSecond`, for requests and for due events. */
export function describeTenantRates(app: () => SchedulerApp): void {
  const setRate = (uid: string, id: string, eventsPerSecond: number | null): void =>
    app().apply(tenantsState, uid, {
      uid,
      id,
      status: 'active',
      limits: { endpoints: null, eventsPerSecond },
    });

  const publish = (topic: string, tenants: readonly (string | undefined)[]) =>
    app().publish(topic, JSON.stringify(tenants.map((tenant) => eventOf(newUid(), { tenant }))), {
      type: 'application/cloudevents-batch+json',
    });

  /** A tenant that has overdrawn its rate by 999 seconds. */
  async function inDebt() {
    const [uid, tenant] = [newUid(), uniqueName('tenant')];
    setRate(uid, tenant, 1);
    const batch = Array.from({ length: 1_000 }, () => tenant);
    expect((await publish((await app().createTopic()).name, batch)).status).toBe(202);
    return { uid, tenant, topic: (await app().createTopic()).name };
  }

  describe("a tenant's rate", () => {
    it('refuses a whole batch, costs other tenants nothing, and survives other changes', async () => {
      const { uid, tenant, topic } = await inDebt();
      const other = uniqueName('tenant');
      setRate(newUid(), other, 1);
      setRate(uid, tenant, 1);
      const refused = await publish(topic, [...Array.from({ length: 999 }, () => other), tenant]);
      expect(refused).toMatchObject({
        status: 429,
        body: { code: 'INGEST.TENANT_RATE_EXCEEDED', tenant, limit: 1 },
      });
      expect(Number(refused.headers.get('retry-after'))).toBeGreaterThan(60);
      expect(await app().stored(topic)).toEqual([]);
      expect((await publish(topic, [other, 'only-named', undefined])).status).toBe(202);
    });

    it('makes due events wait in order, without a failure or an alert', async () => {
      const { uid, tenant, topic } = await inDebt();
      const events = [...'abcde'].map((id) => eventOf(id, { tenant, partitionkey: 'k' }));
      const past = 'publishAt=2001-01-01T00:00:00Z';
      await app().scheduleBatch(topic, past, events);
      await app().schedule(topic, `${NOW}&id=free`);
      await app().until(topic, 'free', 'published');
      // The due list has had its turn, and has got a pause that is shorter than a lease.
      await eventually(
        () =>
          app().sql(
            `SELECT FROM due_lists WHERE tenant = $1 AND failures = 0 AND waiting = 5
               AND held_until < now() + interval '1 s'`,
            tenant,
          ),
        (lists) => lists.length === 1,
      );
      const store = app().app.get(DueEventStore, { strict: false });
      await eventually(
        () => store.totals(),
        ({ overdueSeconds }) => overdueSeconds === 0,
      );

      setRate(uid, tenant, 3);
      expect(await app().drained(topic)).toEqual(['free', ...'abcde']);
    });
  });
}
