import type { OperationState } from '#model/deliveries/delivery-shapes.js';
import { eventually } from '../support/eventually.js';
import type { Disturbance } from './checker/check-webhook.js';
import { Audience, type Character } from './support/audience.js';
import { Load } from './support/load.js';
import { createLoadTopic, RealMillrace } from './support/real-millrace.js';
import { call } from './support/rest.js';
import { takeNotice } from './support/witness.js';

const KEYS = 8;
const EVENTS = 400;

/** The first event of each key fails once, and the schedule allows no retry for an hour. */
const stuck: Character = {
  name: 'stuck',
  settings: { ordering: 'key', concurrency: 2, pauses: [3_600] },
  manner: ({ sequence, attempt }) =>
    sequence === 0 && attempt === 1 ? 500 : { status: 200, afterMs: 10 },
};

describe('kill -9 after waiting events were retried on request', () => {
  let millrace: RealMillrace;
  let audience: Audience;

  beforeAll(async () => {
    millrace = await RealMillrace.create();
    await createLoadTopic(millrace, 'asked', []);
    audience = await Audience.invite(millrace, 'asked', [stuck]);
  });
  afterAll(async () => {
    await audience.leave();
    await millrace.remove();
  });

  it('loses no request: all events are sent in order, and no saved delivery is repeated', async () => {
    const load = new Load(millrace, { topic: 'asked', keys: KEYS });
    await eventually(
      () => load.count,
      (count) => count > EVENTS,
      60,
    );
    const acknowledged = await load.stop();
    const waiting = acknowledged.length;
    await eventually(
      () => audience.webhook(stuck).stats(),
      ({ pending }) => pending === waiting,
      60,
    );
    const { id, total } = await call<OperationState>(
      millrace,
      'POST',
      `/v1/subscriptions/${audience.webhook(stuck).id}/retry`,
      { state: 'retrying' },
    );
    expect(total).toBe(waiting);
    const progress = () => call<OperationState>(millrace, 'GET', `/v1/operations/${id}`);
    const witness = audience.witness(stuck);
    const disturbances: Disturbance[] = [];
    // Before any owner knows of the request, after its start, and when half of it is done.
    for (const least of [0, 1, waiting / 2]) {
      await eventually(
        () => witness.taken,
        (count) => count >= least,
      );
      const [writtenUntil, taken] = [performance.now(), witness.taken];
      await eventually(progress, ({ delivered }) => delivered >= taken);
      const from = performance.now();
      await millrace.kill('application');
      await takeNotice();
      disturbances.push({ writtenUntil, from, to: performance.now() });
      await millrace.start();
    }
    const done = await eventually(progress, ({ status }) => status === 'done', 60);
    expect(done).toMatchObject({ total, delivered: total, failed: 0 });
    expect((await audience.check(acknowledged, disturbances)).faults).toEqual([]);
  }, 180_000);
});
