import { jest } from '@jest/globals';

import { Reconciliation } from '#kafka/transport/state/reconciliation.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { FailoverWatch } from '#lib/database/failover/failover-watch.js';
import { withSession } from '#lib/database/session.js';
import { moduleNames } from '#model/module-names.js';
import { BatchJob } from '../../support/batch-job.js';
import { eventually } from '../../support/eventually.js';
import { ModuleApp, startModules, testBed } from '../../support/module-app.js';
import { untilPasses } from '../../support/until-passes.js';

/** test/crash/failover.test.ts has a real replica. These tests choose the lost rows by hand. */
describe('the modules after a failover', () => {
  let millrace: ModuleApp;
  let watch: FailoverWatch;
  const query = <Row>(sql: string) =>
    withSession(millrace.bed.database.url, (session) => session.query<Row[]>(sql));
  const untilCompared = (module: string) => eventually(() => watch.isCompared(module), Boolean);

  beforeAll(async () => {
    const bed = await testBed();
    millrace = new ModuleApp(await startModules(bed, moduleNames), bed);
    watch = millrace.app.get(FailoverWatch);
  });
  afterAll(async () => {
    await millrace.stop();
    await millrace.bed.database.drop();
  });
  afterEach(() => jest.restoreAllMocks());

  /** Changes the rows of one module, as if it had a database of its own that was promoted. */
  async function failOver(module: string, loss = ''): Promise<void> {
    await untilCompared(module);
    const { epoch } = watch.heartbeats.get(module)!;
    await query(`SET search_path = ${module}; ${loss}; UPDATE heartbeat SET timeline = 'former'`);
    watch.noteWrite();
    await eventually(
      () => watch.heartbeats.get(module)!.epoch,
      (present) => present > epoch,
    );
  }

  it('have no periodic task that causes a heartbeat at rest', async () => {
    await millrace.client.createQueue(await millrace.client.createTopic());
    const writes = jest.spyOn(watch, 'noteWrite');
    // The start and the creations write for a while.
    await untilPasses(async () => {
      const writers: string[] = [];
      for (const [task, { name }] of millrace.app.get(TaskRunner)['tasks']) {
        writes.mockClear();
        await task.run();
        if (writes.mock.calls.length > 0) writers.push(name);
      }
      expect(writers).toEqual([]);
    });
  });

  it('refuse a change of a definition until it is compared with Kafka, each module for itself', async () => {
    const { client } = millrace;
    const reconciliation = millrace.app.get(Reconciliation);
    const compare = reconciliation.compareAfterRestart.bind(reconciliation);
    await untilCompared('catalog');
    const fault = jest
      .spyOn(reconciliation, 'compareAfterRestart')
      .mockImplementation((module) =>
        module === 'catalog' ? Promise.reject(new Error('It fails.')) : compare(module),
      );
    await failOver('catalog');
    await failOver('access');
    await untilPasses(() => client.createKey({ scopes: ['read'] }));
    await expect(client.createTopic()).rejects.toThrow(/503 .*DATABASE.UNAVAILABLE/);
    fault.mockRestore();
    await untilPasses(() => client.createTopic());
  });

  it('take no restart of Postgres for a failover because Kafka has missed a deletion', async () => {
    const { client } = millrace;
    const key = await client.createKey({ id: 'only-in-kafka', scopes: ['manage'] });
    await untilCompared('access');
    const { epoch } = watch.heartbeats.get('access')!;
    await query(
      `DELETE FROM access.keys WHERE id = 'only-in-kafka'; UPDATE access.heartbeat SET compared_on = 'former'`,
    );
    watch.noteWrite();
    await eventually(
      () => client.as(key).call('GET', '/v1/topics'),
      ({ status }) => status === 401,
    );
    expect(watch.heartbeats.get('access')!.epoch).toBe(epoch);
  });

  it('handle a domain event again whose effect was lost', async () => {
    const { client } = millrace;
    const id = await client.createStream(await client.createTopic());
    const { uid } = await client.must<{ uid: string }>('GET', `/v1/subscriptions/${id}`);
    await client.must('DELETE', `/v1/subscriptions/${id}`);
    const isForgotten = async () =>
      (await query(`SELECT FROM streams.deleted_subscriptions WHERE uid = '${uid}'`)).length === 1;
    await eventually(isForgotten, Boolean);
    await failOver('streams', 'DELETE FROM inbox; DELETE FROM deleted_subscriptions');
    await untilPasses(async () => expect(await isForgotten()).toBe(true));
  });

  it('let a subscription store rows again whose deletion only its owner has lost', async () => {
    const { client } = millrace;
    const topic = await client.createTopic({ partitions: 1 });
    const id = await client.createQueue(topic, { start: 'earliest' });
    await query(
      `CREATE TABLE public.replica AS SELECT * FROM subscriptions.subscriptions WHERE id = '${id}'`,
    );
    await client.must('DELETE', `/v1/subscriptions/${id}`);
    const marks = () =>
      query(`SELECT FROM queues.deleted_subscriptions JOIN public.replica USING (uid)`);
    await eventually(marks, ({ length }) => length === 1);
    await failOver('subscriptions', 'INSERT INTO subscriptions TABLE public.replica');
    await eventually(marks, ({ length }) => length === 0);
    await untilPasses(() => client.must('POST', `/v1/subscriptions/${id}/resume`));
    await client.publish(topic, {});
    const { messages } = await client.must<{ messages: { receipt: string }[] }>(
      'POST',
      `/v1/queues/${id}/receive`,
      { json: { waitSeconds: 20 } },
    );
    await client.must('POST', `/v1/queues/${id}/reject`, {
      json: { receipts: [messages[0]!.receipt] },
    });
    expect(await client.must('GET', `/v1/subscriptions/${id}/dead-letters`)).toMatchObject({
      data: [{ offset: 0 }],
    });
  });

  it('refuse the cursor of a lost lease, also if a seek follows', async () => {
    const { client } = millrace;
    const topic = await client.createTopic({ partitions: 1 });
    const id = await client.createStream(topic);
    await client.publish(topic, {});
    const { cursor } = await client.must<{ cursor: string }>(
      'GET',
      `/v1/streams/${id}/events?waitSeconds=20`,
    );
    await eventually(
      () => query('SELECT FROM streams.readers'),
      ({ length }) => length === 0,
    );
    await failOver('streams', 'DELETE FROM groups; DELETE FROM leases');
    await client.must('POST', `/v1/subscriptions/${id}/seek`, { json: { to: 'earliest' } });
    expect(
      (await client.call('POST', `/v1/streams/${id}/commit`, { json: { cursor } })).status,
    ).toBe(409);
  });

  it("free a batch job's slice without counting an attempt, and refuse its former lease", async () => {
    const { client } = millrace;
    const topic = await client.createTopic({ partitions: 1 });
    await client.publish(topic, {});
    const job = await BatchJob.create(client, { topic, maxAttempts: 1, leaseSeconds: 3_600 });
    const former = await job.claim();
    await failOver('batches');
    const next = await job.claim();
    await expect(job.post('complete', { lease: former.lease })).rejects.toThrow('409');
    await job.post('complete', { lease: next.lease });
    expect(await job.get()).toMatchObject({ status: 'done' });
  });

  it('end the unused portal links, because a used one may have come back', async () => {
    const { client } = millrace;
    await client.must('PUT', '/v1/tenants/acme', { json: {} });
    await client.must('POST', '/v1/tenants/acme/portal-links', { json: {} });
    await failOver('access');
    expect(await query('SELECT FROM access.portal_links')).toEqual([]);
  });
});
