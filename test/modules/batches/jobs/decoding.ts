import { jest } from '@jest/globals';
import type { Message } from 'kafkajs';
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import { DecodingReports } from '#kits/subscriptions/health/decoding-reports.js';
import { newUid } from '#lib/entities/ids.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { FileStore } from '#modules/batches/persistence/file.store.js';
import type { BatchJob } from '../../../support/batch-job.js';
import { uniqueName } from '../../../support/client.js';
import { eventually } from '../../../support/eventually.js';
import { parquetRowsOf, rowsOf } from '../../../support/file-rows.js';
import { produce } from '../../../support/produce.js';
import { framed, type RegistryStandIn } from '../../../support/registry-stand-in.js';
import type { JobsApp } from './jobs-app.js';

const decimal = { type: 'bytes', logicalType: 'decimal', precision: 30, scale: 2 };
const paymentSchema = {
  type: 'record',
  name: 'Payment',
  fields: [
    { name: 'id', type: 'long' },
    { name: 'amount', type: decimal },
  ],
};
/** The smallest long, then ten bytes of a decimal. */
const PAYMENT = Buffer.from('ffffffffffffffffff01140042ed123b0bd8203a14', 'hex');
const PAYMENT_JSON = '{"id":-9223372036854775808,"amount":12345678901234567890.12}';

const total30 = { data: { exact: { total: 30 } } };
const UNAVAILABLE = 'REGISTRY.UNAVAILABLE';

