import * as fc from 'fast-check';

import { cases } from '../../../test/support/property-cases.js';
import { LaneSimulation, type SimulationOptions } from './testing/lane-simulation.js';
import { STEPS } from './testing/lane-steps.js';
import { checkLane } from './testing/check-lane.js';

/** What happens, and a number with the details. */
type Step = readonly [string, number];

const scripts = (names: readonly string[]): fc.Arbitrary<readonly Step[]> => {
  const weighted = names.map((name) => ({
    weight: STEPS[name]?.[0] ?? 1,
    arbitrary: fc.constant(name),
  }));
  const step = fc.tuple(fc.oneof(...weighted), fc.nat({ max: 2_000 }));
  return fc.array(step, { maxLength: 200, size: 'max' });
};

const options: fc.Arbitrary<SimulationOptions> = fc.record({
  ordered: fc.boolean(),
  maxPending: fc.integer({ min: 1, max: 8 }),
  concurrency: fc.integer({ min: 1, max: 4 }),
  hasTenants: fc.boolean(),
});

const play = (chosen: SimulationOptions, script: readonly Step[]): void => {
  const simulation = new LaneSimulation(chosen);
  for (const [name, n] of script) {
    STEPS[name]?.[1](simulation, n);
    checkLane(simulation.lane);
  }
  simulation.comeToRest();
};

/**
 * Searches for a script that breaks a promise. Each run leaves out some steps, so
 * the others happen more often.
 * @returns the script, with the seed that finds it again; undefined: there is none
 */
const broken = (names: readonly string[]): Promise<string | undefined> => {
  const never = fc.subarray([...names], { maxLength: Math.floor(names.length / 2) });
  const holds = fc.property(options, scripts(names), never, (chosen, script, left) => {
    play(
      chosen,
      script.filter(([name]) => !left.includes(name)),
    );
  });
  const numRuns = cases(800);
  const plugins = [fc.defaultReporter({ includeErrorInReport: true })];
  return fc.assert(holds, { numRuns, plugins }).then(
    () => undefined,
    ({ message }: Error) => message,
  );
};

/** Offsets 0 and 2 are running. The filter has rejected 1, which has the key of 2. */
const MISSED = 'publish:64 rematch:0 publish:555 catchUp:0 publish:744 readLive:1118 send:28';

/** Scripts that once broke a promise. */
const FOUND: readonly (readonly [string, Partial<SimulationOptions>, string])[] = [
  [
    'a delivery restored from its row is not sent again when the reader reaches it',
    {},
    'publish readLive catchUp send fail store crash',
  ],
  [
    'a delivery restored as dead is not sent again when the reader reaches it',
    {},
    'publish catchUp readLive send refuse store crash',
  ],
  [
    'a row stays as done while another subscription holds the floor before its event',
    {},
    'publish holdFloor readLive catchUp send fail store send succeed store catchUp store crash',
  ],
  [
    'the end of a row is stored even if the first checkpoint with it was rejected',
    {},
    'publish holdFloor readLive catchUp send fail store send succeed begin refuseToStore publish readLive catchUp store crash',
  ],
  [
    'a delivery that fails while it is being stored as queued keeps its record',
    { ordered: true, maxPending: 2 },
    'publish publish catchUp readLive send fail readLive send begin succeed send publish:667 fail',
  ],
  [
    'a delivery that is no longer queued leaves no queued ones behind it',
    { ordered: true, maxPending: 3 },
    'publish catchUp readLive send fail publish readLive time:110 time:820 publish',
  ],
  [
    'no delivery is queued behind one of its key that has no row',
    { ordered: true, maxPending: 3, concurrency: 1 },
    'publish publish readLive:13 publish catchUp:77 send publish succeed send catchUp fail readLive time:840 publish publish',
  ],
  [
    'a dead letter is retried although its event waits behind one that the row limit blocks',
    { ordered: true },
    'publish publish readLive:1 catchUp:1 send refuse',
  ],
  [
    'a dead letter is retried before its lane learns that it was stored',
    {},
    'catchUp publish readLive send refuse begin apply refuseToStore retryAllDead takeManualRetries',
  ],
  [
    'the lane does not wait for a dropped event that is resent',
    {},
    'publish readLive catchUp resend halt',
  ],
  [
    'the lane does not wait for a dropped event that compaction removes',
    {},
    'publish readLive catchUp breakOff compact',
  ],
  ['events read before a gap are still delivered', {}, 'publish readLive catchUp expire:2'],
  [
    'events that were delivered before a gap are not delivered again',
    { concurrency: 2 },
    'publish publish catchUp readLive:785 expire:185 send:247 breakOff succeed:7',
  ],
  [
    'later events of a key still wait for one that was queued before a jump',
    { ordered: true, maxPending: 3 },
    'catchUp publish readLive send fail publish readLive rematch:19',
  ],
  [
    'rows of a former incarnation come before all present ones',
    { ordered: true, maxPending: 3 },
    'remake:202 publish readLive:1205 readLive catchUp:22 send fail store remake:741 publish publish:208 publish',
  ],
  ['a new log starts with a gap if it has already lost events', {}, 'store remake:291'],
  [
    'a truncated log leaves a gap for lanes that had not read that far',
    {},
    'publish readLive store cut:323',
  ],
  [
    'an event at a reused offset of a truncated log is delivered, whatever row the lost event has',
    {},
    'catchUp publish holdFloor readLive send refuse store cut:3 publish',
  ],
  [
    'reading again after a crash does not look like a truncated log',
    {},
    'publish catchUp store cut publish readLive:1 probe:1001 fail store crash send readLive succeed store crash',
  ],
  [
    'a second crash does not repeat what the first owner delivered',
    {},
    'publish publish readLive:33 catchUp:105 probe:1001 succeed store crash catchUp:125 full store crash',
  ],
  [
    'an event that fails after a filter changed stays a dead letter, although it was delivered before',
    { concurrency: 2 },
    'publish publish publish catchUp readLive:994 send:10 succeed succeed send time:990 store succeed rematch:55 catchUp send refuse',
  ],
  [
    'a dead letter is not sent again if a filter changes during a checkpoint',
    { maxPending: 2 },
    'store remake:10 readLive:913 send refuse store time:990 begin rematch:1',
  ],
  [
    'a lane goes back from a seek if the log is truncated below it and grows again',
    {},
    'publish catchUp readLive publish store seek:2 crash takeSeek store takeSeek cut:7',
  ],
  [
    'a retry waits for an earlier event of its key that only a newer filter matches',
    { ordered: true, concurrency: 2 },
    `${MISSED} fail:1683 rematch:26`,
  ],
  [
    'that retry also waits under the next owner, whatever made the lane stay behind',
    { ordered: true, concurrency: 2 },
    `${MISSED} fail:1683 rematch:26 full store crash time:1490 time:1490 send:2`,
  ],
  [
    'that retry also waits if only the next owner learns of the filter',
    { ordered: true, concurrency: 2 },
    `${MISSED} fail:1683 store rematch:26 crash time:1490 time:1490 send:2`,
  ],
  [
    'an attempt that runs while a filter changes gives way to an earlier event if it fails',
    { ordered: true, maxPending: 4, concurrency: 2 },
    `${MISSED} rematch:26 catchUp:3 fail:1 time:1490 send:2`,
  ],
];

