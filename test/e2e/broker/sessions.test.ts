/** The rules that a member relies on, for each session: those of both clients, and the simulation's. */
import { jest } from '@jest/globals';
import { createRequire } from 'node:module';

import { Member } from '../../../packages/client/src/kafka/member.js';
import type { KafkaMessage, Session } from '../../../packages/client/src/kafka/session.js';
import { withMillrace } from '../../../packages/client/src/kafka/with-millrace.js';
import { confluentClient } from '../../kafka/confluent.mjs';
import { FakeSession } from '../../modules/queues/members/fake-session.js';
import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { foreignKafka } from '../../support/kafka-groups.js';
import { produce } from '../../support/produce.js';
import { useMillrace } from '../../support/use-millrace.js';
import { useServices } from '../support/nest-clients.js';

const millrace = useMillrace();
const folder = await confluentClient();
const KEYS = [...'abcd'];

/** What a session has given its member, and its service. */
interface Seen {
  readonly fetched: KafkaMessage[];
  readonly handled: unknown[];
}

interface Opened {
  readonly session: Session;
  pause(): void;
  /** Lets a session fetch that has no loop of its own. */
  poll?(): void;
  /** Ends the membership. */
  leave(): unknown;
}

describe('a session', () => {
  const services = useServices(millrace);
  afterEach(() => void jest.restoreAllMocks());

  async function openFake(topic: string, { fetched, handled }: Seen): Promise<Opened> {
    const records = KEYS.map((key, offset) => ({
      offset: String(offset),
      timestamp: '0',
      key: Buffer.from(key),
      value: null,
    }));
    const kafka = { topic, records, commit: { offset: -1, metadata: null }, generation: 0 };
    const session = new FakeSession(kafka, {
      handle: (name, message, heartbeat) => handled.push({ ...name, message, heartbeat }),
      take: (_, messages) => void fetched.push(...messages),
      ask: async (execute) => execute(),
    });
    const [pause, poll] = [() => (session.paused = true), () => session.fetch(2)];
    return { session, pause, poll, leave: () => (kafka.generation += 1) };
  }

  /** Takes the session that a real consumer makes for its member, in that member's place. */
  async function openReal(
    client: string,
    topic: string,
    { fetched, handled }: Seen,
  ): Promise<Opened> {
    const { brokers } = millrace().installation.kafka;
    await services().createTopics(topic);
    await produce(
      brokers,
      topic,
      KEYS.map((key) => ({ key, value: key })),
    );
    const assign = jest.spyOn(Member.prototype, 'assign').mockReturnValue();
    jest
      .spyOn(Member.prototype, 'takeRecords')
      .mockImplementation((_, messages) => void fetched.push(...messages));
    const options = { ...millrace().connection(), adoptTopics: true, startCheckSeconds: 600 };
    const settings = { groupId: uniqueName('replaced'), maxWaitTimeInMs: 100 };
    const confluent = () =>
      new (createRequire(import.meta.url)(folder!).KafkaJS.Kafka)({
        kafkaJS: { brokers, logLevel: 0 },
      });
    const consumer =
      client === 'kafkajs'
        ? withMillrace(foreignKafka(brokers), options).consumer(settings)
        : withMillrace(confluent(), options).consumer({ kafkaJS: settings });
    await consumer.connect();
    await consumer.subscribe({ topics: [topic] });
    await consumer.run({ eachMessage: async (payload: unknown) => void handled.push(payload) });
    const session = await eventually(
      () => assign.mock.lastCall?.[0],
      (found) => found?.assigned.has(topic) === true,
    );
    return {
      session: session!,
      pause: () => consumer.pause([{ topic }]),
      leave: () => consumer.disconnect(),
    };
  }

  it.each(['the fake', 'kafkajs', ...(folder ? ["Confluent's client"] : [])])(
    'of %s tells offsets, commits, fetches and pauses as a member expects',
    async (client) => {
      const name = { topic: uniqueName('adopted'), partition: 0 };
      const { topic } = name;
      const seen: Seen = { fetched: [], handled: [] };
      const { session, pause, poll, leave } = await (client === 'the fake'
        ? openFake(topic, seen)
        : openReal(client, topic, seen));
      const untilFetched = (count: number) =>
        eventually(
          () => (poll?.(), seen.fetched.map(({ key }) => String(key)).join('')),
          ({ length }) => length >= count,
        );
      try {
        expect(session.assigned).toEqual(new Map([[topic, [0]]]));
        const bounds = (['start', 'end', 'highWatermark'] as const).map((at) =>
          session.offsetsOf(topic, at),
        );
        expect((await Promise.all(bounds)).map((each) => each.get(0))).toEqual([0, 4, 4]);

        // No commit differs from the offset 0. A client may change a mark's last word.
        expect(await session.commitsOf([topic])).toMatchObject([{ ...name, offset: -1 }]);
        await session.commit([{ ...name, offset: 0, metadata: 'a mark c;#' }]);
        const metadata = expect.stringMatching(/^a mark c;/);
        expect(await session.commitsOf([topic])).toMatchObject([{ ...name, offset: 0, metadata }]);

        // It fetches only when asked, and from that offset, whatever the commit or the last fetch.
        poll?.();
        expect(seen.fetched).toEqual([]);
        session.fetchFrom(name, 2);
        expect(await untilFetched(2)).toBe('cd');
        session.stopFetching(name);
        session.fetchFrom(name, 1);
        expect(await untilFetched(5)).toBe('cdbcd');

        const [message, heartbeat] = [seen.fetched[0]!, async () => {}];
        expect(seen.handled).toEqual([]);
        await session.handle(name, message, heartbeat, 'kafka');
        expect(seen.handled).toMatchObject([{ ...name, message, heartbeat }]);

        session.stopFetching(name);
        expect(session.isPaused(topic, 0)).toBe(false);
        pause();
        expect(session.isPaused(topic, 0)).toBe(true);
      } finally {
        await leave();
      }
      await expect(session.commit([{ ...name, offset: 1, metadata: 'late #' }])).rejects.toThrow(
        /./,
      );
    },
  );
});
