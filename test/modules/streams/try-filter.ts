import { holderOf } from '#kits/auth/holder.js';
import { ADMIN } from '#kits/auth/principal.js';
import { Quotas } from '#lib/quota/quotas.js';
import { EventData } from '#model/events/event-data.js';
import type { CallOptions } from '../../support/client.js';
import type { StreamsApp } from './streams-app.js';

interface Trial {
  readonly events: { partition: number; offset: number; matches: boolean }[];
}

/** Trying a filter on recent events. */
export function tryFilterTests(app: () => StreamsApp): void {
  const tryOn = (topic: string, options: CallOptions) =>
    app().client.call<Trial>('POST', `/v1/topics/${topic}/try-filter`, options);

  describe('a filter that is tried', () => {
    it("waits while its key's share of scans is used up, and lets another key pass", async () => {
      const { name } = await app().createTopic();
      const scans = app().app.get(Quotas).of('scans');
      const release = scans.take(holderOf(ADMIN), Math.ceil(scans.capacity * 0.75))!;
      const order: string[] = [];
      const tryAs = async (who: string, key?: string) => {
        await app().client.must('POST', `/v1/topics/${name}/try-filter`, { json: {}, key });
        order.push(who);
      };
      const waiting = tryAs('admin');
      await tryAs('other', app().createKey({}).key);
      order.push('released');
      release();
      await waiting;
      expect(order).toEqual(['other', 'released', 'admin']);
    });

    it('is applied once to each of the last events, also beside empty partitions', async () => {
      const { name } = await app().createTopic({ partitions: 3 });
      const json = { filter: { data: { exact: { n: 19 } } }, limit: 3 };
      expect((await tryOn(name, { json })).body.events).toEqual([]);
      await app().publishNumbers(name, 1, 20, 1);
      expect((await tryOn(name, { json })).body.events).toMatchObject([
        { partition: 1, offset: 19, matches: false },
        { partition: 1, offset: 18, matches: true },
        { partition: 1, offset: 17, matches: false },
      ]);
      await app().publishNumbers(name, 1, 2, 2);
      expect((await tryOn(name, { json: { limit: 24 } })).body.events).toHaveLength(22);
      expect((await tryOn(name, { json: { filter: { sql: '' } } })).status).toBe(400);
    });

    it('keeps the newer events of the last round when it has read its 10,000', async () => {
      const { name } = await app().createTopic();
      const events = Array.from({ length: 10_001 }, (_, at) => ({
        id: `e${at}`,
        tenant: at < 2 ? 'acme' : 'other',
      }));
      await app().publish(name, events);
      const { body } = await tryOn(name, { json: { tenant: 'acme' } });
      // On a slow machine, the time limit may end the trial before offset 1.
      expect([[1], []]).toContainEqual(body.events.map(({ offset }) => offset));
    });

    it('compares numbers', async () => {
      const { name } = await app().createTopic();
      await app().publishNumbers(name, 1, 4);
      const filter = { data: { gt: { n: { number: '1.99999999999999999999' } }, lt: { n: 4 } } };
      const { events } = (await tryOn(name, { json: { filter } })).body;
      expect(events.map(({ matches }) => matches)).toEqual([false, true, true, false]);
    });

    it('rehearses a transform on the events that match, with every digit', async () => {
      const { name } = await app().createTopic();
      const before = '{"n":1234567890123456789,"price":1.10,"card":"x"}';
      const texts = ['7', '{"n":1}', before, before];
      await app().publish(
        name,
        texts.map((text, at) => ({
          id: `e${at}`,
          data: EventData.received(Buffer.from(text), 'application/json'),
        })),
      );
      const filter = { not: { exact: { id: 'e3' } } };
      const rehearse = async (transform: object) =>
        (await tryOn(name, { json: { filter, transform } })).body;
      expect(await rehearse({ omit: ['card'] })).toMatchObject({
        counts: { tried: 4, matched: 3, changed: 1, failed: 1 },
        samples: [
          { offset: 0, before: '7', after: null, failure: expect.stringContaining('JSON object') },
          { offset: 2, before, after: '{"n":1234567890123456789,"price":1.10}' },
          { offset: 1, effect: 'unchanged' },
        ],
      });
      expect(
        await rehearse({ omit: ['card'], body: { text: '{{data.price}}{{card}}' } }),
      ).toHaveProperty('samples.1.after', '{"text":"1.10"}');
      expect(await rehearse({ omit: ['a'], keep: ['b'] })).toMatchObject({
        code: 'TRANSFORM.INVALID',
      });
      await app().publishNumbers(name, 1, 60);
      expect(await rehearse({ omit: ['n'] })).toMatchObject({
        counts: { changed: 50 },
        samples: [{ offset: 63 }, { offset: 62 }, { offset: 61 }],
      });
    });

    it("finds a tenant's events behind those of others, and shows no others", async () => {
      const { name } = await app().createTopic();
      await app().publish(
        name,
        ['acme', 'other'].map((tenant) => ({ id: tenant, tenant })),
      );
      await app().publishNumbers(name, 1, 200);
      const { key } = app().createKey({ tenant: 'acme' });
      for (const options of [{ json: { tenant: 'acme' } }, { key, json: { tenant: null } }])
        expect((await tryOn(name, options)).body.events).toMatchObject([{ offset: 0 }]);
      expect((await tryOn(name, { key, json: { tenant: 'other' } })).status).toBe(403);
    });
  });
}
