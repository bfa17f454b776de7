import { Logger } from '@nestjs/common';
import { jest } from '@jest/globals';

import type { TopicView } from '#kafka/contracts/catalog.contracts.js';
import { HealthRegistry } from '#lib/health/health-registry.js';
import { signOfCopiedHeaders } from '#model/events/copied-headers.js';
import { FindCopiedHeaders } from '#modules/catalog/use-cases/find-copied-headers.js';
import { uniqueName } from '../../support/client.js';
import { produce } from '../../support/produce.js';
import { untilPasses } from '../../support/until-passes.js';
import { CatalogApp } from './catalog-app.js';

const copied = { key: 'word', value: '1', headers: { ce_partitionkey: 'order-1' } };
const own = { key: 'word', value: '1', headers: { ce_partitionkey: 'word' } };

describe('the warning about copied headers', () => {
  let catalog: CatalogApp;
  let topics: string[];

  beforeAll(async () => {
    catalog = await CatalogApp.start();
  });
  afterAll(() => catalog.stop());
  beforeEach(() => {
    topics = [];
  });
  afterEach(async () => {
    jest.restoreAllMocks();
    for (const topic of topics) await put(topic, { cloudEventsHeaders: 'trust' });
  });

  const put = (topic: string, json: object) =>
    catalog.client.must<TopicView>('PUT', `/v1/topics/${topic}`, { json });
  const signOf = async (topic: string, client = catalog.client) =>
    (await client.must<TopicView>('GET', `/v1/topics/${topic}`)).copiedHeaders;
  const look = () =>
    catalog.app.get(FindCopiedHeaders, { strict: false }).execute(new AbortController().signal);
  const health = async () => {
    const { checks } = await catalog.app.get(HealthRegistry, { strict: false }).readiness();
    return checks.find(({ name }) => name === 'copied-headers');
  };
  const linesAbout = (topic: string, spy: { mock: { calls: unknown[][] } }) =>
    spy.mock.calls.map(([line]) => String(line)).filter((line) => line.includes(topic));

  async function topicWith(records: Parameters<typeof produce>[2], settings: object = {}) {
    const topic = uniqueName('topic');
    topics.push(topic);
    await put(topic, { partitions: 1, ...settings });
    await produce([catalog.bed.broker], topic, records);
    return topic;
  }

  it('comes once, outlasts a restart, and ends when the operator trusts the headers', async () => {
    const warn = jest.spyOn(Logger.prototype, 'warn');
    const topic = await topicWith([own]);
    await look();
    expect(await signOf(topic)).toBeNull();

    await produce([catalog.bed.broker], topic, [own, copied, own]);
    await Promise.all([look(), look()]);
    expect(await signOf(topic)).toMatchObject({ attribute: 'partitionkey', offset: 2 });
    await catalog.restart();
    await look();
    expect(linesAbout(topic, warn)).toHaveLength(1);
    const detail = expect.stringMatching(/^Warning: The records of 1 /);
    await untilPasses(async () => expect(await health()).toMatchObject({ ok: true, detail }));
    expect((await put(topic, { cloudEventsHeaders: 'check' })).copiedHeaders).not.toBeNull();

    await put(topic, { cloudEventsHeaders: 'trust' });
    await produce([catalog.bed.broker], topic, [copied]);
    await look();
    expect(await signOf(topic)).toBeNull();
    await untilPasses(async () => expect(await health()).toBeUndefined());
  });

  it('is an error if tenants read the topic, who do not see it', async () => {
    const error = jest.spyOn(Logger.prototype, 'error');
    const topic = await topicWith([own]);
    const { key } = catalog.createKey({ tenant: 'acme', topics: [topic] });
    await produce([catalog.bed.broker], topic, [copied]);
    await look();
    const danger = expect.stringContaining("Tenants may be getting each other's data.");
    expect(linesAbout(topic, error)).toEqual([danger]);
    await untilPasses(async () => expect((await health())?.detail).toEqual(danger));
    expect(await signOf(topic, catalog.client.as(key))).toBeNull();
  });

  it('finds no sign once the log ignores the headers, although another reader has cached them', async () => {
    const topic = await topicWith([copied], { cloudEventsHeaders: 'trust' });
    const open = () => catalog.log.read({ topic, partition: 0, offset: 0 });
    const [before, after] = [open(), open()];
    const [held] = (await before.next()).records;
    catalog.log.setHeaderMode(topic, 'ignore');
    const [fresh] = (await after.next()).records;
    expect([held!, fresh!].map(signOfCopiedHeaders)).toEqual(['partitionkey', undefined]);
    await Promise.all([before.close(), after.close()]);
  });

  it('ends with `ignore`, also in an installation that has never run batch jobs', async () => {
    const topic = await topicWith([copied]);
    await look();
    expect(await put(topic, { cloudEventsHeaders: 'ignore' })).toMatchObject({
      copiedHeaders: null,
    });
  });

  it('reaches a quiet partition beside a busy one', async () => {
    const topic = await topicWith([{ ...copied, partition: 1 }], { partitions: 2 });
    for (let round = 0; round < 2; round += 1) {
      await produce([catalog.bed.broker], topic, [{ ...own, partition: 0 }]);
      await look();
    }
    expect(await signOf(topic)).toMatchObject({ partition: 1, offset: 0 });
  });
});
