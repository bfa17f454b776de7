import * as fc from 'fast-check';

import { unpackRanges } from '#kits/telemetry/attempt-log/attempt-ranges.js';
import { HOUR_MS } from '#lib/time/units.js';
import type { LogRecord } from '#model/log/log-record.js';
import { cases } from '../../../../../test/support/property-cases.js';
import { folderOf } from '../../domain/layout.js';
import { until, WriterSimulation } from './testing/writer-simulation.js';

type Happening =
  | 'nothing'
  | 'fail'
  | 'freeze'
  | 'thaw'
  | 'usurp'
  | 'crowd'
  | 'append'
  | 'expire'
  | 'truncate'
  | 'recreate'
  | 'replicate'
  | 'forget';

const faults: readonly Happening[] = ['fail', 'freeze', 'thaw', 'usurp', 'crowd', 'append'];
const labelOf = ({ key }: LogRecord): string => String(key);
const matching = (records: readonly LogRecord[]) =>
  records.filter((each) => labelOf(each).startsWith('a'));

/** Lets one thing happen at each step of the writers. A writer that stays frozen has crashed. */
async function play(simulation: WriterSimulation, script: readonly Happening[]): Promise<void> {
  const left = [...script];
  const frozen: (() => void)[] = [];
  let failOver = simulation.replicate();
  const effects: Readonly<Record<Happening, () => unknown>> = {
    nothing: () => undefined,
    fail: () => Promise.reject(new Error('The call or its answer was lost.')),
    freeze: () => {
      simulation.startWriter();
      return new Promise<void>((thaw) => frozen.push(thaw));
    },
    thaw: () => frozen.shift()?.(),
    usurp: () => simulation.startWriter(),
    crowd: () => simulation.drafts.forEach(({ limit }) => limit?.onCrowded()),
    append: () => simulation.log.append('ab_aa'),
    expire: () => simulation.log.expire(4),
    truncate: () => simulation.log.truncate(7),
    recreate: () => simulation.log.recreate(),
    replicate: () => void (failOver = simulation.replicate()),
    forget: () => failOver(),
  };
  simulation.onStep = () => effects[left.shift() ?? 'nothing']();
  simulation.startWriter();
  try {
    do {
      simulation.log.append('aab_aabbba');
      await simulation.flush();
    } while (left.length > 0);
    for (const thaw of frozen) thaw();
    simulation.log.append('a');
    await simulation.flush();
  } finally {
    await simulation.stop();
  }
  await until(() => simulation.drafts.size === 0);
}

function expectListed({ objects, files, contents }: WriterSimulation): void {
  expect(files.map(({ url }) => url).sort()).toEqual([...objects.keys()].sort());
  expect(files.map(({ events }) => events)).toEqual(contents.map(({ length }) => length));
}

/** The attempt log reports exactly the events of each file. A file may have several attempts. */
function expectLogged({ attempts, objects, log }: WriterSimulation): void {
  const written = [...attempts.take().attempts].filter(({ status }) => status === 'delivered');
  for (const { file, ranges } of written) {
    const records = unpackRanges(Buffer.from(ranges, 'base64')).flatMap(({ offset, count }) =>
      log.history.filter((record) => record.offset >= offset && record.offset < offset + count),
    );
    expect(new Set(records.map(labelOf))).toEqual(new Set(objects.get(file!)));
  }
  expect(new Set(written.map(({ file }) => file))).toEqual(new Set(objects.keys()));
}

function expectTiled(simulation: WriterSimulation): void {
  const { files, contents, log, gaps } = simulation;
  expectListed(simulation);
  expectLogged(simulation);
  expect(gaps).toEqual([]);
  expect([...files.map((each) => each.fromOffset), log.endOffset]).toEqual([
    0,
    ...files.map((each) => each.toOffset),
  ]);
  const ranges = files.map(({ fromOffset, toOffset }) =>
    matching(log.history).filter(({ offset }) => offset >= fromOffset && offset < toOffset),
  );
  expect(contents).toEqual(ranges.map((range) => range.map(labelOf)));
}

