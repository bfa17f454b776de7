import { tabulate, toMarkdown, type Observed } from './chaos-table.js';
import { checkDelivery, checkFiles, checkStoredOnce, type Acknowledged } from './check-delivery.js';
import { checkQueue } from './check-queue.js';
import { checkWebhook } from './check-webhook.js';

/** Three events of one key before the fault, and three during it. */
const events: Acknowledged[] = [0, 1, 2, 3, 4, 5].map((n) => ({
  messageId: `msg_${n}`,
  key: 'key-1-0',
  sequence: n,
  partition: 0,
  offset: n,
  sends: 1,
}));
const periods = [
  { fault: 'none', firstEvent: 0, stalled: [] },
  { fault: 'kill', firstEvent: 3, stalled: [] },
];

/** The real checkers, because the table reads their lines. */
const checkers: Readonly<Record<string, (came: Acknowledged[]) => readonly string[]>> = {
  stream: (came) => checkDelivery(events, came).faults,
  files: (came) => checkFiles(events, came),
  scheduled: (came) => checkStoredOnce(events, came),
  queue: (came) =>
    checkQueue(events, {
      ordered: true,
      received: came.map((event, at) => ({ ...event, askedAt: 4 * at, cameAt: 4 * at + 1 })),
      acks: came.map((event, at) => ({ ...event, sentAt: 4 * at + 2, okAt: 4 * at + 3 })),
    }),
  webhook: (came) =>
    checkWebhook(events, {
      ordered: true,
      attempts: came.map((event, at) => ({
        ...event,
        came: { place: 2 * at, ms: at },
        ended: { place: 2 * at + 1, ms: at },
        status: 200,
      })),
      deadLetters: [],
      disturbances: [],
    }).faults,
};

/** The events with these numbers arrive, one each second. */
function observe(kind: string, numbers: readonly number[]): Observed {
  const came = numbers.map((n) => events[n]!);
  const arrivals = came.map(({ messageId }, at) => ({ messageId, ms: 1000 * at }));
  return { kind, arrivals, violations: checkers[kind]!(came) };
}

describe('the table of a chaos run', () => {
  const clean = { acknowledged: 3, lost: 0, repeated: 0, outOfOrder: 0, pauseSeconds: 1 };

  describe.each(Object.keys(checkers))('for the kind %s', (kind) => {
    it.each([
      ['nothing', [0, 1, 2, 3, 4, 5], {}],
      ['a loss', [0, 1, 2, 3, 4], { lost: 1 }],
      ['repeats, which are no flow', [0, 1, 2, 3, 3, 3, 4, 5], { repeated: 2, pauseSeconds: 3 }],
      ['a reordering', [0, 1, 2, 3, 5, 4], { outOfOrder: 1 }],
    ])('counts %s in the row of the fault', (_, numbers, counted) => {
      expect(tabulate(events, periods, [observe(kind, numbers)])).toEqual([
        { fault: 'none', kind, ...clean },
        { fault: 'kill', kind, ...clean, ...counted },
      ]);
    });
  });

  it('shows the pause of one key while another one flows', () => {
    const twoKeys = events.map((event, n) => ({ ...event, key: n % 5 === 0 ? 'slow' : 'quick' }));
    const [, row] = tabulate(twoKeys, periods, [observe('stream', [0, 1, 2, 3, 4, 5])]);
    expect(row).toMatchObject({ pauseSeconds: 5 });
  });

  it('says of a kind whose flow did not return that it never did', () => {
    const observed = [observe('stream', [0, 1, 2, 3, 4, 5]), observe('queue', [0, 1])];
    const rows = tabulate(events, [{ fault: 'kill', firstEvent: 0, stalled: ['queue'] }], observed);
    expect(toMarkdown(rows).split('\n')).toEqual([
      '| fault | kind   | acknowledged | lost | repeated | out of order | seconds until flow is back |',
      '| ----- | ------ | ------------ | ---- | -------- | ------------ | -------------------------- |',
      '| kill  | stream | 6            | 0    | 0        | 0            | 1.0                        |',
      '| kill  | queue  | 6            | 4    | 0        | 0            | never                      |',
    ]);
  });
});

describe('the checker of events that are stored once', () => {
  it('detects a copy at another offset', () => {
    const copy = { ...events[0]!, offset: 6 };
    expect(checkStoredOnce(events, [...events, copy])).toEqual(['stored twice: key-1-0#0']);
  });
});

describe('the checker of files', () => {
  it("detects a stored event that is written twice, but allows a publisher's copy", () => {
    const [first] = events as [Acknowledged];
    expect(checkFiles(events, [...events, first])).toEqual(['twice: key-1-0#0 at 0/0']);
    expect(checkFiles(events, [...events, { ...first, offset: 6 }])).toEqual([]);
  });
});
