import { withSession } from '#lib/database/session.js';
import { HealthRegistry } from '#lib/health/health-registry.js';
import { eventually } from '../../support/eventually.js';
import { testBed, type TestBed } from '../../support/module-app.js';
import { idsOf, QueuesApp } from './queues-app.js';

let bed: TestBed;
let app: QueuesApp;

beforeAll(async () => {
  bed = await testBed();
  app = await QueuesApp.start(bed);
});
afterAll(async () => {
  await app.stop();
  await bed.database.drop();
});

const run = (sql: string) => withSession(bed.database.url, (session) => session.query(sql));
const readiness = async () =>
  JSON.stringify(await app.app.get(HealthRegistry, { strict: false }).readiness());

describe('a partition whose checkpoints Postgres refuses', () => {
  it('is reported, stops no other partition or queue, and loses nothing', async () => {
    const queue = await app.createQueue((await app.createTopic({ partitions: 2 })).name);
    const other = await app.createQueue((await app.createTopic()).name);
    const [bad, good] = [{ partitionkey: 'a' }, { partitionkey: 'd' }];
    await app.publish(queue, 'a', bad);
    await app.publish(queue, 'b', good);
    const [a, b] = (await app.receive(queue, 2)).toSorted((x, y) => x.partition - y.partition);
    expect(idsOf([a!, b!])).toEqual(['a', 'b']);
    await run(`ALTER TABLE queues.partition_floors ADD CONSTRAINT refused
      CHECK (topic <> '${queue.topic}' OR partition <> 0 OR sequence <= 1) NOT VALID`);

    const json = { receipts: [a!.receipt] };
    const ack = app.client.call('POST', `/v1/queues/${queue.id}/ack`, { json });
    await eventually(readiness, (text) => text.includes('1 partition is not served'));
    expect(await readiness()).not.toContain('cannot be saved');
    expect(await app.settle(queue, 'ack', [b!])).toEqual(['ok']);
    for (const each of [queue, other]) {
      await app.publish(each, 'c', good);
      const messages = await eventually(
        async () =>
          (await app.poll(each, { waitSeconds: 1 })).filter(({ event }) => event['id'] === 'c'),
        ({ length }) => length > 0,
      );
      expect(await app.settle(each, 'ack', messages)).toEqual(['ok']);
    }
    expect(JSON.stringify((await ack).body)).not.toContain('"ok":true');

    await run(`ALTER TABLE queues.partition_floors DROP CONSTRAINT refused`);
    await eventually(
      () => app.settle(queue, 'ack', [a!]),
      ([result]) => result === 'ok',
    );
    await app.publish(queue, 'e', bad);
    expect(idsOf(await app.receive(queue, 1))).toEqual(['e']);
  });
});
