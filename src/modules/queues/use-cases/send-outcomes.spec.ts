import { LogUnavailable } from '#kafka/client/log.errors.js';
import { EventTooLarge } from '#kits/publishing/domain/admission.errors.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { toRecord } from '#model/events/codec/to-record.js';
import { messageId } from '#model/events/message-id.js';
import { TenantDeleted } from '#model/events/tenant.errors.js';
import { SendOutcomes } from './send-outcomes.js';

const job = { specversion: '1.0', id: 'job', source: '/', type: 't', tenant: 'a' } as const;
const extensions = { uniquekey: 'u', deadlettersource: 'q', own: 'kept' };
const record = {
  ...toRecord({ ...job, extensions }),
  topic: 'jobs',
  offset: 5,
  leaderEpoch: 2,
  timestamp: 0,
};

interface Options {
  readonly refusal?: Error;
  readonly tenant?: string | null;
}

const OFFLINE = 9;
const ack = { id: 'o', at: 0, end: 'delivered', offset: 5, inLog: { leaderEpoch: 2 } };

/** Sends a row for each change of an ack whose record was not in memory. */
async function send(changes: object | object[], { refusal, tenant = null }: Options = {}) {
  const events: CloudEvent[] = [];
  const publish = async ({ event }: { event: CloudEvent }) => {
    if (refusal) throw refusal;
    if (JSON.stringify({ ...event, data: event.data!.value }).length > 1_024)
      throw new EventTooLarge('Too large.');
    events.push(event);
  };
  const reads: number[] = [];
  const read = (from: { partition: number; offset: number }) => {
    if (from.partition === OFFLINE) throw new LogUnavailable('Down.');
    reads.push(from.offset);
    const records = [5, 6, 7]
      .filter((offset) => offset >= from.offset)
      .map((offset) => ({ ...record, offset }));
    return { next: async () => ({ records: records.slice(0, 2) }), close() {} };
  };
  const indexBy = () => ({ lookup: async (name: string) => ({ name }), get() {} });
  const sender = new SendOutcomes({ publish } as never, { read } as never, { indexBy } as never);
  const queue = { id: 'q', topic: 'jobs', tenant, settings: { outcomeTopic: 'ends' } };
  const rows = [changes].flat().map(({ partition = 0, ...change }: { partition?: number }, id) => ({
    id: String(id),
    partition,
    lines: JSON.stringify({ ...ack, ...change }),
  }));
  const [unsent] = await sender.execute(queue as never, rows, () => false);
  return { event: events[0]!, data: events.map(({ data }) => data!.value), unsent, reads };
}

describe('an outcome that is too large', () => {
  const long = 'x'.repeat(1_000);
  const short = { id: 'job', shortened: true };
  it.each([
    ['subject', { job: { ...job, subject: long } }, short],
    ['extension', { job: { ...job, extensions: { long } }, result: { json: '1' } }, short],
    ['error', { job, error: { code: 'C', message: long } }, { ...short, error: { code: 'C' } }],
    ['id', { job: { ...job, id: long } }, { reason: 'too-large', fromOffset: 5 }],
  ])('is sent without its long %s', async (_, change, data) => {
    expect(await send({ ...change, inLog: undefined })).toMatchObject({
      event: { tenant: 'a' },
      data: [data],
    });
  });

  it.each([
    [
      'keeps its chain',
      1,
      { correlationid: 'c'.repeat(250), causationid: 'm', causationsubscription: 'q' },
    ],
    ['loses its chain before the name of its job', 550, {}],
  ])('%s', async (_, length, links) => {
    const own = {
      id: 'j'.repeat(length),
      messageId: 'm',
      extensions: { long, correlationid: 'c'.repeat(250) },
    };
    const { event, data } = await send({ job: { ...job, ...own }, inLog: undefined });
    expect(data).toMatchObject([{ id: own.id, shortened: true }]);
    expect(event.extensions).toEqual(links);
  });
});

describe('a gap', () => {
  it('has no end in a deleted topic, and no offsets for a tenant', async () => {
    const gap = { end: undefined, inLog: undefined, reason: 'deleted', fromOffset: 3, toOffset: 3 };
    const data = { state: 'skipped', queue: 'q', topic: 'jobs', partition: 0, reason: 'deleted' };
    expect((await send(gap)).data).toEqual([{ ...data, fromOffset: 3 }]);
    expect((await send(gap, { tenant: 'a' })).data).toEqual([data]);
  });
});

describe('an outcome whose job is only in the log', () => {
  it("gets the job's own extensions, and keeps all digits of its result", async () => {
    const { event } = await send({ result: { json: '12345678901234567890', tenant: 'a' } });
    const id = messageId('jobs', job);
    const links = { correlationid: id, causationid: id, causationsubscription: 'q' };
    expect([event.tenant, event.extensions]).toEqual(['a', { own: 'kept', ...links }]);
    expect(String(event.data!.bytes)).toContain('"result":12345678901234567890}');
  });

  it.each([
    ['expired', { offset: 4, tenant: 'a' }],
    ['truncated', { inLog: { leaderEpoch: 1 }, tenant: 'a' }],
    ['truncated', { tenant: 'b' }],
    ['truncated', { tenant: null }],
  ])('becomes a range (%s) with %j', async (reason, change) => {
    const { event } = await send(change);
    expect([event.tenant, event.data!.value]).toMatchObject([
      change.tenant ?? undefined,
      { state: 'skipped', reason },
    ]);
  });

  it("belongs to its queue's tenant, also if a seek has stored none", async () => {
    const dataFor = async (tenant: string) => (await send({ tenant: null }, { tenant })).data[0];
    expect([await dataFor('a'), await dataFor('b')]).toMatchObject([
      { id: 'job' },
      { reason: 'truncated' },
    ]);
  });

  it("shows a tenant its own offset, but not another's job", async () => {
    const { event } = await send({ tenant: 'b' }, { tenant: 'b' });
    expect(event.data!.value).toEqual({
      state: 'skipped',
      queue: 'q',
      topic: 'jobs',
      partition: 0,
      reason: 'truncated',
      fromOffset: 5,
      toOffset: 6,
    });
  });

  it('shares a read with its neighbours, and passes a partition that is offline', async () => {
    const data = [{ offset: 7 }, { offset: 5 }, { offset: 6 }];
    expect(await send([{ partition: OFFLINE }, ...data])).toMatchObject({
      data,
      reads: [5, 7],
      unsent: { id: '0', isRefused: false },
    });
  });

  it('keeps its turn during an outage, and goes with its tenant', async () => {
    expect((await send({}, { refusal: new LogUnavailable('Down.') })).unsent).toMatchObject({
      isRefused: false,
    });
    expect((await send({}, { refusal: TenantDeleted.of('a') })).unsent).toBeUndefined();
  });
});
