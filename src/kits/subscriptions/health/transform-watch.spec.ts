import { jest } from '@jest/globals';
import { Logger } from '@nestjs/common';

import { TaskRunner } from '#lib/async/task-runner.js';
import type { HealthState } from '#lib/health/health-registry.js';
import { EventData } from '#model/events/event-data.js';
import { shapeEvent } from '#model/events/transform/transform.js';
import { TransformWatch } from './transform-watch.js';

afterEach(() => void jest.restoreAllMocks());

it("warns once of a topic's stored near miss, and of an unmatched path until it matches", async () => {
  const warn = jest.spyOn(Logger.prototype, 'warn').mockReturnValue();
  const topic = { uid: '1', name: 'orders', customerTransform: { omit: ['data.margin'] } };
  const topics = { values: () => [topic], onChange() {} };
  let check!: () => Promise<HealthState>;
  const health = { register: (_: string, given: typeof check) => (check = given) };
  void new TransformWatch(
    topics as never,
    { onChange() {} } as never,
    health as never,
    new TaskRunner(),
  );
  const read = (data: object) =>
    shapeEvent(topic.customerTransform, { data: EventData.json(data) } as never);
  const warning = { ok: true, detail: expect.stringMatching(/^Warning: (?!.*(margin|orders))/) };

  expect([await check(), await check()]).toEqual([warning, warning]);
  topic.customerTransform = { omit: ['margin'] };
  expect(await check()).toEqual({ ok: true });
  for (let count = 0; count < 20; count += 1) read({ id: count });
  expect(await check()).toEqual(warning);
  read({ margin: 1 });
  expect(await check()).toEqual({ ok: true });
  expect(warn.mock.calls.flat()).toEqual([
    expect.stringMatching(/"orders".*"data.margin" begins with/),
    expect.stringMatching(/"orders".*"margin" has matched nothing/),
  ]);
});

it("logs a tenant's unmatched paths once, and counts only its stored near misses", async () => {
  const warn = jest.spyOn(Logger.prototype, 'warn').mockReturnValue();
  const subscriptions = Object.assign(new Map(), { onChange() {} });
  let check!: () => Promise<HealthState>;
  const watch = new TransformWatch(
    { values: () => [], onChange() {} } as never,
    subscriptions as never,
    { register: (_: string, given: typeof check) => (check = given) } as never,
    new TaskRunner(),
  );
  const use = (tenant: string, id: string) => {
    const transform = { omit: [id] };
    subscriptions.set(id, { id, tenant, transform });
    for (let count = 0; count < 20; count += 1) shapeEvent(transform, {} as never);
    watch.used(id);
    return check();
  };

  for (const id of ['a', 'b', 'c']) expect(await use('acme', id)).toEqual({ ok: true });
  await use('other', 'd');
  expect(warn).toHaveBeenCalledTimes(2);
  expect(await use('acme', 'data.margin')).toHaveProperty('detail');
});
