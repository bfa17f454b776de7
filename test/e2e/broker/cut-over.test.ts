import { RejectMessage } from '@millrace/client';
import { MillraceContext, MillraceServer } from '@millrace/nest/kafka';
import { Controller } from '@nestjs/common';
import { Ctx, EventPattern, KafkaContext, MessagePattern, Transport } from '@nestjs/microservices';
import { setTimeout as sleep } from 'node:timers/promises';
import { lastValueFrom } from 'rxjs';

import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { foreignKafka, stuckConsumer } from '../../support/kafka-groups.js';
import { produce } from '../../support/produce.js';
import { useMillrace } from '../../support/use-millrace.js';
import { useServices } from '../support/nest-clients.js';

const millrace = useMillrace();

/** Only the pass on Apache Kafka gives Millrace a user with few permissions. */
const hasAcls = process.env['KAFKA_SASL_USERNAME'] !== undefined;

describe('the cut-over from a consumer group', () => {
  const services = useServices(millrace);
  const brokers = () => millrace().installation.kafka.brokers;
  const client = () => millrace().library();

  /** An adopted topic with this many records in each partition, and a group that may replace it. */
  async function setUp(partitions: number, records: number) {
    const [topic, group] = [uniqueName('adopted'), uniqueName('replaced')];
    await services().createTopicsOf(partitions, [topic]);
    await millrace().must('PUT', `/v1/topics/${topic}?adopt=true`, { json: {} });
    const add = (count: number, partition = 0) =>
      produce(
        brokers(),
        topic,
        Array.from({ length: count }, () => ({ partition, value: '{}' })),
      );
    for (let partition = 0; partition < partitions; partition += 1)
      if (records > 0) await add(records, partition);
    const join = (...offsets: number[]) =>
      stuckConsumer(foreignKafka(brokers()), group, topic, offsets);
    const commits = async () => {
      const [found] = await services().withAdmin((admin) =>
        admin.fetchOffsets({ groupId: group, topics: [topic] }),
      );
      return found!.partitions
        .toSorted((a, b) => a.partition - b.partition)
        .map(({ offset }) => Number(offset));
    };
    return { topic, group, add, join, commits };
  }

  const untilReason = (id: string, reason: string | null) =>
    eventually(
      () => client().subscriptions.get(id),
      (queue) => queue.reason === reason,
    );

  it("starts a queue or a stream at a group's offsets, and decides for each partition", async () => {
    const { topic, group, join } = await setUp(2, 5);
    const create = (kind: string, start: object, more = {}) =>
      millrace().call('POST', '/v1/subscriptions', { json: { topic, kind, start, ...more } });
    expect((await create('queue', { group })).body).toMatchObject({
      status: 400,
      detail: expect.stringContaining('has committed nothing'),
    });
    await (await join(3)).disconnect();

    const offsets = { 0: 3, 1: 0 };
    const { body: queue } = await create('queue', { group });
    expect(queue).toMatchObject({ status: 'active', start: { offsets }, startOffsets: offsets });
    // A definition can be sent again as it was written, or as it is shown.
    const path = `/v1/subscriptions/${(queue as { id: string }).id}`;
    for (const start of [{ group }, { offsets }])
      expect((await millrace().call('PATCH', path, { json: { start } })).status).toBe(200);
    expect((await create('stream', { group, otherwise: 'latest' })).body).toMatchObject({
      startOffsets: { 0: 3, 1: 5 },
    });
    const own = `${millrace().installation.kafka.prefix}queues.delivery`;
    expect((await create('queue', { group }, { tenant: 'acme' })).status).toBe(400);
    expect((await create('queue', { group: own, otherwise: 'latest' })).status).toBe(400);
    // A group that Millrace may not see must not pass for one without commits.
    const hidden = await create('queue', { group: uniqueName('hidden'), otherwise: 'latest' });
    expect(hidden.body).toMatchObject(
      hasAcls
        ? { code: 'LOG.GROUP_FORBIDDEN', detail: expect.stringContaining('Describe on the group') }
        : { startOffsets: { 0: 5, 1: 5 } },
    );
  });

  it('waits for the group, stops when that returns, and hands the topic back', async () => {
    const { topic, group, add, join, commits } = await setUp(1, 4);
    const member = await join(1);
    const id = await millrace().createQueue(topic, {
      queue: { replacesGroup: group, retry: { backoffSeconds: [3_600] } },
    });
    const ran: number[] = [];
    const worker = client().work(
      id,
      ({ offset }) => {
        ran.push(offset);
        if (offset === 6 || (offset === 5 && !ran.includes(9)))
          throw new RejectMessage('It is bad.');
        if (offset === 7 || offset === 5) throw new Error('It must wait.');
      },
      { onError() {} },
    );
    const untilRan = (...offsets: number[]) =>
      eventually(
        () => ran.join(),
        (all) => all === offsets.join(),
      );
    try {
      expect(await untilReason(id, 'cut-over')).toMatchObject({ health: { reason: 'cut-over' } });
      for (const verb of ['resume', 'pause', 'hand-back'])
        expect(await millrace().call('POST', `/v1/subscriptions/${id}/${verb}`)).toMatchObject({
          body: { code: 'SUBSCRIPTIONS.CUT_OVER_CONFLICT' },
        });
      await member.commitOffsets([{ topic, partition: 0, offset: '2' }]);
      await member.disconnect();
      await untilRan(2, 3);

      // A member that is back for a moment, behind the queue, makes it repeat nothing.
      const stray = await join(3);
      expect((await untilReason(id, 'group-returned')).health.state).toBe('stalled');
      await add(6);
      await stray.disconnect();
      await untilRan(2, 3, 4, 5, 6, 7, 8, 9);

      // A retried dead letter may be of any age, so the group does not go back to it.
      const { data: dead } = await eventually(
        () => client().request('GET', '/v1/subscriptions/{id}/dead-letters', { params: { id } }),
        ({ data }) => data.length === 2,
      );
      const ids = dead.filter(({ offset }) => offset === 5).map((letter) => letter.id);
      await client().subscriptions.retry(id, { state: 'dead', ids });
      await untilRan(2, 3, 4, 5, 6, 7, 8, 9, 5);

      expect(await client().subscriptions.handBack(id)).toMatchObject({
        offsets: { 0: 7 },
        repeats: 2,
        running: 0,
        dead: 1,
        deadLetters: [{ offset: 6, error: { message: 'It is bad.' } }],
      });
      expect(await commits()).toEqual([7]);
      expect(
        await client().request('GET', '/v1/queues/{id}/peek', { params: { id } }),
      ).toMatchObject({
        warning: expect.stringContaining('handed back'),
      });

      // The next cut-over takes the offsets anew.
      await add(2);
      const former = await join(11);
      await untilReason(id, 'cut-over');
      await former.disconnect();
      await untilRan(2, 3, 4, 5, 6, 7, 8, 9, 5, 11);

      // So does a resume, after the group has worked during an ordinary pause.
      await client().subscriptions.pause(id);
      await add(3);
      await (await join(14)).disconnect();
      await client().subscriptions.resume(id);
      await untilRan(2, 3, 4, 5, 6, 7, 8, 9, 5, 11, 14);
    } finally {
      await Promise.all([worker.close(), member.disconnect()]);
    }
  });

  it('rolls a Nest service over and back under load, and loses or reorders nothing', async () => {
    const { topic, group, commits } = await setUp(3, 0);
    const requests = uniqueName('requests');
    await services().createTopics(requests, `${requests}.reply`);
    const handled: {
      by: string;
      isJob: boolean;
      partition: number;
      offset: number;
      line: string;
    }[] = [];

    function start(by: `${'old' | 'new'} ${string}`) {
      @Controller()
      class Payments {
        @EventPattern<string>(topic)
        async pay(@Ctx() context: KafkaContext): Promise<void> {
          const { key, offset } = context.getMessage();
          const partition = context.getPartition();
          // Uneven times let later records overtake, unless something keeps their order.
          await sleep(Number(offset) % 3 === 0 ? 4 : 0);
          const isJob = context instanceof MillraceContext;
          handled.push({
            by,
            isJob,
            partition,
            offset: Number(offset),
            line: `${partition} ${key}`,
          });
        }

        @MessagePattern(requests)
        name(): string {
          return by;
        }
      }
      const options = { ...services().optionsOf(group), subscribe: { fromBeginning: true } };
      return services().start(
        { controllers: [Payments] },
        by.startsWith('old')
          ? { transport: Transport.KAFKA, options }
          : {
              strategy: new MillraceServer(options, {
                ...millrace().connection(),
                concurrency: 8,
                startCheckSeconds: 600,
              }),
            },
      );
    }
    /** A new instance also reads partitions that an old leader gives it. `new` means only its jobs. */
    const of = (by: 'old' | 'new', from = 0) =>
      handled.slice(from).filter((one) => (by === 'new' ? one.isJob : one.by.startsWith(by)));
    const untilEachPartitionMoves = (from = handled.length) =>
      eventually(
        () => new Set(handled.slice(from).map(({ partition }) => partition)).size,
        (count) => count === 3,
        120,
      );
    const untilBusy = (by: 'old' | 'new', from = handled.length) =>
      eventually(
        () => of(by, from).length,
        (count) => count >= 50,
        120,
      );
    const nameOf = ({ partition, offset }: (typeof handled)[number]) => `${partition}/${offset}`;

    const kafka = await services().plainClient(requests);
    const stopSending = new AbortController();
    let sent = 0;
    const sending = (async () => {
      for (; !stopSending.signal.aborted; sent += 1) {
        const key = sent % 4 === 0 ? null : `key ${sent % 7}`;
        await lastValueFrom(kafka.emit(topic, { key, value: { sent } }));
        await sleep(10);
      }
    })();
    /** The new version goes on exactly at the commits with which the old one has left. */
    async function expectExactCutOver(leave: () => Promise<void>): Promise<void> {
      const from = handled.length;
      await leave();
      const left = await commits();
      await untilBusy('new', from);
      const ofNew = of('new', from);
      const ofNewInstances = handled.slice(from).filter(({ by }) => by.startsWith('new'));
      expect(new Set(ofNewInstances.map(nameOf)).size).toBe(ofNewInstances.length);
      expect(ofNew.filter(({ partition, offset }) => offset < left[partition]!)).toEqual([]);
    }

    try {
      const [oldA, oldB] = await Promise.all([start('old a'), start('old b')]);
      await untilBusy('old');
      const newA = await start('new a');
      await oldA.close();
      const newB = await start('new b');
      // The leader is old, and divides the topic among all members.
      await untilEachPartitionMoves();
      const id = `${group}.${topic}`;
      expect(await client().subscriptions.get(id)).toMatchObject({ reason: 'cut-over' });
      expect(of('new')).toEqual([]);
      await expectExactCutOver(() => oldB.close());
      expect(await lastValueFrom(kafka.send(requests, {}))).toMatch(/^new/);

      // The group has members, because of `@MessagePattern`.
      const { repeats, running } = await client().subscriptions.handBack(id);
      expect(running).toBe(0);
      const [handedAt, ofQueue] = [handled.length, new Set(of('new').map(nameOf))];
      const oldC = await start('old c');
      // The leader is new, and does not subscribe to the topic.
      await untilEachPartitionMoves();
      await Promise.all([newA.close(), newB.close()]);
      await untilBusy('old');
      await untilReason(id, 'cut-over');
      await start('new c');
      expect(of('new', handedAt)).toEqual([]);
      await expectExactCutOver(() => oldC.close());
      const again = new Set(
        handled
          .slice(handedAt)
          .map(nameOf)
          .filter((one) => ofQueue.has(one)),
      );
      expect(again.size).toBeLessThanOrEqual(repeats);
    } finally {
      stopSending.abort();
      await sending;
    }

    await eventually(
      () => new Set(handled.map(nameOf)).size,
      (count) => count === sent,
    );
    const lines = new Map<string, Set<number>>();
    for (const { line, offset } of handled)
      lines.set(line, (lines.get(line) ?? new Set()).add(offset));
    for (const offsets of lines.values())
      expect([...offsets]).toEqual([...offsets].sort((a, b) => a - b));
  }, 400_000);
});
