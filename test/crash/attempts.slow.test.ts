import { attemptsOf } from '../support/attempts.js';
import { eventually } from '../support/eventually.js';
import { LabelledReceiver } from '../support/labelled-receiver.js';
import { RealMillrace } from './support/real-millrace.js';
import { call } from './support/rest.js';

const EVENTS = 1_500;
const ASKED_AT_ONCE = 50;

describe('the attempt log under kill -9', () => {
  let millrace: RealMillrace;
  let endpoint: LabelledReceiver;

  beforeAll(async () => {
    [millrace, endpoint] = await Promise.all([RealMillrace.create(), LabelledReceiver.listen()]);
  }, 180_000);
  afterAll(async () => {
    await millrace.remove();
    await endpoint.close();
  });

  /** Asks again while Postgres is down. */
  const client = {
    async must(_: 'GET', path: string): Promise<unknown> {
      const headers = { authorization: `Bearer ${millrace.adminKey}` };
      const answer = await eventually(
        () => fetch(millrace.url + path, { headers }),
        ({ status }) => status !== 503,
      );
      return answer.json();
    },
  };

  /** Publishes a backlog, and subscribes to every second event. @returns the labels by offset */
  async function startDelivery(id: string): Promise<ReadonlyMap<number, string>> {
    await call(millrace, 'PUT', `/v1/topics/${id}`, { partitions: 1 });
    const labels = new Map<number, string>();
    const publish = async (number: number): Promise<void> => {
      const path = `/v1/topics/${id}/events?type=t${number % 2}`;
      const { offset } = await call<{ offset: number }>(millrace, 'POST', path, `${id}${number}`);
      labels.set(offset, `${id}${number}`);
    };
    for (let first = 0; first < EVENTS; first += ASKED_AT_ONCE) {
      await Promise.all(
        Array.from({ length: ASKED_AT_ONCE }, (_, index) => publish(first + index)),
      );
    }
    const webhook = { url: endpoint.receiver.url, maxPerSecond: 150 };
    const filter = { exact: { type: 't0' } };
    await call(millrace, 'POST', '/v1/subscriptions', {
      id,
      topic: id,
      kind: 'webhook',
      start: 'earliest',
      filter,
      webhook,
    });
    return labels;
  }

  /** Waits for so many different events. @returns the offset of each success */
  const logged = (id: string, least: number): Promise<readonly number[]> =>
    eventually(
      async () =>
        (await attemptsOf(client, id, 'limit=500&status=completed')).map(({ offset }) => offset),
      (offsets) => new Set(offsets).size >= least,
      120,
    );

  /** The logged successes that the receiver has not seen, or not as often. */
  function invented(offsets: readonly number[], labels: ReadonlyMap<number, string>) {
    const taken = [...endpoint.taken];
    return offsets.filter((offset) => {
      const index = taken.indexOf(labels.get(offset)!);
      if (index >= 0) taken.splice(index, 1);
      return index < 0;
    });
  }

  it('loses nothing to kills of Kafka and Postgres, or to a drain', async () => {
    const labels = await startDelivery('parts');
    await endpoint.takes(100);
    await millrace.stop('SIGTERM');
    await millrace.start();
    await endpoint.takes(300);
    await millrace.kill('broker');
    await millrace.kill('postgres');
    await endpoint.takes(EVENTS / 2);
    expect(invented(await logged('parts', EVENTS / 2), labels)).toEqual([]);
  }, 300_000);

  it('keeps what it showed, repeats nothing, and goes on after a kill of everything', async () => {
    const labels = new Map(await startDelivery('all'));
    const shown = await logged('all', 1);
    await millrace.kill('everything');
    await millrace.start();
    const path = '/v1/topics/all/events?type=t0';
    const { offset } = await call<{ offset: number }>(millrace, 'POST', path, 'last1');
    labels.set(offset, 'last1');
    const offsets = await eventually(
      () => logged('all', 1),
      (all) => all.includes(offset),
      120,
    );
    expect(offsets).toEqual(expect.arrayContaining([...shown]));
    expect(invented(offsets, labels)).toEqual([]);
  }, 300_000);
});