const limits = fc.record({
  maxEvents: fc.integer({ min: 1, max: 9 }),
  maxBytes: fc.integer({ min: 1, max: 9 }),
  maxSeconds: fc.constantFrom(0.001, 86_400),
});
const scripts = (happenings: readonly Happening[]) =>
  fc.array(
    fc.oneof(
      { weight: 5, arbitrary: fc.constant<Happening>('nothing') },
      fc.constantFrom(...happenings),
    ),
    { maxLength: 120, size: 'max' },
  );

const TIMEOUT_MS = 300_000;

describe('the files of a partition', () => {
  it.each(['fail', 'freeze', 'usurp'] as const)(
    'tile the log after a %s at each step',
    async (fault) => {
      for (let step = 0; step < 30; step += 1) {
        const simulation = new WriterSimulation({ maxEvents: 3 });
        await play(simulation, [...Array<Happening>(step).fill('nothing'), fault]);
        expectTiled(simulation);
        expect(simulation.files.length).toBeGreaterThan(1);
      }
    },
    TIMEOUT_MS,
  );

  it.each(['fail', 'freeze', 'usurp'] as const)(
    'end before the same events of later hours after a %s at each step',
    async (fault) => {
      for (let step = 0; step < 30; step += 1) {
        const simulation = new WriterSimulation({}, true);
        for (const hour of [1, 1, 2, 1, 2, 4]) simulation.log.append('ab', hour * HOUR_MS);
        await play(simulation, [...Array<Happening>(step).fill('nothing'), fault]);
        expectTiled(simulation);
        expect(simulation.contents.slice(0, 2)).toEqual([
          ['a0', 'a2'],
          ['a4', 'a6', 'a8'],
        ]);
        expect(simulation.files.slice(0, 3).map(({ folder }) => folder)).toEqual(
          [1, 2, 4].map((hour) => folderOf('hour', hour * HOUR_MS)),
        );
      }
    },
    TIMEOUT_MS,
  );

  it(
    'tile the log and keep their limits, whatever happens to their writers',
    () =>
      fc.assert(
        fc.property(limits, scripts(faults), async (settings, script) => {
          const simulation = new WriterSimulation(settings);
          await play(simulation, script);
          expectTiled(simulation);
          const largest = Math.max(...simulation.files.map(({ events }) => events));
          expect(largest).toBeLessThanOrEqual(Math.min(settings.maxEvents, settings.maxBytes));
        }),
        { numRuns: cases(300) },
      ),
    TIMEOUT_MS,
  );

  it(
    'are listed with each event once, although the store forgets its last commits',
    () =>
      fc.assert(
        fc.property(
          limits,
          scripts([...faults, 'replicate', 'forget']),
          async (settings, script) => {
            const simulation = new WriterSimulation(settings);
            await play(simulation, script);
            expect(simulation.contents.flat()).toEqual(
              matching(simulation.log.history).map(labelOf),
            );
          },
        ),
        { numRuns: cases(300) },
      ),
    TIMEOUT_MS,
  );

  it(
    'hold each event once, unless a gap reports that retention took it',
    () =>
      fc.assert(
        fc.property(limits, scripts([...faults, 'expire']), async (settings, script) => {
          const simulation = new WriterSimulation(settings);
          await play(simulation, script);
          expectListed(simulation);
          const kept = matching(simulation.log.history).filter(
            ({ offset }) => !simulation.gaps.some(({ from, to }) => offset >= from && offset < to),
          );
          expect(simulation.contents.flat()).toEqual(kept.map(labelOf));
        }),
        { numRuns: cases(300) },
      ),
    TIMEOUT_MS,
  );

  it(
    'hold no event twice, and all that a cut or recreated log has now',
    () =>
      fc.assert(
        fc.property(
          limits,
          scripts([...faults, 'truncate', 'recreate']),
          async (settings, script) => {
            const simulation = new WriterSimulation(settings);
            await play(simulation, script);
            expectListed(simulation);
            const written = simulation.contents.flat();
            expect(written).toEqual([...new Set(written)]);
            expect(written).toEqual(
              expect.arrayContaining(matching(simulation.log.records).map(labelOf)),
            );
          },
        ),
        { numRuns: cases(300) },
      ),
    TIMEOUT_MS,
  );
});