const parse = (script: string): readonly Step[] =>
  script.split(' ').map((word) => {
    const [name = '', n = '0'] = word.split(':');
    return [name, Number(n)];
  });

const LOSSES = ['compact', 'damage', 'expire', 'cut', 'remake'];
const AGAIN = ['resend', 'rematch', 'seek', 'takeSeek'];
const common = Object.keys(STEPS).filter((name) => ![...LOSSES, ...AGAIN, 'crash'].includes(name));

/** LaneSimulation and its ledger check the promises at each step, and that all work ends. */
describe('a lane keeps its promises', () => {
  it('while attempts fail, it falls behind, is paused, and checkpoints get lost', async () => {
    expect(await broken(common)).toBeUndefined();
  });

  it('when its owners crash at any moment', async () => {
    expect(await broken([...common, 'crash'])).toBeUndefined();
  });

  it('when events are resent, replayed, or matched by a newer filter', async () => {
    expect(await broken([...common, ...AGAIN, 'crash'])).toBeUndefined();
  });

  it('when the log loses its start, its middle, its end or all of it, and parts are damaged', async () => {
    expect(await broken([...common, ...LOSSES, 'crash'])).toBeUndefined();
  });

  it.each(FOUND)('so that %s', (_, chosen, script) => {
    const all = { ordered: false, maxPending: 1, concurrency: 1, ...chosen };
    expect(() => play(all, parse(script))).not.toThrow();
  });

  it('so that a changed schedule applies to waiting events, under any owner', () => {
    const simulation = new LaneSimulation({ ordered: false, maxPending: 1, concurrency: 1 });
    for (const [name, n] of parse('publish readLive catchUp send fail store')) {
      STEPS[name]?.[1](simulation, n);
    }
    const failedAt = simulation.now;
    expect(simulation.lane.nextDue).toBe(failedAt + 300);
    const backoffs = [[20], [9_000, 1], []];
    const due = backoffs.map((backoffsMs) => {
      simulation.reschedule(...backoffsMs);
      const before = simulation.lane.nextDue;
      simulation.crash();
      expect(simulation.lane.nextDue).toBe(before);
      return before;
    });
    expect(due).toEqual([failedAt + 20, failedAt + 9_000, failedAt]);
    simulation.comeToRest();
  });

  it('when all of that happens together', async () => {
    expect(await broken(Object.keys(STEPS))).toBeUndefined();
  });
});
