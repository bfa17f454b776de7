/**
 * The promises of docs/kafka/retries.md, with services in processes of their own and two Millrace
 * instances, for each client. Those for Confluent's need a C++ compiler. The gate runs this file
 * again on Apache Kafka. The simulation in test/modules/queues/members/ tries many more orders of
 * the same faults.
 */
import { TcpProxy } from '../crash/support/tcp-proxy.js';
import { confluentClient } from '../kafka/confluent.mjs';
import { createKafkaTopic } from '../support/create-kafka-topic.js';
import { eventually } from '../support/eventually.js';
import { startInstallation, type StartedInstallation } from '../support/installation.js';
import { untilMatches } from '../support/until-passes.js';
import {
  WatchedGroup,
  type ClientOptions,
  type Line,
  type Service,
} from './support/watched-group.js';

const TIMEOUT_MS = 400_000;
const EXACT = { repeats: [], faults: [] };
/** On a busy machine, a start with the default would go on without its queue. */
const millrace = { startCheckSeconds: 600 };
const retrying = (maxAttempts: number, ...backoffSeconds: number[]) => ({
  millrace: { ...millrace, queue: { retry: { maxAttempts, backoffSeconds } } },
});
const logged = (level: string, text: RegExp) => (line: Line) =>
  line.level === level && text.test(line.text);
const offsetsOf = (lines: readonly Line[]) => lines.map(({ offset }) => offset);

const folder = await confluentClient();
const confluent = (config = {}): ClientOptions => ({ confluent: { folder: folder!, config } });
/** Only the pass on Apache Kafka sets it. The embedded broker lacks the new group protocol. */
const isApache = 'MILLRACE_TEST_KAFKA_BROKERS' in process.env;
/** A rebalance leaves these clients the partitions that need not move. */
const INCREMENTAL = {
  ...(folder && {
    'Confluent, cooperative': confluent({ 'partition.assignment.strategy': 'cooperative-sticky' }),
  }),
  ...(folder &&
    isApache && { 'Confluent, new protocol': confluent({ 'group.protocol': 'consumer' }) }),
};
/** The gate sends only kafkajs through all tests again on Apache Kafka. `layouts` sends each client. */
const hasAll = process.env['MILLRACE_TEST_CLIENTS'] === 'all';
const CLIENTS: Record<string, ClientOptions> = {
  kafkajs: {},
  ...(folder && (hasAll || !isApache) && { Confluent: confluent() }),
  ...(hasAll && INCREMENTAL),
};

let installation: StartedInstallation;
let postgres: TcpProxy;

beforeAll(async () => {
  postgres = await TcpProxy.start('127.0.0.1', 0);
  const reachDatabase = (given: string): string => {
    const url = new URL(given);
    postgres.leadTo(Number(url.port));
    url.host = `127.0.0.1:${postgres.ownPort}`;
    return url.href;
  };
  installation = await startInstallation('together', { instances: 2, reachDatabase });
});
afterAll(async () => {
  await installation.stop();
  await postgres.stop();
});

