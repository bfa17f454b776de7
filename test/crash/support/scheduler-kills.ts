import { eventually } from '../../support/eventually.js';
import { readAll } from './read-all.js';
import { createLoadTopic, type RealMillrace } from './real-millrace.js';
import { call } from './rest.js';

const TOPIC = 'later';
const PATH = `/v1/topics/${TOPIC}/scheduled-events`;
const KEYS = 8;
const BATCH = 1_000;

const eventOf = (sequence: number) => {
  const key = `k${sequence % KEYS}`;
  const id = `e${sequence}`;
  return {
    specversion: '1.0',
    source: '/shop',
    type: 'due',
    id,
    partitionkey: key,
    data: { key, sequence },
  };
};

async function scheduleBatch({ url, adminKey }: RealMillrace, batch: number): Promise<number> {
  const answer = await fetch(`${url}${PATH}?delaySeconds=0`, {
    method: 'POST',
    headers: {
      authorization: `Bearer ${adminKey}`,
      'content-type': 'application/cloudevents-batch+json',
    },
    body: JSON.stringify(Array.from({ length: BATCH }, (_, at) => eventOf(batch * BATCH + at))),
  });
  await answer.arrayBuffer();
  return answer.status;
}

/**
 * Kills everything while scheduled events go out: each batch is due as soon as it is accepted.
 * @returns for each key, the numbers that were scheduled and those that are in the topic
 */
export async function scheduledThroughKill(millrace: RealMillrace) {
  const batches = 3;
  await createLoadTopic(millrace, TOPIC, [TOPIC]);
  for (let batch = 0; batch < batches; batch += 1)
    await eventually(
      () => scheduleBatch(millrace, batch),
      (status) => status === 202,
    );
  await millrace.kill('everything');
  await millrace.start();
  // As a client would that has not seen the response.
  await eventually(
    () => scheduleBatch(millrace, batches - 1),
    (status) => status === 202,
  );
  await eventually(
    () => call<{ data: unknown[] }>(millrace, 'GET', `${PATH}?limit=1`),
    ({ data }) => data.length === 0,
    120,
  );
  const byKey = (events: readonly { key: string; sequence: number }[]) =>
    Array.from({ length: KEYS }, (_, at) =>
      events.filter(({ key }) => key === `k${at}`).map(({ sequence }) => sequence),
    );
  const scheduled = Array.from({ length: batches * BATCH }, (_, at) => eventOf(at).data);
  return { scheduled: byKey(scheduled), stored: byKey(await readAll(millrace, TOPIC)) };
}
