import { Client } from 'pg';

import { revokeKey } from '#kafka/contracts/access.contracts.js';
import type { AuditEntry } from '#kafka/contracts/audit.contracts.js';
import { uniqueName, type MillraceClient } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { ForeignProgram } from '../../support/foreign-program.js';
import { untilPasses } from '../../support/until-passes.js';

/** What each module records in the audit log. */
export function describeAuditLog(millrace: () => MillraceClient): void {
  /** A client with a new key, and a function that waits for so many entries about its actions. */
  async function actor(scope: 'admin' | 'browse' | 'operate' = 'admin') {
    const keyId = uniqueName('key');
    const key = await millrace().createKey({ id: keyId, scopes: [scope] });
    const path = `/v1/activity/audit?keyId=${keyId}`;
    const read = async () => (await millrace().must<{ data: AuditEntry[] }>('GET', path)).data;
    const entries = async (count: number) =>
      (await eventually(read, ({ length }) => length >= count)).toReversed();
    return { key, client: millrace().as(key), entries };
  }
  const actionsOf = (entries: readonly AuditEntry[]) => entries.map(({ action }) => action);

  describe('the audit log', () => {
    it("records a webhook's life, without its secrets, dry runs and repeats", async () => {
      const { client, entries } = await actor();
      const topic = await millrace().createTopic({ partitions: 1 });
      const webhook = { url: 'http://127.0.0.1:9/?token=hush', retry: { maxAttempts: 1 } };
      const id = await client.createWebhook(topic, webhook, { tenant: 'acme' });
      const path = `/v1/subscriptions/${id}`;
      await client.must('GET', `${path}/secret`);
      await client.must('POST', `${path}/secret/rotate`);
      const json = { webhook: { headers: { 'x-token': 'hush' } } };
      await client.must('PATCH', `${path}?dryRun=true`, { json });
      for (const _ of [1, 2]) await client.must('PATCH', path, { json });
      await millrace().must('POST', `/v1/topics/${topic}/events?tenant=acme`, { json: {} });
      const { data } = await eventually(
        () => client.must<{ data: { id: string }[] }>('GET', `${path}/dead-letters`),
        (page) => page.data.length > 0,
      );
      for (const _ of [1, 2]) await client.call('DELETE', `${path}/dead-letters/${data[0]!.id}`);
      for (const verb of ['pause', 'pause', 'resume']) await client.must('POST', `${path}/${verb}`);
      await client.must('DELETE', path);

      const found = await entries(8);
      expect(actionsOf(found)).toEqual([
        'subscription.created',
        'secret.read',
        'secret.rotated',
        'subscription.changed',
        'dead-letter.deleted',
        'subscription.paused',
        'subscription.resumed',
        'subscription.deleted',
      ]);
      expect(found[3]).toMatchObject({
        subject: { type: 'subscription', id, topic, tenant: 'acme' },
        details: { fields: ['webhook'], settings: ['webhook.headers'] },
      });
      expect(JSON.stringify(found)).not.toMatch(/hush|whsec_|mr_/);
    });

    it('records a seek of every kind once, and a purge', async () => {
      const { client, entries } = await actor();
      const topic = await millrace().createTopic({ partitions: 1 });
      const ids = await Promise.all([
        millrace().createQueue(topic),
        millrace().createStream(topic),
        millrace().createWebhook(topic, { url: 'http://127.0.0.1:9/' }),
      ]);
      for (const id of ids) {
        const seek = (json: object) =>
          client.must<{ confirmation: string }>('POST', `/v1/subscriptions/${id}/seek`, { json });
        const { confirmation } = await untilPasses(() => seek({ to: 'latest', dryRun: true }));
        for (const _ of [1, 2]) await seek({ confirmation });
      }
      await client.must('POST', `/v1/queues/${ids[0]}/purge`);
      expect((await entries(4)).map(({ action, subject }) => [action, subject.id])).toEqual([
        ...ids.map((id) => ['subscription.sought', id]),
        ['subscription.purged', ids[0]],
      ]);
    });

    it('records who sends events again, but no dry run and no repeated confirmation', async () => {
      const { client, entries } = await actor();
      const topic = await millrace().createTopic({ partitions: 1 });
      const id = await millrace().createQueue(topic);
      await millrace().publish(topic, { n: 1 });
      const post = (verb: string, json: object) =>
        client.must<{ id: string; confirmation: string }>(
          'POST',
          `/v1/subscriptions/${id}/${verb}`,
          { json },
        );
      const { confirmation } = await post('retry', { state: 'dead', dryRun: true });
      for (const _ of [1, 2]) await post('retry', { confirmation });
      await post('retry', { state: 'dead' });
      await post('retry', { state: 'retrying' });
      const resend = await post('resend', { events: [{ partition: 0, offset: 0 }] });
      const found = await entries(4);
      expect(actionsOf(found)).toEqual(
        ['redriven', 'redriven', 'retried', 'resent'].map((verb) => `subscription.${verb}`),
      );
      expect(found[3]).toMatchObject({ subject: { id }, details: { operationId: resend.id } });
    });

    it('records topics, schemas, jobs and keys, also over Kafka', async () => {
      const { key, client, entries } = await actor();
      const topic = await client.createTopic({ partitions: 1 });
      const path = `/v1/topics/${topic}`;
      for (const _ of [1, 2]) await client.must('PUT', path, { json: { maxEventBytes: 5_000 } });
      for (const _ of [1, 2])
        await client.must('PUT', `${path}/schemas/order`, { json: { schema: { type: 'object' } } });
      await client.publish(topic, { n: 1 });
      const id = uniqueName('made');
      await client.must('POST', '/v1/batch-jobs', { json: { id, topic } });
      for (const _ of [1, 2]) await client.must('POST', `/v1/batch-jobs/${id}/cancel`);
      await client.must('DELETE', `/v1/batch-jobs/${id}`);
      await client.must('DELETE', `${path}?data=delete`);
      await client.createKey({ id, scopes: ['read'] });
      const program = await ForeignProgram.start(millrace().installation);
      await program.command(revokeKey, { id }, key).finally(() => program.stop());

      expect((await entries(9)).map(({ action, details }) => [action, details])).toEqual([
        ['topic.created', {}],
        ['topic.changed', { fields: expect.arrayContaining(['maxEventBytes']) as string[] }],
        ['schema.changed', { eventType: 'order', version: 1 }],
        ['job.created', { isExport: false }],
        ['job.cancelled', {}],
        ['job.deleted', {}],
        ['topic.deleted', { dataDeleted: true }],
        ['key.created', { scopes: ['read'] }],
        ['key.revoked', {}],
      ]);
    });

    it('counts the requests that read payloads, and no others', async () => {
      const { client, entries } = await actor('browse');
      const topic = await millrace().createTopic({ partitions: 1 });
      await client.must('GET', '/v1/subscriptions');
      await client.must('GET', `/v1/topics/${topic.replace('t', '%74')}/events?key=hush`);
      expect(await entries(1)).toMatchObject([
        { action: 'payloads.read', details: { count: 1, resources: [`topics/${topic}`] } },
      ]);
    });

    it('records who has cancelled a waiting scheduled event with the scope operate', async () => {
      const { client, entries } = await actor('operate');
      const topic = await millrace().createTopic({ partitions: 1 });
      await millrace().library().schedule(topic, { id: 'reminder' }, { delaySeconds: 600 });
      await client.must('DELETE', `/v1/topics/${topic}/scheduled-events/reminder`);
      expect(actionsOf(await entries(1))).toEqual(['scheduled-event.deleted']);
    });

    it('reveals no secret whose reading it cannot record', async () => {
      const topic = await millrace().createTopic({ partitions: 1 });
      const id = await millrace().createWebhook(topic, { url: 'http://127.0.0.1:9/' });
      const connectionString = millrace().installation.databaseUrlOf('subscriptions');
      const database = new Client({ connectionString });
      await database.connect();
      await database.query(
        `ALTER TABLE subscriptions.outbox ADD CONSTRAINT unrecordable
         CHECK (value NOT LIKE '%secret.read%') NOT VALID`,
      );
      const { status, body } = await millrace().call('GET', `/v1/subscriptions/${id}/secret`);
      await database.query(`ALTER TABLE subscriptions.outbox DROP CONSTRAINT unrecordable`);
      await database.end();
      expect(status).toBeGreaterThanOrEqual(500);
      expect(JSON.stringify(body)).not.toContain('whsec_');
    });
  });
}