describe('a consumer with withMillrace', () => {
  /** Defines a test for each client. They mostly wait, so they run at the same time. */
  function withEach(
    name: string,
    partitions: number,
    use: (group: WatchedGroup) => Promise<void>,
    clients = CLIENTS,
  ) {
    for (const [client, options] of Object.entries(clients))
      it.concurrent(
        `${name} (${client})`,
        () => WatchedGroup.with(installation, partitions, options, use),
        TIMEOUT_MS,
      );
  }

  withEach(
    'frees a stuck service, and a revert repeats only what follows the bad record',
    1,
    async (group) => {
      await group.sendSome(5);
      const bad = await group.send('fails', 'bad');
      await group.sendSome(5);
      const old = await group.start();
      await group.until('failed', () => true, 2);
      await group.untilCommitted(bad);
      const moved = await group.start(retrying(100, 3_600));
      await old.stop();
      expect(await group.finish()).toEqual(EXACT);
      expect(await group.commits()).toEqual([bad]);

      await group.withoutMillrace('refuses', async () => {
        await moved.stop();
        group.mend();
        await group.start();
        await group.untilCommitted(11);
      });
      expect(offsetsOf(group.lines('handled')).slice(10)).toEqual([5, 6, 7, 8, 9, 10]);
    },
  );

  withEach(
    'loses nothing if its first deployment finds no Millrace, and the group has no commits',
    2,
    async (group) => {
      await group.withoutMillrace('refuses', async () => {
        const service = await group.start({ millrace: {}, fromBeginning: false });
        await group.untilCommitted(0, 0);
        group.keepSending();
        await group.untilAllAre('alone');
        expect(await service.status()).toMatchObject({ ok: false, topics: [{ state: 'kafka' }] });
        await group.until('log', logged('error', /comes from Kafka/));
      });
      await group.untilAllAre('served');
      expect(await group.finish()).toEqual(EXACT);
    },
  );

  withEach(
    "keeps a record's attempts through an outage, and what has run behind it",
    1,
    async (group) => {
      const service = await group.start(retrying(2, 3_600));
      await group.send('fails', 'bad');
      await group.sendSome(6);
      await group.finish();
      await untilMatches(() => group.client.library().subscriptions.stats(group.queue), {
        retrying: 1,
      });
      await group.withoutMillrace('is silent', () =>
        group.until('failed', ({ isServed }) => !isServed),
      );
      await eventually(service.status, ({ ok }) => ok);
      await group.sendSome(1);
      await group.finish();
      const retry = { json: { state: 'retrying' } };
      await group.client.must('POST', `/v1/subscriptions/${group.queue}/retry`, retry);
      await group.untilCommitted(8);
      expect(await group.deadLetters()).toMatchObject([{ offset: 0 }]);
      expect(group.lines('failed').filter(({ isServed }) => isServed)).toHaveLength(2);
      expect(await group.finish()).toEqual(EXACT);
    },
  );

  withEach(
    'skips no record in an outage although its oldest unfinished one has expired',
    1,
    async (group) => {
      await group.start({ ...retrying(100, 3_600), fromBeginning: false });
      await group.untilCommitted(0);
      await group.send('fails', 'bad');
      await group.sendSome(5);
      await group.finish();
      await untilMatches(() => group.client.library().subscriptions.stats(group.queue), {
        retrying: 1,
      });
      const partitions = [{ partition: 0, offset: '3' }];
      await group.admin.deleteTopicRecords({ topic: group.topic, partitions });
      await group.withoutMillrace('refuses', async () => {
        await group.sendSome(4);
        expect((await group.finish()).faults).toEqual([]);
      });
      await group.until(
        'log',
        logged('warn', /passes the offsets 0 to 2. Those before 3 have expired/),
      );
    },
  );

  withEach('starts over in a topic that is created again during an outage', 1, async (group) => {
    const { admin, topic } = group;
    await group.start({ millrace });
    await group.sendSome(10);
    await group.untilCommitted(10);
    await group.withoutMillrace('refuses', async () => {
      await group.until('log', logged('error', /comes from Kafka/));
      await admin.deleteTopics({ topics: [topic] });
      await createKafkaTopic(admin, { topic, numPartitions: 1 });
      for (let count = 0; count < 4; count += 1) await group.send('works', 'new');
      await group.until('handled', ({ key }) => key === 'new', 4);
    });
    for (let count = 0; count < 10; count += 1) await group.send('works', 'new');
    await group.untilCommitted(14);
    const handled = group.lines('handled').filter(({ key }) => key === 'new');
    expect(new Set(offsetsOf(handled)).size).toBe(14);
  });

  withEach(
    'leaves no commit behind if the service never commits, and its spare replica recovers too',
    1,
    async (group) => {
      const options = { millrace: {}, fromBeginning: false, commitEvery: 1_000_000 };
      const services: Service[] = [];
      await group.withoutMillrace('refuses', async () => {
        services.push(...(await Promise.all([group.start(options), group.start(options)])));
      });
      for (const service of services) await eventually(service.status, ({ ok }) => ok);
      const sendOne = () => group.send('ignored', 'key').then(() => group.lines('handled'));
      await eventually(sendOne, (lines) => lines.some(({ isJob }) => isJob));
      await Promise.all(services.map((service) => service.stop()));
      expect(await group.commits()).toEqual([-1]);
    },
  );

  withEach(
    'does not read Kafka in place of a paused queue, also after its own restart',
    1,
    async (group) => {
      const first = await group.start({ millrace });
      await group.sendSome(1);
      await group.untilCommitted(1);
      await group.client.library().subscriptions.pause(group.queue);
      await eventually(
        () => group.admin.fetchOffsets({ groupId: group.id, topics: [group.topic] }),
        ([found]) => found!.partitions[0]!.metadata!.includes(' w '),
      );
      await group.sendSome(3);
      await group.withoutMillrace('refuses', async () => {
        await group.until('log', logged('error', /not being consumed.*is paused/));
        await first.stop();
        const second = await group.start({ millrace: {} });
        await untilMatches(second.status, { ok: false, topics: [{ state: 'waiting' }] });
      });
      expect(group.lines('began')).toHaveLength(1);
      await group.client.library().subscriptions.resume(group.queue);
      expect(await group.finish()).toEqual(EXACT);
    },
  );

  withEach('never reads Kafka because its key is refused', 1, async (group) => {
    const keys = group.client.library().keys;
    const { id, key: apiKey } = await keys.create({ scopes: ['manage', 'consume'] });
    const service = await group.start({ millrace: { ...millrace, apiKey } });
    await group.untilCommitted(0);
    await keys.revoke(id);
    await group.until('log', logged('error', /not being consumed.*refuses the key/));
    await group.sendSome(1);
    const refused = group.spawn({ millrace: { ...millrace, apiKey } });
    await group.until('ended', ({ by }) => by === refused.name);
    expect(await refused.ended).toBe(1);
    await group.start({ millrace });
    await service.stop();
    await group.finish();
    expect(group.lines('began')).toMatchObject([{ by: 'new-2', isServed: true }]);
  });

  withEach(
    'commits no further than a service that buffers, and its successor starts there',
    1,
    async (group) => {
      const options = { millrace: { ...millrace, concurrency: 1 }, commitEvery: 5 };
      const first = await group.start(options);
      for (let count = 0; count < 8; count += 1) await group.send('works', 'key');
      await group.finish();
      await first.stop();
      expect(await group.commits()).toEqual([5]);
      await group.start(options);
      for (let count = 0; count < 2; count += 1) await group.send('works', 'key');
      await group.untilCommitted(10);
      expect(await group.finish()).toEqual({ repeats: ['0/5', '0/6', '0/7'], faults: [] });
      expect(group.lines('began').filter(({ isJob }) => !isJob)).toEqual([]);
    },
  );

  withEach(
    'uses no attempts while its handler pauses and throws, and commits past no unfinished record',
    1,
    async (group) => {
      await group.start({ ...retrying(1), commitEvery: 1 });
      await group.send('pauses', 'key');
      await group.send('works', 'other');
      await group.until('failed', () => true, 4);
      expect(await group.commits()).toEqual([0]);
      group.mend();
      await group.untilCommitted(2);
      expect(await group.deadLetters()).toEqual([]);
    },
  );

  withEach("obeys a reset with Kafka's tools, and a replay in Millrace", 1, async (group) => {
    const { id: groupId, topic, admin, queue } = group;
    const reset = (offset: string) =>
      admin.setOffsets({ groupId, topic, partitions: [{ partition: 0, offset }] });
    const one = { millrace: { ...millrace, concurrency: 1 } };
    const add = async (count: number) => {
      for (let left = count; left > 0; left -= 1) await group.send('works', 'key');
    };
    const runUntil = async (end: number) => {
      const service = await group.start(one);
      await group.untilCommitted(end);
      await service.stop();
    };
    await add(4);
    await runUntil(4);
    await reset('2');
    await runUntil(4);
    await add(3);
    await reset('6');
    await runUntil(7);
    await group.until('log', logged('info', /passes the offsets 4 to 5/));
    // Without a commit, `latest` is only a guess.
    await admin.deleteGroups([groupId]);
    await add(1);
    const service = await group.start({ ...one, fromBeginning: false });
    await group.until('handled', ({ offset }) => offset === 7);
    const seek = () =>
      group.client.call('POST', `/v1/subscriptions/${queue}/seek`, {
        json: { to: { offsets: { 0: 6 } } },
      });
    expect((await seek()).status).toBe(202);
    await group.until('handled', ({ offset }) => offset === 7, 2);
    expect(offsetsOf(group.lines('handled'))).toEqual([0, 1, 2, 3, 2, 3, 6, 7, 6, 7]);

    // The old version would silently undo a replay.
    await service.stop();
    await group.start();
    await add(1);
    await group.untilCommitted(9);
    await untilMatches(() => group.client.library().subscriptions.get(queue), {
      health: { reason: 'read-from-kafka' },
    });
    expect((await seek()).body).toMatchObject({ code: 'SUBSCRIPTIONS.READ_FROM_KAFKA' });
  });

  withEach(
    'makes no dead letters in an outage of its own, and health has its error',
    4,
    async (group) => {
      const subscription = () => group.client.library().subscriptions.get(group.queue);
      const service = await group.start(retrying(2, 3_600));
      for (let count = 0; count < 10; count += 1)
        await group.send('fails', `key ${count % 5}`, (count % 5) % 4);
      await untilMatches(subscription, {
        health: {
          state: 'failing',
          reason: 'workers',
          message: expect.stringContaining('It is bad.'),
        },
      });
      await untilMatches(service.status, { ok: false, topics: [{ state: 'failing' }] });
      await group.until('failed', () => true, 20);
      group.mend();
      await group.untilCommitted(4, 2, 2, 2);
      expect([await group.deadLetters(), await group.finish()]).toEqual([[], EXACT]);
      await untilMatches(subscription, { health: { state: 'healthy' } });
      await untilMatches(service.status, { ok: true });
      const told = group.lines('log').filter(({ text }) => text.includes('circuit breaker'));
      expect(told).toMatchObject([{ level: 'error' }]);
    },
  );

  withEach('makes dead letters of records that hang or kill the process', 1, async (group) => {
    const queue = { leaseSeconds: 5, retry: { maxAttempts: 1 } };
    const options = { millrace: { ...millrace, concurrency: 1, timeoutSeconds: 1, queue } };
    await group.send('hangs', 'one');
    await group.send('kills', 'other');
    await group.sendSome(3);
    const isPast = group.untilCommitted(5).then(() => true);
    const supervise = async () => {
      while (!(await Promise.race([group.spawn(options).ended.then(() => false), isPast])));
    };
    await supervise();
    const dead = await group.deadLetters();
    expect(dead.map(({ offset }) => offset).sort()).toEqual([0, 1]);
    expect((await group.finish()).faults).toEqual([]);
  });

  const KAFKAJS = { kafkajs: {} };

  withEach(
    'goes to the queue without waiting for a long handler, and returns by itself',
    1,
    async (group) => {
      await group.start({ millrace: { ...millrace, queue: { retry: { backoffSeconds: [3] } } } });
      await group.send('lasts', 'slow');
      await group.send('works', 'slow');
      group.keepSending();
      await group.until('handled', () => true, 10);
      expect(group.lines('began').filter(({ isJob }) => isJob)).toEqual([]);
      await group.send('stumbles', 'bad');
      await group.until('handled', ({ key, isJob }) => isJob && key === 'bad');
      expect(group.lines('handled').filter(({ key }) => key === 'slow')).toEqual([]);
      group.mend();
      // On a busy machine, any job may keep its lease long enough to count as trouble. So none runs.
      await group.finish();
      await untilMatches(
        () => group.admin.fetchOffsets({ groupId: group.id, topics: [group.topic] }),
        [{ partitions: [{ metadata: expect.stringMatching(/^millrace1 k/) }] }],
      );
      await group.sendSome(10);
      expect(await group.finish()).toEqual(EXACT);
      expect(
        group
          .lines('handled')
          .slice(-10)
          .filter(({ isJob }) => isJob),
      ).toEqual([]);
      expect(group.lines('began').filter(({ key }) => key === 'slow')).toHaveLength(2);
    },
    KAFKAJS,
  );

  for (const share of [0.02, 0.3])
    withEach(
      `keeps each key's order while ${share * 100} % of its records fail at first, and through a kill`,
      2,
      async (group) => {
        const options = {
          millrace: { ...millrace, queue: { leaseSeconds: 5, retry: { backoffSeconds: [1] } } },
        };
        const first = await group.start(options);
        group.keepSending(share);
        await group.until('handled', () => true, 150);
        expect(await group.finish()).toEqual(EXACT);
        group.keepSending(share);
        await group.until('handled', () => true, group.lines('handled').length + 50);
        await first.stop('SIGKILL');
        await group.start(options);
        expect((await group.finish()).faults).toEqual([]);
        expect(await group.deadLetters()).toEqual([]);
      },
      KAFKAJS,
    );

  withEach(
    'goes on in a topic that is created again with fewer partitions while a handler runs',
    3,
    async (group) => {
      const { admin, topic } = group;
      await group.start({ millrace });
      await group.sendSome(9);
      await group.untilCommitted(3, 3, 3);
      await group.send('lasts', 'slow', 2);
      await group.until('began', ({ key }) => key === 'slow');
      await admin.deleteTopics({ topics: [topic] });
      await createKafkaTopic(admin, { topic, numPartitions: 1 });
      group.mend();
      await group.until('joined', ({ partitions }) => partitions.length === 1);
      await group.send('works', 'new');
      await group.until('handled', ({ key }) => key === 'new');
    },
    KAFKAJS,
  );

  withEach(
    'repeats nothing in the partition that a rebalance leaves it, although it has not committed',
    2,
    async (group) => {
      const options = { millrace, commitEvery: 1_000_000 };
      await group.start(options);
      await group.sendSome(6);
      await group.finish();
      await group.start(options);
      await group.until('handled', ({ by }) => by === 'new-1', 3);
      await group.sendSome(2);
      const moved = group.lines('handled').find(({ by }) => by === 'new-1')!.partition;
      const { repeats, faults } = await group.finish();
      expect([repeats.sort(), faults]).toEqual([
        [0, 1, 2].map((offset) => `${moved}/${offset}`),
        [],
      ]);
    },
    INCREMENTAL,
  );
});

