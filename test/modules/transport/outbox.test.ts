import { jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { LogUnavailable } from '#kafka/client/log.errors.js';
import { OutboxProducer } from '#kafka/transport/outbox/outbox-producer.js';
import type { OutgoingMessage } from '#kafka/transport/outbox/outgoing-messages.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { TransportCore } from '#kafka/transport/transport-core.js';
import { TransportUnavailable } from '#kafka/transport/transport.errors.js';
import { eventually } from '../../support/eventually.js';
import { freshDatabase, type TestDatabase } from '../../support/fresh-database.js';
import { PlainKafka } from './support/plain-kafka.js';
import { ToyApp } from './support/toy-app.js';
import { alpha, beta, widgetMade, widgets } from './support/toy-contracts.js';

describe('the outbox', () => {
  let database: TestDatabase;
  let prefix: string;
  let toy: ToyApp;
  let plain: PlainKafka;

  beforeEach(async () => {
    database = await freshDatabase();
    prefix = `${database.name}.`;
    toy = await ToyApp.start({ databaseUrl: database.url, prefix });
    plain = await new PlainKafka().connect();
  });

  afterEach(async () => {
    jest.restoreAllMocks();
    await plain.close();
    await toy.stop();
    await database.drop();
  });

  const topicOf = (contract: typeof widgetMade): string => prefix + contract.name;
  const waiting = async (): Promise<number> => {
    const rows = await toy.dataSource(alpha).query<unknown[]>(`SELECT 1 FROM outbox`);
    return rows.length;
  };
  const isEmpty = (count: number): boolean => count === 0;

  /** Ends the session of alpha's relay while it waits for Kafka. For Postgres, this is a crash. */
  const killRelaySession = async (): Promise<void> => {
    const killed = await toy.dataSource(beta).query<unknown[]>(
      `SELECT pg_terminate_backend(pid) FROM pg_stat_activity
       WHERE datname = current_database() AND application_name = 'millrace-alpha/6'
         AND state = 'idle in transaction'`,
    );
    expect(killed).toHaveLength(1);
  };

  it('has sent its messages to Kafka when the unit of work resolves', async () => {
    for (let count = 1; count <= 20; count += 1) {
      await toy.unitOfWork(alpha).run(async (tx) => tx.publishEvent(widgetMade, 'k', { id: 'x' }));
      expect(await plain.count(topicOf(widgetMade))).toBe(count);
    }
  });

  it('sends while other topics are still being created, as after a first start', async () => {
    const { topics, log } = toy.app.get(TransportCore, { strict: false });
    const [asked, slowDisk] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const [slow, create] = [`${prefix}slow`, log.admin.createTopic.bind(log.admin)];
    jest.spyOn(log.admin, 'createTopic').mockImplementation(async (topic) => {
      if (topic.name !== slow) return create(topic);
      asked.resolve();
      return slowDisk.promise.then(() => create(topic));
    });
    const creating = topics.ensure(new Map([[slow, 'events']]));
    await asked.promise;
    topics.forget([topicOf(widgetMade)]);
    await toy.unitOfWork(alpha).run(async (tx) => tx.publishEvent(widgetMade, 'k', { id: 'x' }));
    const count = await plain.count(topicOf(widgetMade));
    slowDisk.resolve();
    await creating;
    expect(count).toBe(1);
  });

  it('has sent the messages of others when a unit of work without any resolves', async () => {
    const sent: string[] = [];
    let release = (): void => undefined;
    const held = new Promise<void>((resolve) => void (release = resolve));
    const { send } = OutboxProducer.prototype;
    jest.spyOn(OutboxProducer.prototype, 'send').mockImplementation(async function (
      this: OutboxProducer,
      ...messages
    ) {
      await held;
      return send.apply(this, messages);
    });
    const publish = (tx: UnitOfWorkTransaction) => tx.publishEvent(widgetMade, 'k', { id: 'x' });
    await toy.unitOfWork(alpha).runWithoutWaiting(async (tx) => publish(tx));
    const without = toy.unitOfWork(alpha).run(async () => undefined);
    void without.then(() => sent.push('without messages'));
    // Long enough for the transaction of `without`, which takes the same way.
    for (let count = 0; count < 20; count += 1) expect(await waiting()).toBe(1);
    expect(sent).toEqual([]);
    release();
    await without;
    expect(await plain.count(topicOf(widgetMade))).toBe(1);
  });

  it('contains nothing of a failed unit of work', async () => {
    const failing = toy.unitOfWork(alpha).run(async (tx) => {
      tx.publishEvent(widgetMade, 'k', { id: 'x' });
      throw new Error('changed my mind');
    });
    await expect(failing).rejects.toThrow('changed my mind');
    expect(await waiting()).toBe(0);
  });

  it('rejects invalid and too large messages, and rolls their unit of work back', async () => {
    const { manager } = toy.dataSource(alpha);
    const publish = (payload: unknown) =>
      toy.unitOfWork(alpha).run(async (tx) => {
        await tx.manager.query(`INSERT INTO effects (what) VALUES ('written')`);
        tx.publishEvent(widgetMade, 'k', payload as { id: string });
      });
    await expect(publish({})).rejects.toMatchObject({ code: 'TRANSPORT.CONTRACT_VIOLATED' });
    await expect(publish({ id: 'x'.repeat(1_000_000) })).rejects.toMatchObject({
      code: 'TRANSPORT.RECORD_TOO_LARGE',
    });
    expect(await manager.query(`SELECT 1 FROM effects`)).toEqual([]);
  });

  it('keeps its messages while Kafka rejects them, and the unit of work resolves after a while', async () => {
    const send = jest
      .spyOn(OutboxProducer.prototype, 'send')
      .mockRejectedValue(new Error('Kafka is away'));
    const started = performance.now();
    await toy.unitOfWork(alpha).run(async (tx) => tx.publishEvent(widgetMade, 'k', { id: 'x' }));
    expect(performance.now() - started).toBeGreaterThan(1_900);
    const stuck = await eventually(
      () => toy.health.readiness(),
      ({ ready }) => !ready,
    );
    expect(stuck.checks).toContainEqual(
      expect.objectContaining({ name: 'transport.alpha', ok: false }),
    );
    expect(await waiting()).toBe(1);
    send.mockRestore();
    await eventually(waiting, isEmpty);
    expect(await plain.count(topicOf(widgetMade))).toBe(1);
  });

  it('repeats messages if a relay died before deleting them, and handlers get them once', async () => {
    const handled: string[] = [];
    toy.script.onMade = async ({ id }) => void handled.push(id);
    const real = OutboxProducer.prototype.send;
    jest.spyOn(OutboxProducer.prototype, 'send').mockImplementationOnce(async function (
      this: OutboxProducer,
      messages,
    ) {
      await real.call(this, messages);
      await killRelaySession();
    });
    await toy.unitOfWork(alpha).run(async (tx) => tx.publishEvent(widgetMade, 'k', { id: 'a' }));
    await eventually(waiting, isEmpty);
    await toy.unitOfWork(alpha).run(async (tx) => tx.publishEvent(widgetMade, 'k', { id: 'b' }));
    await eventually(
      () => handled,
      (seen) => seen.includes('b'),
    );
    expect(handled).toEqual(['a', 'b']);
    expect(await plain.count(topicOf(widgetMade))).toBe(3);
  });

  it('loses nothing when its relay dies before sending', async () => {
    jest.spyOn(OutboxProducer.prototype, 'send').mockImplementationOnce(async () => {
      await killRelaySession();
      throw new Error('died');
    });
    await toy.unitOfWork(alpha).run(async (tx) => tx.publishEvent(widgetMade, 'k', { id: 'a' }));
    await eventually(waiting, isEmpty);
    expect(await plain.count(topicOf(widgetMade))).toBe(1);
  });

  it('handles events once and in order if Kafka stores a failed send after later ones', async () => {
    const handled: string[] = [];
    toy.script.onMade = async ({ id }) => void handled.push(id);
    let late: readonly OutgoingMessage[] = [];
    jest.spyOn(OutboxProducer.prototype, 'send').mockImplementationOnce(async (messages) => {
      late = messages;
      throw new TransportUnavailable('Kafka did not acknowledge.');
    });
    const publish = async (id: string) => {
      await toy.unitOfWork(alpha).run(async (tx) => tx.publishEvent(widgetMade, 'k', { id }));
      await eventually(waiting, isEmpty);
    };
    await publish('a');
    await publish('b');
    expect(late).toHaveLength(1);
    await plain.send(topicOf(widgetMade), ...late);
    await publish('c');
    await eventually(
      () => handled,
      (seen) => seen.includes('c'),
    );
    expect(handled).toEqual(['a', 'b', 'c']);
  });

  it('repeats a send without a warning while a topic has no leader yet', async () => {
    const warn = jest.spyOn(Logger.prototype, 'warn');
    // A machine that stands still must not use up the time for quiet repeats.
    const now = jest.spyOn(performance, 'now').mockReturnValue(performance.now());
    const send = jest.spyOn(OutboxProducer.prototype, 'send');
    send.mockRejectedValueOnce(new LogUnavailable('No leader yet.'));
    await toy.unitOfWork(alpha).run(async (tx) => tx.publishEvent(widgetMade, 'k', { id: 'x' }));
    await eventually(waiting, isEmpty);
    now.mockRestore();
    expect(send.mock.calls.length).toBeGreaterThan(1);
    expect(warn).not.toHaveBeenCalledWith(expect.stringContaining('No leader yet.'));
  });

  it('sends the changes of one entity in the order of their versions', async () => {
    const { manager } = toy.dataSource(alpha);
    await manager.query(`INSERT INTO widgets VALUES ('w', 0, '{}')`);
    const change = () =>
      toy.unitOfWork(alpha).run(async (tx) => {
        const [[row]] = await tx.manager.query<[{ version: number }[], number]>(
          `UPDATE widgets SET version = version + 1 WHERE uid = 'w' RETURNING version`,
        );
        const { version } = row!;
        tx.publishState(widgets, 'w', version, { name: 'w', size: version });
      });
    await Promise.all(Array.from({ length: 40 }, change));
    const topic = `${prefix}state.${widgets.name}`;
    await eventually(waiting, isEmpty);
    const records = await plain.read(topic, 40);
    const versions = records.map(({ headers }) => Number(headers['millrace-version']));
    expect(versions).toEqual(Array.from({ length: 40 }, (_, index) => index + 1));
  });

  it('does not skip a message that commits after a younger one was sent', async () => {
    const unitOfWork = toy.unitOfWork(alpha);
    const runner = toy.dataSource(alpha).createQueryRunner();
    await runner.startTransaction();
    await runner.query(
      `INSERT INTO outbox (topic, key, value, headers) VALUES ($1, 'slow', '{"id":"slow"}', '{}')`,
      [topicOf(widgetMade)],
    );
    await unitOfWork.run(async (tx) => tx.publishEvent(widgetMade, 'fast', { id: 'fast' }));
    expect(await plain.count(topicOf(widgetMade))).toBe(1);
    await runner.commitTransaction();
    await runner.release();
    await eventually(waiting, isEmpty);
    expect(await plain.count(topicOf(widgetMade))).toBe(2);
  });

  it('is sent once even if two processes of the module relay it', async () => {
    const other = await ToyApp.start({ databaseUrl: database.url, prefix, modules: [alpha] });
    const works = [toy, other].flatMap((process) =>
      Array.from({ length: 50 }, (_, index) =>
        process
          .unitOfWork(alpha)
          .run(async (tx) => tx.publishEvent(widgetMade, `k${index}`, { id: 'x' })),
      ),
    );
    await Promise.all(works);
    await eventually(waiting, isEmpty);
    expect(await plain.count(topicOf(widgetMade))).toBe(100);
    await other.stop();
  });

  it('is flushed when the process stops', async () => {
    const transaction = toy.unitOfWork(alpha).runWithoutWaiting(async (tx) => {
      for (let index = 0; index < 500; index += 1) tx.publishEvent(widgetMade, 'k', { id: 'x' });
    });
    await transaction;
    await toy.stop();
    expect(await plain.count(topicOf(widgetMade))).toBe(500);
  });

  it('continues by itself after Postgres has ended every session', async () => {
    const handled: string[] = [];
    toy.script.onMade = async ({ id }) => void handled.push(id);
    await toy.dataSource(alpha).query(
      `SELECT pg_terminate_backend(pid) FROM pg_stat_activity
       WHERE datname = current_database() AND pid <> pg_backend_pid()`,
    );
    const publish = () =>
      toy.unitOfWork(alpha).run(async (tx) => tx.publishEvent(widgetMade, 'k', { id: 'a' }));
    await eventually(
      () =>
        publish().then(
          () => true,
          () => false,
        ),
      Boolean,
    );
    const seen = await eventually(
      () => handled,
      (ids) => ids.length > 0,
    );
    expect(seen).toContain('a');
  });
});
