import { jest } from '@jest/globals';

import type { Cluster } from '../cluster/cluster.js';
import { TopicDirectory } from '../cluster/topic-directory.js';
import { LogUnavailable } from '../log.errors.js';
import { FetchSession } from '../protocol/fetch-session.js';
import type { FetchPart } from '../protocol/fetch.js';
import type { PartitionAddress } from '../protocol/partition-address.js';
import { DirectRead } from './direct-read.js';
import { Fetcher } from './fetcher.js';

const LIMITS = { maxWaitMs: 0, maxBytes: 1 };
const addressOf = (topic: string) => ({ topic, topicId: 'id', partition: 0 }) as PartitionAddress;
const silence = () => Promise.reject(new LogUnavailable('Kafka did not respond.'));

describe('a leader that does not respond', () => {
  it.each<[string, (fetcher: Fetcher) => Promise<unknown>]>([
    ['the question for its versions', (fetcher) => fetcher.fetchesById(1)],
    ['a fetch', (fetcher) => fetcher.fetch(1, 'catch-up', { ...LIMITS, parts: [] })],
    [
      'a long poll',
      (fetcher) => fetcher.poll(1, 'tail', new FetchSession<FetchPart>(true), LIMITS),
    ],
  ])('to %s is looked up again by the readers of all its topics', async (request, send) => {
    const leaders: Record<string, number> = { keys: 1, orders: 1, elsewhere: 2 };
    const asked: string[] = [];
    const cluster = {
      history: { isEmpty: true },
      version: request.includes('versions') ? silence : async () => 13,
      connection: () => ({ send: silence }),
      topics: async ([name]: [string]) => {
        asked.push(name);
        return new Map([[name, { name, id: 'id', partitions: [{ leader: leaders[name] }] }]]);
      },
    } as unknown as Cluster;
    const fetcher = new Fetcher(cluster, new TopicDirectory(cluster));
    const locateAll = () =>
      Promise.all(
        Object.keys(leaders).map(async (name) => (await fetcher.locate(addressOf(name))).broker),
      );
    await locateAll();
    asked.length = 0;

    // Kafka elects the next leader only after some seconds.
    await expect(send(fetcher)).rejects.toThrow('did not respond');
    expect(await locateAll()).toEqual([1, 1, 2]);
    Object.assign(leaders, { keys: 2, orders: 3 });
    await expect(send(fetcher)).rejects.toThrow('did not respond');
    expect(await locateAll()).toEqual([2, 3, 2]);
    await locateAll();
    expect(asked).toEqual(['keys', 'orders', 'keys', 'orders']);
  });

  it('fails no read if it has a successor when the time for retries is over', async () => {
    const now = jest.spyOn(performance, 'now').mockReturnValue(0);
    const empty = { errorCode: 0, records: Buffer.alloc(0), startOffset: 0, endOffset: 7 };
    const fetcher = {
      locate: async () => ({ broker: 1, leaderEpoch: 4, inSync: [1, 2] }),
      relocate: async () => ({ broker: 2, leaderEpoch: 5, inSync: [2] }),
      fetchOne: async (_: unknown, { broker }: { broker: number }) => {
        now.mockReturnValue(60_000);
        return broker === 1 ? silence() : empty;
      },
    } as unknown as Fetcher;
    const read = new DirectRead(fetcher, {} as never, {} as never).read(addressOf('keys'), 7);
    expect(await read.finally(() => now.mockRestore())).toMatchObject({ currentEpoch: 5 });
  });
});

describe('a broker that withholds records because of a quota', () => {
  afterEach(() => jest.restoreAllMocks());

  /** Each throttled response takes ten seconds. */
  function fetcherAfter(throttled: number) {
    const asked: number[] = [];
    jest.spyOn(performance, 'now').mockImplementation(() => asked.length * 10_000);
    const send = async (_: unknown, { maxBytes }: { maxBytes: number }) => {
      const throttleTimeMs = asked.push(maxBytes) <= throttled ? 10_000 : 0;
      return { errorCode: 0, sessionId: 0, throttleTimeMs, responses: [] };
    };
    const history = { isEmpty: true };
    const cluster = { history, version: async () => 13, connection: () => ({ send }) };
    return { asked, fetcher: new Fetcher(cluster as never, new TopicDirectory(cluster as never)) };
  }
  const limits = { maxWaitMs: 0, maxBytes: 1_000_000 };

  it.each<[string, (fetcher: Fetcher) => Promise<unknown>]>([
    ['a fetch', (fetcher) => fetcher.fetch(1, 'catch-up', { ...limits, parts: [] })],
    ['a long poll', (fetcher) => fetcher.poll(1, 'tail', new FetchSession(true), limits)],
  ])('gets %s again for fewer bytes, but not for ever', async (_, read) => {
    const { asked, fetcher } = fetcherAfter(1);
    await read(fetcher);
    expect(asked).toEqual([1_000_000, 16_384]);
    await expect(read(fetcherAfter(Infinity).fetcher)).rejects.toThrow('consumer_byte_rate');
  });
});
