import { jest } from '@jest/globals';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import { StateTables } from '#kafka/transport/state/state-tables.js';
import { eventually } from '../../support/eventually.js';
import { latch } from '../../support/labelled-receiver.js';
import { ModuleApp, startModules, testBed } from '../../support/module-app.js';

let definer: ModuleApp;
let reader: ModuleApp;

beforeAll(async () => {
  const bed = await testBed();
  definer = new ModuleApp(await startModules(bed, ['catalog', 'subscriptions']), bed);
  reader = new ModuleApp(await startModules(bed, ['streams']), bed);
});

afterAll(async () => {
  await Promise.all([definer.stop(), reader.stop()]);
  await definer.bed.database.drop();
});

describe('a process whose table of topics is behind', () => {
  it('knows the first topic that ignores headers before it knows its subscription', async () => {
    const topics = reader.app.get(StateTables, { strict: false }).of(topicsState);
    const isAsked = latch();
    // Its topics arrive only when it waits for them.
    topics.after = { caughtUp: () => isAsked.opened };
    const caughtUp = topics.caughtUp.bind(topics);
    jest.spyOn(topics, 'caughtUp').mockImplementation(() => (isAsked.open(), caughtUp()));
    const ignored: boolean[] = [];
    reader
      .tableOf(subscriptionsState)
      .onChange(() => ignored.push(reader.log.headerModeOf(topic) === 'ignore'));

    const topic = await definer.client.createTopic({
      openToTenants: false,
      cloudEventsHeaders: 'ignore',
    });
    await definer.client.must('POST', '/v1/subscriptions', {
      json: { id: 'results', topic, kind: 'stream' },
    });
    await eventually(() => ignored.length, Boolean);
    isAsked.open();
    expect(ignored[0]).toBe(true);
  });
});
