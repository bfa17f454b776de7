import type { EventLog } from '#kafka/client/event-log.js';
import { LogUnavailable } from '#kafka/client/log.errors.js';
import { ADMIN, type Principal } from '#kits/auth/principal.js';
import { problemOf } from '#lib/http/problem.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
import { AdoptionOffers } from './adoption-offers.js';

function setUp(hasTopic: (name: string) => Promise<boolean> = async () => true) {
  const asked: string[] = [];
  const time = { ms: 0 };
  const admin = { hasTopic: (name: string) => (asked.push(name), hasTopic(name)) };
  const offers = new AdoptionOffers({ admin } as EventLog, { prefix: 'own.' } as never, {
    now: () => new Date(),
    monotonicMs: () => time.ms,
  });
  const isOffered = async (topic: string, caller: Principal = ADMIN) =>
    problemOf(await offers.addTo(new TopicNotFound(topic), caller)).body['adoptable'] === true;
  return { asked, time, isOffered };
}

describe('the offer to adopt a topic', () => {
  it('follows Kafka at once', async () => {
    const topics = new Set<string>();
    const { isOffered } = setUp(async (name) => topics.has(name));
    expect(await isOffered('orders')).toBe(false);
    topics.add('orders');
    expect(await isOffered('orders')).toBe(true);
    topics.clear();
    expect(await isOffered('orders')).toBe(false);
  });

  it.each<Partial<Principal>>([
    { tenant: 'acme' },
    { topics: ['orders'] },
    { subscriptions: ['mail'] },
    { scopes: new Set(['publish', 'consume', 'read']) },
  ])('is not even looked up for a key with %o', async (limits) => {
    const { asked, isOffered } = setUp();
    expect([await isOffered('orders', { ...ADMIN, ...limits }), asked]).toEqual([false, []]);
  });

  it.each(['own.attempts', 'millrace.attempts', '__consumer_offsets', '_schemas', 'a b', '..'])(
    'is not even looked up for the name %s',
    async (name) => {
      const { asked, isOffered } = setUp();
      expect([await isOffered(name), asked]).toEqual([false, []]);
    },
  );

  it('costs few questions for a repeated name, and leaves some for other names', async () => {
    const { asked, isOffered } = setUp();
    const offered = await Promise.all(Array.from({ length: 200 }, () => isOffered('orders')));
    expect([new Set(offered), asked.length]).toEqual([new Set([true]), 5]);
    expect(await isOffered('parcels')).toBe(true);
  });

  it('costs at most 20 questions in a second', async () => {
    const { asked, time, isOffered } = setUp();
    await Promise.all(Array.from({ length: 200 }, (_, n) => isOffered(`topic-${n}`)));
    expect([await isOffered('orders'), asked.length]).toEqual([false, 20]);
    time.ms += 1_000;
    expect(await isOffered('orders')).toBe(true);
  });

  it.each([
    ['refuses the question', () => Promise.reject(new LogUnavailable('Not authorized.'))],
    ['never responds', () => new Promise<boolean>(() => {})],
  ])('is left out if Kafka %s', async (_, hasTopic) => {
    expect(await setUp(hasTopic).isOffered('orders')).toBe(false);
  });
});