/** Files, jobs and exports of a topic that decodes. */
export function decodingCases(app: () => JobsApp, registry: () => RegistryStandIn): void {
  describe('a topic that decodes', () => {
    let topic: TopicState;
    const send = (...messages: Message[]) => produce([app().bed.broker], topic.name, messages);
    /** Each order has a schema that Millrace has not cached. */
    const order = (id: string, total = 30) => ({ value: registry().avro().frame({ id, total }) });
    const idsIn = (rows: readonly { data: string | null }[]) =>
      rows.map(({ data }) => (JSON.parse(data!) as { id: string }).id);
    const exportOf = (more: object) =>
      app().createJob({ topic: topic.name, files: { url: 'file:lake' }, ...more });

    async function exportedRows(job: BatchJob) {
      expect(await job.ended()).toMatchObject({ status: 'done', error: null });
      const files = (await job.files()).map(({ url }) => readFile(fileURLToPath(url)));
      return (await Promise.all((await Promise.all(files)).map(parquetRowsOf))).flat();
    }

    beforeEach(async () => {
      topic = await app().createTopic({ decode: 'registry' });
    });
    afterEach(() => {
      registry().resume();
      jest.restoreAllMocks();
    });

    it('is exported with all digits and decoded keys, and counts what stays bytes', async () => {
      const key = registry().avro().frame({ id: 'k', total: 1 });
      const value = framed(registry().avro(paymentSchema).id, PAYMENT);
      const misfit = framed(registry().avro().id, '');
      await send({ key, value }, { key, value: null }, { value: misfit });
      const job = await exportOf({});
      const decodedKey = { key: '{"id":"k","total":1}', key_base64: null };
      expect(await exportedRows(job)).toMatchObject([
        { ...decodedKey, data: PAYMENT_JSON, datacontenttype: 'application/json' },
        { ...decodedKey, data: null, extensions: { millracetombstone: 'true' } },
        {
          data_base64: misfit.toString('base64'),
          extensions: { millracedecodeerror: 'does-not-fit' },
        },
      ]);
      expect(await job.get()).toMatchObject({ undecodable: 1, raw: false });
      const filtered = await exportOf({ filter: total30 });
      expect(await filtered.ended()).toMatchObject({ gaps: { count: 1, offsets: 1 } });
    });

    it('holds an export while the registry is away, but no raw one', async () => {
      const messages = [order('a'), order('b', 1), order('c')];
      await send(...messages);
      registry().stop();
      const job = await exportOf({ filter: total30 });
      await job.until(({ error }) => error?.code === UNAVAILABLE);
      const raw = await exportedRows(await exportOf({ raw: true }));
      expect(raw.map((row) => row.data_base64)).toEqual(
        messages.map(({ value }) => value.toString('base64')),
      );
      expect(await job.files()).toEqual([]);
      // A job keeps the mode of its creation.
      app().apply(topicsState, topic.uid, { ...topic, decode: 'none' });
      registry().resume();
      expect(idsIn(await exportedRows(job))).toEqual(['a', 'c']);
    });

    it("does not hold a tenant's job for the schema of another tenant", async () => {
      const refused = registry().avro().id;
      registry().replies.set(`/schemas/ids/${refused}`, { status: 403 });
      await send(
        { value: framed(refused, 'x'), headers: { ce_tenant: 'other' } },
        { ...order('a'), headers: { ce_tenant: 'acme' } },
      );
      const job = await app().createJob({ topic: topic.name, tenant: 'acme' });
      expect(await job.read((await job.claim()).lease)).toMatchObject({
        events: [{ event: { data: { id: 'a' } } }],
        done: true,
      });
    });

    it('holds a worker at the first unknown schema, without using up its attempts', async () => {
      await send(order('a'), order('b'));
      const first = await app().createJob({ topic: topic.name, to: { offsets: { 0: 1 } } });
      await first.work();
      registry().stop();
      const job = await app().createJob({ topic: topic.name, maxAttempts: 1 });
      const { lease } = await job.claim();
      expect(await job.read(lease)).toMatchObject({
        events: [{ event: { data: { id: 'a' } } }],
        nextOffset: 1,
        done: false,
      });
      await expect(job.read(lease, '&from=1')).rejects.toThrow(UNAVAILABLE);
      expect(await job.get()).toMatchObject({ error: { code: UNAVAILABLE } });
      await app().expireLeases(job);
      const again = await job.claim();
      registry().resume();
      const page = await eventually(
        () => job.read(again.lease),
        ({ done }) => done,
      );
      expect(page.events.map(({ event }) => event.data)).toMatchObject([{ id: 'a' }, { id: 'b' }]);
      expect(await job.get()).toMatchObject({ error: null });
    });

    it("holds a subscription's files while the registry is away, but no raw ones", async () => {
      const waits = jest.spyOn(DecodingReports.prototype, 'waits');
      const subscribe = (more: object) => {
        const [uid, id] = [newUid(), uniqueName('lake')];
        const now = new Date().toISOString();
        const files = {
          url: 'file:lake',
          format: 'ndjson',
          compression: 'gzip',
          partitionBy: 'none',
          successMarker: false,
          s3: null,
        } as const;
        app().apply(subscriptionsState, uid, {
          uid,
          id,
          kind: 'batch',
          topic: topic.name,
          topicUid: topic.uid,
          kafkaTopicId: topic.kafkaTopicId,
          tenant: null,
          start: {},
          filters: [{ number: 1, from: {}, filter: null }],
          recordHeaders: [],
          status: 'active',
          reason: null,
          since: now,
          createdAt: now,
          settings: { maxEvents: 1, maxBytes: 1_000_000, maxSeconds: 60, files },
          ...more,
        });
        const rows = async () => {
          const store = app().app.get(FileStore, { strict: false });
          const page = await store.page({ subscriptionUid: uid, limit: 10, after: null });
          const contents = page.files.map(({ url }) => readFile(fileURLToPath(url)));
          return (await Promise.all(contents)).flatMap(rowsOf);
        };
        const written = (count: number) => eventually(rows, ({ length }) => length >= count);
        return { uid, rows, written };
      };
      await send(order('a'), order('b', 1), order('c'));
      registry().stop();
      const decoded = subscribe({ filters: [{ number: 1, from: {}, filter: total30 }] });
      const raw = subscribe({ raw: true });
      expect((await raw.written(3)).map(({ data }) => data)).toEqual([null, null, null]);
      await eventually(
        () => waits.mock.calls.flat(),
        (uids) => uids.includes(decoded.uid),
      );
      expect(waits).not.toHaveBeenCalledWith(raw.uid);
      expect(await decoded.rows()).toEqual([]);
      registry().resume();
      expect(idsIn(await decoded.written(2))).toEqual(['a', 'c']);

      const changing = subscribe({ start: { 0: 2 } });
      expect(idsIn(await changing.written(1))).toEqual(['c']);
      app().apply(topicsState, topic.uid, { ...topic, decode: 'none' });
      await send(order('d'));
      expect((await changing.written(2))[1]).toMatchObject({ offset: 3, data: null });
      for (const { uid } of [decoded, raw, changing]) app().apply(subscriptionsState, uid, null);
    });
  });
}
