import type { CloudEvent } from '#common/events/cloud-event.js';
import { toRecord } from '#common/events/codec/to-record.js';
import { TenantDeleted } from '#common/events/tenant.errors.js';
import { LogUnavailable } from '#kafka/client/log.errors.js';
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

/** Sends the outcome of an ack whose record was not in memory. */
async function send(
  change: object,
  { refusal, tenant = null }: { refusal?: Error; tenant?: string | null } = {},
) {
  const events: CloudEvent[] = [];
  const publish = async ({ event }: { event: CloudEvent }) =>
    refusal ? Promise.reject(refusal) : events.push(event);
  const read = () => ({ next: async () => ({ records: [record] }), close() {} });
  const indexBy = () => ({ lookup: async (name: string) => ({ name }), get() {} });
  const sender = new SendOutcomes({ publish } as never, { read } as never, { indexBy } as never);
  const queue = { id: 'q', topic: 'jobs', tenant, settings: { outcomeTopic: 'ends' } };
  const lines = JSON.stringify({
    id: 'o',
    at: 0,
    end: 'delivered',
    offset: 5,
    inLog: { leaderEpoch: 2 },
    ...change,
  });
  const [unsent] = await sender.execute(
    queue as never,
    [{ id: '1', partition: 0, lines }],
    () => false,
  );
  return { event: events[0]!, unsent };
}

describe('an outcome whose job is only in the log', () => {
  it("gets the job's own extensions, and keeps all digits of its result", async () => {
    const { event } = await send({ result: { json: '12345678901234567890', tenant: 'a' } });
    expect([event.tenant, event.extensions]).toEqual(['a', { own: 'kept' }]);
    expect(String(event.data!.bytes)).toContain('"result":12345678901234567890}');
  });

  it.each([
    ['expired', { offset: 4 }],
    ['truncated', { inLog: { leaderEpoch: 1 } }],
    ['truncated', { result: { json: '"secret"', tenant: 'b' } }],
  ])('becomes a range (%s) with %j', async (reason, change) => {
    const { event } = await send(change);
    expect([event.tenant, event.data!.value]).toMatchObject([
      undefined,
      { state: 'skipped', reason },
    ]);
  });

  it("shows a tenant neither another's job nor offsets", async () => {
    const { event } = await send({}, { tenant: 'b' });
    expect(event.data!.value).toEqual({
      state: 'skipped',
      queue: 'q',
      topic: 'jobs',
      partition: 0,
      reason: 'truncated',
    });
  });

  it('keeps its turn during an outage, and goes with its tenant', async () => {
    expect((await send({}, { refusal: new LogUnavailable('Down.') })).unsent).toMatchObject({
      isRefused: false,
    });
    expect((await send({}, { refusal: TenantDeleted.of('a') })).unsent).toBeUndefined();
  });
});
