import { Client } from 'pg';

import { eventually } from '../../support/eventually.js';
import { useMillrace } from '../../support/use-millrace.js';

const millrace = useMillrace();
const EVENTS = 2_000;

async function rowsOf(module: 'catalog' | 'activity', sql: string, value: string) {
  const database = new Client({ connectionString: millrace().installation.databaseUrlOf(module) });
  await database.connect();
  return (await database.query(sql, [value]).finally(() => database.end())).rows;
}

/** Waits for the filter of the oldest events. Without a leader epoch, no lookup would use it. */
async function filtersAreBuilt(topic: string): Promise<void> {
  const [{ id }] = await rowsOf(
    'catalog',
    'SELECT kafka_topic_id AS id FROM catalog.topics WHERE name = $1',
    topic,
  );
  const oldest = `SELECT FROM activity.block_filters
    WHERE topic_id = $1 AND from_offset = 0 AND leader_epoch >= 0`;
  await eventually(
    () => rowsOf('activity', oldest, id),
    (rows) => rows.length > 0,
  );
}

describe('block filters', () => {
  it('are built after the lookup of a job, and old jobs and keys are still found', async () => {
    const client = millrace().library();
    const topic = await millrace().createTopic({ partitions: 1 });
    const queue = await millrace().createQueue(topic);
    await Promise.all(
      Array.from({ length: EVENTS }, (_, at) =>
        client.publish(topic, {
          id: `job-${at}`,
          key: `key-${at}`,
          type: 'job',
          data: 'x'.repeat(400),
        }),
      ),
    );
    const statusOf = async (id: string) =>
      (await millrace().call('GET', `/v1/queues/${queue}/jobs/${id}`)).status;
    // Only the request from `queues` to `activity` can start this build at once.
    expect(await statusOf('job-0')).toBe(200);
    await filtersAreBuilt(topic);

    expect([await statusOf('job-3'), await statusOf('absent')]).toEqual([200, 404]);
    const find = (exact: string) =>
      client.request('GET', '/v1/events', { query: { topic, exact } });
    expect(await find('key-3')).toMatchObject({ data: [{ eventId: 'job-3' }] });
    expect(await find('absent')).toMatchObject({ data: [], nextCursor: null });
  });
});
