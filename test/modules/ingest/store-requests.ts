import { jest } from '@jest/globals';
import { randomBytes } from 'node:crypto';
import { tmpdir } from 'node:os';

import { LogUnavailable } from '#kafka/client/log.errors.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { tenantsState } from '#kafka/contracts/tenants.contracts.js';
import { RequestClient } from '#kafka/transport/client/request-client.js';
import { TransportCore } from '#kafka/transport/transport-core.js';
import { ADMIN } from '#kits/auth/principal.js';
import { TenantDirectory } from '#kits/auth/tenant-directory.js';
import { DiskGuard } from '#kits/publishing/disk-guard.js';
import { IngestClient, isFinal, type EventToPublish } from '#kits/publishing/ingest-client.js';
import { StoreSender } from '#kits/publishing/store-sender.js';
import { TopicRules } from '#kits/publishing/topic-rules.js';
import { CountTenantEvents } from '#kits/publishing/writing/count-tenant-events.js';
import { EventWriter } from '#kits/publishing/writing/event-writer.js';
import { newUid } from '#lib/entities/ids.js';
import { MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import type { PlainEvent } from '#model/events/cloud-event.js';
import { EventData } from '#model/events/event-data.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { eventually } from '../../support/eventually.js';
import type { IngestApp } from './ingest-app.js';

const eventOf = (id: string, more: Partial<PlainEvent> = {}): PlainEvent => ({
  specversion: '1.0',
  id,
  source: '/shop',
  type: 'order.created',
  extensions: {},
  ...more,
});

const withBytes = (id: string, bytes: Buffer): PlainEvent =>
  eventOf(id, { datacontenttype: 'image/png', data: EventData.received(bytes, 'image/png') });

/** The code of each failed call with `isFinal`, or the offset. */
const outcomesOf = (calls: readonly Promise<{ offset: number }>[]) =>
  Promise.all(
    calls.map((call) =>
      call.then(
        ({ offset }) => offset,
        (error: { code: string }) => [error.code, isFinal(error)],
      ),
    ),
  );

/** The cases of the requests with which other modules publish. */
export function storeRequests(app: () => IngestApp, topic: () => TopicState): void {
  let requests: RequestClient;
  let client: IngestClient;
  const storage = { dataDir: tmpdir(), reserveBytes: 0 };

  const publish = (event: PlainEvent, more: Partial<EventToPublish> = {}) =>
    client.publish({
      topic: topic().name,
      principal: ADMIN,
      event,
      deduplication: { key: newUid(), windowSeconds: 3_600 },
      ...more,
    });
  const check = (event: PlainEvent, name = topic().name) =>
    client.check({ topic: name, principal: ADMIN, event });
  const firstRecordOf = async (name: string) => {
    const reader = app().log.read({ topic: name, partition: 0, offset: 0 });
    const { records } = await reader.next({ maxWaitMs: 0 });
    await reader.close();
    return records[0]!;
  };

  beforeAll(() => {
    const core = app().app.get(TransportCore, { strict: false });
    requests = new RequestClient('scheduler', core, app().log);
    requests.start();
    // No machine is too slow for this limit.
    const request: RequestClient['request'] = (contract, payload, options) =>
      requests.request(contract, payload, { ...options, timeoutMs: 240_000 });
    const rules = app().app.get(TopicRules, { strict: false });
    const tenants = app().app.get(TenantDirectory, { strict: false });
    const writer = app().app.get(EventWriter, { strict: false });
    const sender = new StoreSender({ request }, rules, tenants, new DiskGuard(storage), writer);
    client = new IngestClient(sender, rules, app().tableOf(topicsState));
  });

  afterAll(() => requests.stop());

  it('store concurrent calls in order with one request, each with its own outcome', async () => {
    app().putSchema(topic(), 'strict', { type: 'object' });
    app().apply(topicsState, topic().uid, { ...topic(), enforceSchemas: true });
    const sent = jest.spyOn(requests, 'request');
    const acme = { ...ADMIN, tenant: 'acme' };
    const data = EventData.received(Buffer.from('{ "total":\n12.50 }'), 'application/json');
    const outcomes = await outcomesOf([
      publish(eventOf('a', { data, extensions: { region: 'eu' } }), { principal: acme }),
      publish(eventOf('no-object', { type: 'strict' })),
      publish(eventOf('foreign', { tenant: 'other' }), { principal: acme }),
      publish(eventOf('former-topic'), { topicUid: newUid() }),
      publish(eventOf('no-time', { time: 'soon' })),
      publish(eventOf('no-right'), { principal: { ...ADMIN, publishTopics: [] } }),
      publish(eventOf('b', { tenant: 'acme' }), { topicUid: topic().uid }),
    ]);
    expect(outcomes).toEqual([
      0,
      ['INGEST.SCHEMA_MISMATCH', true],
      ['AUTH.TENANT_FORBIDDEN', true],
      ['CATALOG.TOPIC_NOT_FOUND', true],
      ['EVENTS.ATTRIBUTE_INVALID', true],
      ['AUTH.TOPIC_FORBIDDEN', true],
      1,
    ]);
    expect(sent).toHaveBeenCalledTimes(1);
    expect(await app().stored(topic().name)).toMatchObject([
      { value: '{ "total":\n12.50 }', headers: { ce_id: 'a', ce_tenant: 'acme', ce_region: 'eu' } },
      { value: null, headers: { ce_id: 'b' } },
    ]);
  });

  it('answer a repeat although a newer schema refuses its event', async () => {
    const again = { deduplication: { key: 'k', windowSeconds: 3_600 } };
    const first = await publish(eventOf('a'), again);
    app().putSchema(topic(), '*', { type: 'object' });
    app().apply(topicsState, topic().uid, { ...topic(), enforceSchemas: true });
    const [refused, repeat] = [outcomesOf([publish(eventOf('b'))]), publish(eventOf('c'), again)];
    expect(await repeat).toEqual({ ...first, duplicate: true, id: 'a' });
    expect(await refused).toEqual([['INGEST.SCHEMA_MISMATCH', true]]);
    expect(await app().stored(topic().name)).toHaveLength(1);
  });

  describe('with unique events', () => {
    const unique = (id: string, more?: Partial<PlainEvent>) =>
      publish(eventOf(id, more), { isUnique: true });
    const spyOnRequests = () => jest.spyOn(requests, 'request').mockClear();

    it('are not needed to check, store and count them in order', async () => {
      const sent = spyOnRequests();
      const invalid = ['EVENTS.ATTRIBUTE_INVALID', true];
      const outcomes = await outcomesOf([
        unique('a'),
        unique('b', { time: 'soon' }),
        unique('c', { time: 'soon' }),
        unique('d', withBytes('d', Buffer.alloc(1e6))),
        unique('e'),
      ]);
      expect(outcomes).toEqual([0, invalid, invalid, ['INGEST.EVENT_TOO_LARGE', true], 1]);
      expect(sent).not.toHaveBeenCalled();
      expect(await app().app.get(MetricsRegistry, { strict: false }).metrics()).toContain(
        `millrace_ingest_events_total{topic="${topic().name}",outcome="stored"} 2`,
      );
    });

    it("are not needed to count a tenant's events, or to refuse a deleted tenant", async () => {
      const sent = spyOnRequests();
      const counted = jest.spyOn(app().app.get(CountTenantEvents, { strict: false }), 'execute');
      const uid = newUid();
      app().apply(tenantsState, uid, {
        uid,
        id: uid,
        status: 'deleting',
        limits: { endpoints: null, eventsPerSecond: null },
      });
      const calls = [unique('a', { tenant: uid }), unique('b', { tenant: 'acme' })];
      expect(await outcomesOf(calls)).toEqual([['ACCESS.TENANT_DELETED', true], 0]);
      expect(counted.mock.calls).toMatchObject([
        [topic().uid, [{ event: { tenant: 'acme' } }], [{ offset: 0 }]],
      ]);
      expect(sent).not.toHaveBeenCalled();
    });

    it.each([
      ['tenant', 'ACCESS.TENANT_DELETED'],
      ['topic', 'CATALOG.TOPIC_NOT_FOUND'],
    ])('refuse an event whose %s is deleted while it waits for its rate', async (what, code) => {
      const uid = newUid();
      const tenant = { uid, id: uid, limits: { endpoints: null, eventsPerSecond: 10 } };
      app().apply(tenantsState, uid, { ...tenant, status: 'active' });
      spyOnRequests().mockImplementationOnce((...call) => {
        if (what === 'tenant') app().apply(tenantsState, uid, { ...tenant, status: 'deleting' });
        else app().apply(topicsState, topic().uid, { ...topic(), uid: newUid() });
        return requests.request(...call);
      });
      const call = publish(eventOf('a', { tenant: uid }), {
        isUnique: true,
        topicUid: topic().uid,
      });
      expect(await outcomesOf([call])).toEqual([[code, true]]);
    });

    it("are used for a topic's window", async () => {
      app().apply(topicsState, topic().uid, { ...topic(), deduplicationSeconds: 60 });
      await unique('a');
      expect(await publish(eventOf('a'))).toMatchObject({ offset: 0, duplicate: true });
    });

    it('are used to count a schema fault, and no event overtakes that one', async () => {
      app().putSchema(topic(), '*', { type: 'object' });
      app().apply(topicsState, topic().uid, { ...topic(), checkSchemas: true });
      const calls = [unique('a'), unique('b', { data: EventData.json({}) })];
      expect(await outcomesOf(calls)).toEqual([0, 1]);
      const faults = await app().client.must('GET', `/v1/topics/${topic().name}/schema-faults`);
      expect(faults).toMatchObject({ faults: [{ reason: 'mismatch', count: 1 }] });
    });
  });

  describe('leave no payload in the broker', () => {
    const large = withBytes('large', randomBytes(3e6));
    const fitting = withBytes('fitting', randomBytes(1e5));

    /** The bytes that the requests' topic gains while four calls are refused with a code. */
    async function bytesOfRefused(code: string, call: () => Promise<unknown>): Promise<number> {
      const { log } = app();
      const name = app().app.get(TransportCore, { strict: false }).names.requests('ingest');
      const ends = await log.admin.offsets(name, 'latest');
      for (let count = 0; count < 4; count += 1)
        await expect(call()).rejects.toMatchObject({ code });
      let bytes = 0;
      for (const [partition, offset] of ends) {
        const reader = log.read({ topic: name, partition, offset });
        for (let hasMore = true; hasMore;) {
          const { records, nextOffset, endOffset } = await reader.next({ maxWaitMs: 0 });
          for (const { value } of records) bytes += value!.length;
          hasMore = nextOffset < endOffset;
        }
        await reader.close();
      }
      return bytes;
    }

    afterEach(() => void (storage.reserveBytes = 0));

    it('of events of 3 MB that are too large', async () => {
      const code = 'INGEST.EVENT_TOO_LARGE';
      expect(await bytesOfRefused(code, () => check(large))).toBe(0);
      const text = 'x'.repeat(3e6);
      const named = [eventOf(text), eventOf('a', { tenant: text })];
      for (const event of [large, eventOf('a', { extensions: { text } }), ...named])
        expect(await bytesOfRefused(code, () => publish(event))).toBeLessThan(2_000);
      expect(await app().stored(topic().name)).toEqual([]);
    });

    it('of events that a schema refuses', async () => {
      app().putSchema(topic(), '*', { type: 'object' });
      app().apply(topicsState, topic().uid, { ...topic(), enforceSchemas: true });
      expect(await bytesOfRefused('INGEST.SCHEMA_MISMATCH', () => publish(fitting))).toBeLessThan(
        2_000,
      );
    });

    it('of events for a missing topic or another tenant', async () => {
      const lost = () => publish(large, { topic: 'missing' });
      expect(await bytesOfRefused('CATALOG.TOPIC_NOT_FOUND', lost)).toBe(0);
      const principal = { ...ADMIN, tenant: 'acme', publishTopics: [topic().name] };
      const foreign = () => publish({ ...large, tenant: 'other' }, { principal });
      expect(await bytesOfRefused('AUTH.TENANT_FORBIDDEN', foreign)).toBe(0);
    });

    it('while the disk is full', async () => {
      storage.reserveBytes = Number.MAX_SAFE_INTEGER;
      expect(await bytesOfRefused('LOG.DISK_FULL', () => publish(fitting))).toBe(0);
    });

    it('of events over a rate, which a batch passes or fails whole', async () => {
      const [uid, tenant] = [newUid(), newUid()];
      const limits = { endpoints: null, eventsPerSecond: 1 };
      app().apply(tenantsState, uid, { uid, id: tenant, status: 'active', limits });
      const event = { ...fitting, tenant };
      const deduplication = { key: 'k', windowSeconds: 60 };
      const call = { topic: topic().name, principal: ADMIN, event, deduplication };
      const batch = Array.from({ length: 1_000 }, () => call);
      const takeRate = () => client.takeRate(call.topic, batch);
      await takeRate();
      expect(await publish(event, { isRateTaken: true })).toMatchObject({ offset: 0 });
      for (const refused of [takeRate, () => publish(event)])
        expect(await bytesOfRefused('INGEST.TENANT_RATE_EXCEEDED', refused)).toBeLessThan(2_000);
    });
  });

  it('carry an event that is larger than a usual record, byte for byte', async () => {
    const name = `${topic().name}-large`;
    const configs = { 'max.message.bytes': '3100000' };
    const { id } = await app().log.admin.createTopic({ name, partitions: 1, configs });
    const large = { ...topic(), uid: newUid(), name, kafkaTopicId: id, maxEventBytes: 3_000_000 };
    app().apply(topicsState, large.uid, large);
    const bytes = randomBytes(2_500_000);
    await publish(withBytes('large', bytes), { topic: name });
    expect((await firstRecordOf(name)).value?.equals(bytes)).toBe(true);
    await app().log.admin.deleteTopic(name);
  });

  it('check an event, and store nothing', async () => {
    expect(await check(eventOf('a'))).toEqual({ topicUid: topic().uid });
    await expect(check(withBytes('b', Buffer.alloc(1e6)))).rejects.toMatchObject({
      code: 'INGEST.EVENT_TOO_LARGE',
    });
    await expect(check(eventOf('a'), 'missing')).rejects.toMatchObject({
      code: 'CATALOG.TOPIC_NOT_FOUND',
    });
    expect(await app().stored(topic().name)).toEqual([]);
  });

  it('store nothing more if a stranger repeats or changes their record', async () => {
    const { sender, names } = app().app.get(TransportCore, { strict: false });
    const sent = jest.spyOn(sender, 'send');
    await publish(withBytes('a', Buffer.from([0xfe])), { principal: { ...ADMIN, tenant: 'acme' } });
    const sentTo = (name: string) =>
      sent.mock.calls.flatMap(([topics]) => topics).find((each) => each.topic === name)?.records[0];
    const record = sentTo(names.requests('ingest'))!;
    const replyTo = async (value: Buffer): Promise<string> => {
      sent.mockClear();
      await app().log.publisher.publish(names.requests('ingest'), [{ ...record, value }]);
      const reply = await eventually(() => sentTo(names.replies('scheduler')), Boolean);
      return [reply!.value, ...reply!.headers.map((header) => header.value)].join();
    };
    const text = record.value!.toString('latin1');
    const changed = (from: string, to: string) => Buffer.from(text.replace(from, to), 'latin1');
    expect(await replyTo(record.value!)).toContain('"duplicate":true');
    expect(await replyTo(changed('acme', 'evil'))).toContain('TRANSPORT.NOT_AUTHENTIC');
    // As UTF-8, both bytes would be the same replacement character.
    expect(await replyTo(changed('\xfe', '\xff'))).toContain('TRANSPORT.NOT_AUTHENTIC');
    expect(await app().stored(topic().name)).toHaveLength(1);
  });

  it('answer for one partition while another one waits for Kafka', async () => {
    const { name } = await app().createTopic({ partitions: 2 });
    const { publisher } = app().log;
    const real = publisher.publish.bind(publisher);
    let giveUp!: () => void;
    const givenUp = new Promise<void>((resolve) => (giveUp = resolve));
    jest.spyOn(publisher, 'publish').mockImplementation(async (to, records) => {
      if (to !== name || records[0]?.key?.toString() !== 'a') return real(to, records);
      await givenUp;
      return records.map(() => new LogUnavailable('Kafka did not acknowledge the record.'));
    });
    const slow = outcomesOf([publish(eventOf('1', { partitionkey: 'a' }), { topic: name })]);
    expect(await publish(eventOf('2', { partitionkey: 'd' }), { topic: name })).toMatchObject({
      offset: 0,
    });
    giveUp();
    expect(await slow).toEqual([['LOG.UNAVAILABLE', false]]);
    await app().log.admin.deleteTopic(name);
  });
}
