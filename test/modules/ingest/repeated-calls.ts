import { jest } from '@jest/globals';

import { LogUnavailable } from '#kafka/client/log.errors.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { DropRepeatedCalls, SEARCH_MS } from '#modules/ingest/use-cases/drop-repeated-calls.js';
import { eventually } from '../../support/eventually.js';
import type { IngestApp } from './ingest-app.js';

const AGAIN = { firstAttemptAgeSeconds: 30 };

/** The tests of calls that a client repeats after a lost response. */
export function repeatedCalls(app: () => IngestApp, topic: () => TopicState): void {
  const post = (events: readonly object[], name = topic().name) => {
    const complete = events.map((own) => ({ specversion: '1.0', source: '/', type: 't', ...own }));
    const type = 'application/cloudevents-batch+json';
    return app().publish(name, JSON.stringify(complete), { type, query: '?partial=true' });
  };
  const send = async (...events: object[]) => (await post(events)).body['events'] as object[];
  const storedIds = async () =>
    (await app().stored(topic().name)).map(({ headers }) => headers['ce_id']).join('');

  it('drops the events that the first attempt has stored, and stores the others in order', async () => {
    await send({ id: 'a' }, { id: 'b' });
    const repeats = ['a', 'b', 'c'].map((id) => ({ id, ...AGAIN }));
    const results = await send(...repeats, { id: 'd', idempotencyKey: 'k' }, { id: 'e' });
    expect(results).toMatchObject([0, 1, 2, 3, 4].map((offset) => ({ offset })));
    expect(results.map((each) => 'duplicate' in each)).toEqual([true, true, false, false, false]);
    expect(await send(repeats[0]!, { id: 'd', idempotencyKey: 'k', ...AGAIN })).toMatchObject([
      { offset: 0, duplicate: true },
      { offset: 3, duplicate: true },
    ]);
    expect(await storedIds()).toBe('abcde');
  });

  it('takes no event of another call, tenant or source for its own', async () => {
    await send({ id: 'a', callId: '1' }, { id: 'b', tenant: 'x' }, { id: 'c', source: '/other' });
    const repeats = [{ id: 'a', callId: '2' }, { id: 'a' }, { id: 'b' }, { id: 'c' }];
    await send(...repeats.map((each) => ({ ...each, ...AGAIN })));
    expect(await send({ id: 'a', callId: '2', ...AGAIN })).toMatchObject([{ offset: 3 }]);
    expect(await storedIds()).toBe('abcaabc');
  });

  it('reads nothing for a first attempt, and nothing from before it for a repeat', async () => {
    const [read, offsets] = [
      jest.spyOn(app().log, 'read'),
      jest.spyOn(app().log.admin, 'knownOffsets'),
    ];
    await send({ id: 'a', callId: '1' });
    expect([...read.mock.calls, ...offsets.mock.calls]).toEqual([]);
    const before = Date.now();
    await send({ id: 'b', ...AGAIN });
    const { timestamp } = offsets.mock.calls[0]![1] as { timestamp: number };
    expect(timestamp).toBeGreaterThanOrEqual(before - 32_000);
    expect(timestamp).toBeLessThan(Date.now() - 30_000);
  });

  it('waits for a first attempt that Kafka has not acknowledged yet', async () => {
    const { publisher } = app().log;
    const publish = publisher.publish.bind(publisher);
    const execute = jest.spyOn(app().app.get(DropRepeatedCalls), 'execute');
    let proceed!: () => void;
    const held = new Promise<void>((resolve) => (proceed = resolve));
    jest.spyOn(publisher, 'publish').mockImplementationOnce(async (...all) => {
      await held;
      return publish(...all);
    });
    const reach = (count: number) =>
      eventually(
        () => execute.mock.calls.length,
        (calls) => calls === count,
      );
    const first = send({ id: 'a' });
    await reach(1);
    const offsets = jest.spyOn(app().log.admin, 'knownOffsets');
    const repeat = send({ id: 'a', firstAttemptAgeSeconds: 0 });
    await reach(2);
    const arrivedAt = Date.now();
    // This later repeat has searched and stored its event, so the first one has had time for that.
    await send({ id: 'b', ...AGAIN });
    proceed();
    await Promise.all([first, repeat]);
    expect(await storedIds()).toBe('ba');
    // The wait has not moved the start of the search.
    const { timestamp } = offsets.mock.calls.at(-2)![1] as { timestamp: number };
    expect(timestamp).toBeLessThanOrEqual(arrivedAt - 2_000);
  });

  it('stores nothing in a partition that it cannot read, and goes on with the others', async () => {
    const { name } = await app().createTopic({ partitions: 2 });
    const events = ['k0', 'k1', 'k2', 'k3'].map((id) => ({ id, partitionkey: id }));
    const first = (await post(events, name)).body['events'] as { partition: number }[];
    const read = app().log.read.bind(app().log);
    jest.spyOn(app().log, 'read').mockImplementation((options) => {
      const reader = read(options);
      if (options.partition === 0)
        jest.spyOn(reader, 'next').mockRejectedValue(new LogUnavailable('It is away.'));
      return reader;
    });
    const later = events.map((each) => ({ ...each, id: `${each.id} later` }));
    const { body } = await post([...events.map((each) => ({ ...each, ...AGAIN })), ...later], name);
    expect(new Set(first.map(({ partition }) => partition)).size).toBe(2);
    expect(body['events']).toMatchObject(
      [...first, ...first].map(({ partition }) =>
        partition === 0 ? { error: { status: 503 } } : { partition },
      ),
    );
  });

  it('stores a repeat and counts it if the search runs out of time', async () => {
    await send({ id: 'a' });
    const timeout = AbortSignal.timeout.bind(AbortSignal);
    const limits = jest
      .spyOn(AbortSignal, 'timeout')
      .mockImplementation((ms) => (ms === SEARCH_MS ? AbortSignal.abort() : timeout(ms)));
    await send({ id: 'a', ...AGAIN });
    limits.mockRestore();
    expect(await storedIds()).toBe('aa');
    expect(await app().metrics()).toMatch(/^millrace_ingest_unsure_repeats_total 1$/m);
  });

  it.each([{ callId: '' }, { callId: 7 }, { firstAttemptAgeSeconds: -1 }])(
    'refuses %j',
    async (more) => {
      expect(await send({ id: 'a', ...more }, { id: 'b' })).toMatchObject([
        { error: { code: 'EVENTS.ATTRIBUTE_INVALID' } },
        { offset: 0 },
      ]);
    },
  );
}