describe('consumers with withMillrace under load', () => {
  /** Gives `use` a group for each client, because an outage of Millrace hits all of them. */
  const withGroups = (
    use: (groups: WatchedGroup[]) => Promise<void>,
    [client, ...others] = Object.values(CLIENTS),
    groups: WatchedGroup[] = [],
  ): Promise<void> =>
    client
      ? WatchedGroup.with(installation, 4, client, (group) =>
          withGroups(use, others, [...groups, group]),
        )
      : use(groups);

  // Each has five processes, so these take turns.
  it.each(Object.entries(CLIENTS))(
    'roll forward and back, with an assigner of their own (%s)',
    (_, client) =>
      WatchedGroup.with(installation, 4, client, async (group) => {
        const hasOwnAssigner = true;
        const old = await group.start({ hasOwnAssigner });
        group.keepSending();
        await group.untilAllAre('alone');
        const first = await group.start({ millrace, hasOwnAssigner });
        await group.until('handled', ({ isServed }) => isServed === true, 10);
        const second = await group.start({ millrace, hasOwnAssigner });
        await old.stop();
        await group.untilAllAre('served');
        await group.start({ hasOwnAssigner });
        await first.stop();
        await second.stop();
        await group.untilAllAre('alone');
        // The queue follows what the old version has done meanwhile.
        const third = await group.start({ millrace, hasOwnAssigner });
        await group.until(
          'handled',
          ({ by, isServed }) => isServed === true && by === third.name,
          10,
        );
        expect(await group.finish()).toEqual(EXACT);
      }),
    TIMEOUT_MS,
  );

  it(
    'go on while Millrace is killed or its Postgres is away, and when one of them is killed',
    () =>
      withGroups(async (groups) => {
        const allAre = async (state: 'served' | 'alone') =>
          void (await Promise.all(groups.map((group) => group.untilAllAre(state))));
        const pairs = await Promise.all(
          groups.map((group) =>
            Promise.all([group.start({ millrace }), group.start({ millrace })]),
          ),
        );
        for (const group of groups) group.keepSending();
        await allAre('served');
        await installation.restart(() => allAre('alone'), 'SIGKILL');
        await allAre('served');
        await postgres.goAway('refuses');
        try {
          await allAre('alone');
          for (const [one] of pairs) expect(await one.status()).toMatchObject({ ok: false });
        } finally {
          await postgres.comeBack('refuses');
        }
        await allAre('served');

        await Promise.all(
          groups.map(async (group, at) => {
            // An outage may repeat a job whose ack it took, but not the work of whole seconds.
            const { repeats, faults } = await group.finish();
            expect([faults, repeats.slice(10)]).toEqual([[], []]);
            const [one, other] = pairs[at]!;
            group.keepSending();
            await group.untilAllAre('served');
            await other.stop('SIGKILL');
            await group.until(
              'joined',
              ({ by, partitions }) => by === one.name && partitions.length === 4,
            );
            await group.untilAllAre('served');
            expect((await group.finish()).faults).toEqual([]);
            expect(await one.status()).toMatchObject({ ok: true });
          }),
        );
      }),
    TIMEOUT_MS,
  );
});
