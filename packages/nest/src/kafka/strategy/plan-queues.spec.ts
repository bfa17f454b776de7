import type { MessageHandler } from '@nestjs/microservices';

import { looksRandom, planQueues, queueIdOf } from './plan-queues.js';

const handler = (isEventHandler: boolean, millrace?: unknown, next?: MessageHandler) =>
  Object.assign(async () => {}, { isEventHandler, extras: { millrace }, next }) as MessageHandler;
const plan = (handlers: [string | RegExp, MessageHandler][], options = {}) =>
  planQueues('billing-server', new Map(handlers), options);

describe("the queues of a Nest server's handlers", () => {
  it('have valid ids, which differ for each group and topic', () => {
    const pairs = [
      ['a', 'b.c'],
      ['a.b', 'c'],
      ['a-b', 'c'],
      ['A', 'b.c'],
      ['a', 'B.c'],
      ['_', '_'],
      ['a', `${'t'.repeat(200)}1`],
      ['a', `${'t'.repeat(200)}2`],
    ] as const;
    const ids = pairs.map(([group, topic]) => queueIdOf(group, topic));
    expect(new Set(ids).size).toBe(pairs.length);
    for (const id of ids) expect(id).toMatch(/^[a-z0-9][a-z0-9._-]{0,63}$/);
    // A changed id would be a new queue, beside the old one with its retries and dead letters.
    expect(ids.slice(0, 2)).toEqual(['a.b.c', 'a-b-c-54712fb681']);
  });

  it('serve event handlers, and others only on request', () => {
    const moved = plan([
      ['events', handler(true)],
      ['left', handler(true, false)],
      ['requests', handler(false)],
      ['moved', handler(false, true)],
      ['chained', handler(true, undefined, handler(true, { concurrency: 3 }))],
      [/^audit\./, handler(true)],
    ]);
    expect(moved).toEqual([
      { topic: 'events', queueId: 'billing-server.events', options: {} },
      { topic: 'moved', queueId: 'billing-server.moved', options: {} },
      { topic: 'chained', queueId: 'billing-server.chained', options: { concurrency: 3 } },
    ]);
  });

  it.each<[string, Parameters<typeof plan>]>([
    ['Remove run.autoCommit', [[['a', handler(true)]], { run: { autoCommit: false } }]],
    ['only committed', [[['a', handler(true)]], { consumer: { readUncommitted: true } }]],
    ['options differ', [[['a', handler(true, true, handler(true, false))]]]],
    ['"retry" is unknown', [[['a', handler(true, { retry: {} })]]]],
    ['"payload" is unknown', [[['a', handler(true, { queue: { payload: 'event' } })]]]],
    ['A queue has one topic', [[[/a/, handler(true, true)]]]],
    [
      'also matches a',
      [
        [
          ['a', handler(true)],
          [/.*/g, handler(true)],
        ],
      ],
    ],
  ])('are refused with "%s"', (text, given) => {
    expect(() => plan(...given)).toThrow(text);
  });

  it('leave commits by hand alone if no handler moves', () => {
    expect(plan([['a', handler(true, false)]], { run: { autoCommit: false } })).toEqual([]);
  });

  it.each([
    ['billing-v2-server', 'billing', false],
    ['billing-server', 'billing-7d9f8-x2kq1', false],
    ['billing-7d9f8-x2kq1-server', 'billing-7d9f8-x2kq1', true],
    ['ws-1b4e28ba-2fa1-11d2-883f-0016d3cca427-server', 'host', true],
    ['ws-1798970697824-server', 'host', true],
    ['ws-0.5488135039273248-server', 'host', true],
  ])('take the group %s on %s for random: %s', (group, host, isRandom) => {
    expect(looksRandom(group, host)).toBe(isRandom);
  });
});
