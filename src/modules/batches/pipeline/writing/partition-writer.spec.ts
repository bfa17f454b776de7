import { LogUnavailable } from '#kafka/client/log.errors.js';
import { Semaphore } from '#lib/async/semaphore.js';
import { HOUR_MS } from '#lib/time/units.js';
import { headerOf } from '../../../../../test/support/foreign-record.js';
import { folderOf, hourOf } from '../../domain/layout.js';
import { floorOf } from '../../domain/progress.js';
import { SpoolFailed } from '../../domain/writer.errors.js';
import { until, WriterSimulation, type Step } from './testing/writer-simulation.js';

describe('a partition writer', () => {
  let simulation: WriterSimulation;
  afterEach(() => simulation.stop());

  const start = (...settings: ConstructorParameters<typeof WriterSimulation>): void => {
    simulation = new WriterSimulation(...settings);
    simulation.startWriter();
  };
  const crashAt = async (wanted: Step): Promise<void> => {
    await new Promise((reached) => {
      simulation.onStep = (step) => step === wanted && new Promise(() => reached(step));
    });
    simulation.onStep = () => undefined;
    await simulation.stop();
  };
  const at = (time: string): number => Date.parse(`2026-10-25T${time}Z`);
  const hours = () => simulation.files.map(({ url }) => /hour=(\d+)/.exec(url)![1]);

  it('writes the last events before a quiet time', async () => {
    start({ maxSeconds: 0.01 });
    simulation.log.append('aa', at('09:59'));
    await until(() => simulation.files.length === 1);
    expect(simulation.files[0]!.url).toMatch(
      /^date=2026-10-25\/hour=09\/p0-0{16}-0{15}2-[0-9a-f]{12}\.ndjson\.gz$/,
    );
  });

  it('waits for its turn to acquire, and fences nobody if it has left the group by then', async () => {
    simulation = new WriterSimulation();
    const turns = new Semaphore(1);
    const takeTurn = () => turns.acquire(60_000, new AbortController().signal);
    const other = await takeTurn();
    const late = simulation.startWriter(turns);
    await until(() => turns.hasWaiters);
    simulation.startWriter();
    other!.release();
    (await takeTurn())!.release();
    await late.stop();
    expect(late.floor).toBeUndefined();
  });

  it("shows Kafka's error until it reads again", async () => {
    simulation = new WriterSimulation();
    const { log } = simulation;
    const read = log.read.bind(log);
    log.read = () => {
      throw new LogUnavailable('no leader');
    };
    const writer = simulation.startWriter();
    await until(() => writer.readError !== undefined);
    expect(writer.readError).toContain('no leader');
    log.read = read;
    await until(() => writer.readError === undefined);
  });

  describe('that decodes', () => {
    const startDecoding = (...settings: ConstructorParameters<typeof WriterSimulation>) => {
      simulation = new WriterSimulation(...settings);
      simulation.decodes = true;
      simulation.startWriter();
      return simulation;
    };

    it('writes the events before the first unknown schema, and waits there', async () => {
      const { log, registry } = startDecoding({ maxSeconds: 0.01 });
      registry.cached.add('x');
      registry.isAway = true;
      log.append('x_yxx');
      await until(() => simulation.files.length > 0 && registry.failures > 3);
      expect(simulation.contents).toEqual([['ax0']]);
      expect(floorOf(simulation.progress)).toBeLessThanOrEqual(2);
      expect(simulation.health).not.toHaveProperty('error');
      registry.isAway = false;
      await simulation.flush();
      expect(simulation.contents.flat()).toEqual(['ax0', 'ay1', 'ax2', 'ax3']);
      expect(registry.failures).toBe(0);
    });

    it("waits only for its tenant's schemas, also when it reads a range again", async () => {
      simulation = new WriterSimulation({ maxEvents: 2 });
      const { log, registry } = simulation;
      simulation.subscription = { ...simulation.subscription, tenant: 'acme' };
      simulation.decodes = true;
      registry.cached.add('x');
      registry.isAway = true;
      for (const letter of 'xyxyxz')
        log.append(letter, 0, [headerOf('ce_tenant', letter === 'y' ? 'other' : 'acme')]);
      simulation.startWriter();
      await crashAt('after seal');
      simulation.startWriter();
      await until(() => simulation.files.length > 0 && registry.failures > 3);
      registry.isAway = false;
      await simulation.flush();
      expect(simulation.contents).toEqual([
        ['ax0', 'ax2'],
        ['ax4', 'az5'],
      ]);
      expect(registry.cached).not.toContain('y');
    });

    it.each<Step>(['after seal', 'after write'])(
      'reads a range as it was sealed, after a crash %s, an outage and a change to raw',
      async (step) => {
        const { log, registry } = startDecoding({ maxEvents: 5 });
        log.append('xxuxya');
        await crashAt(step);
        registry.cached.delete('y');
        registry.isAway = true;
        simulation.decodes = false;
        simulation.startWriter();
        await until(() => registry.failures > 3);
        expect(simulation.files).toEqual([]);
        registry.isAway = false;
        await simulation.flush();
        expect(simulation.contents).toEqual([['ax0', 'ax1', 'au2', 'ax3', 'ay4'], ['a5']]);
        expect([simulation.objects.size, registry.undecodableEvents]).toEqual([2, 1]);
      },
    );
  });

  it('closes a batch while the topic still has its events', async () => {
    start();
    simulation.retentionSeconds = 0.03;
    simulation.log.append('aa');
    await until(() => simulation.files.length === 1);
    expect(simulation.contents).toEqual([['a0', 'a1']]);
  });

  it('closes an open batch when the retention is lowered', async () => {
    start();
    simulation.log.append('aa');
    await until(() => simulation.progress.openedAt !== null);
    simulation.retentionSeconds = 0;
    simulation.log.append('b');
    await until(() => simulation.files.length === 1);
    expect(simulation.contents).toEqual([['a0', 'a1']]);
  });

  it.each([
    ['leaves out what compaction has erased', { 'cleanup.policy': 'compact' }, ['a1'], []],
    ['leaves out what DeleteRecords has erased', { 'retention.ms': '-1' }, ['a1'], ['expired']],
    [
      'leaves out what was erased under a size limit',
      { 'retention.bytes': '9' },
      ['a1'],
      ['expired'],
    ],
    ['leaves out what was erased among old events', { 'retention.ms': '1' }, ['a1'], ['expired']],
  ])('%s while a batch was open', async (_, configs, labels, gaps) => {
    start();
    const { log } = simulation;
    log.configs = configs;
    log.append('aa', at('12:29'));
    await until(() => simulation.progress.openedAt !== null);
    if ('cleanup.policy' in configs) log.records.shift();
    else log.expire(1);
    simulation.now += 60_000;
    await simulation.flush();
    expect([simulation.contents, simulation.gaps.map(({ reason }) => reason)]).toEqual([
      [labels],
      gaps,
    ]);
  });

  it.each([
    ['retentionBytes', 600, '12:29'],
    ['retentionSeconds', 3_600, '11:45'],
  ] as const)('closes a batch before %s reaches its first event', async (limit, value, time) => {
    start();
    simulation[limit] = value;
    simulation.log.append('ab', at(time));
    await until(() => simulation.progress.openedAt !== null);
    expect(simulation.files).toEqual([]);
    simulation.now += 15_000;
    simulation.log.append('b', at(time));
    await until(() => simulation.files.length === 1);
    expect([simulation.contents, simulation.gaps]).toEqual([[['a0']], []]);
  });

  it('counts a backlog that it has not read yet towards retentionBytes', async () => {
    start();
    const { log, now } = simulation;
    simulation.retentionBytes = 7_000;
    // Each read takes 8 s, and returns three events.
    Object.defineProperty(simulation, 'now', { get: () => now + log.reads * 8_000 });
    log.append(`a${'b'.repeat(89)}`, at('12:29'));
    await until(() => simulation.files.length === 1);
    expect([simulation.contents, simulation.progress.rangeFrom]).toEqual([[['a0']], 9]);
  });

  it('logs a failed and a successful attempt of a file, without internal details', async () => {
    start({ maxEvents: 2 });
    let failures = 1;
    simulation.onStep = (step) => {
      if (step === 'before write' && failures-- > 0) throw new Error('a secret path');
    };
    simulation.log.append('aa');
    await until(() => simulation.files.length === 1);
    const file = simulation.files[0]!.url;
    expect([...simulation.attempts.take().attempts]).toMatchObject([
      { status: 'failed', file, error: { code: 'BATCHES.FILES_NOT_WRITTEN' } },
      { status: 'delivered', file },
    ]);
    await until(() => simulation.counts.events === 2);
  });

  it('does not let restarts delay a batch, or cut it short', async () => {
    start();
    simulation.log.append('aaaaaaaa');
    await until(() => simulation.progress.openedAt);
    await simulation.stop();
    simulation.now += 24 * HOUR_MS;
    simulation.startWriter();
    await until(() => simulation.files.length === 1);
    expect(simulation.files).toMatchObject([{ events: 8 }]);
  });

  it('makes no further files of late events, and no folder of the future', async () => {
    start({ maxEvents: 3 });
    for (const time of ['10:00', '03:00', '11:00', '02:00', '12:00', '01:00', '23:00'])
      simulation.log.append('a', at(time));
    await simulation.flush();
    expect(hours()).toEqual(['10', '11', '12']);
    expect(simulation.contents.map(({ length }) => length)).toEqual([2, 2, 3]);
  });

  it.each([
    ['hour', 72],
    ['day', 3],
    ['none', 1],
  ] as const)('cuts 72 hourly events by %s into %i files', async (partitionBy, count) => {
    const { files } = new WriterSimulation().subscription.settings;
    simulation = new WriterSimulation({ files: { ...files, partitionBy, successMarker: true } });
    const times = Array.from({ length: 72 }, (_, hour) => at('00:10') + (hour - 72) * HOUR_MS);
    for (const time of times) simulation.log.append('a', time);
    simulation.startWriter();
    await simulation.flush();
    expect(simulation.files).toHaveLength(count);
    expect(simulation.files.flatMap(({ folder, events }) => Array(events).fill(folder))).toEqual(
      times.map((time) => folderOf(partitionBy, hourOf(time))),
    );
  });

  it.each([
    ['a late event', at('03:00')],
    ['an event of next year', at('00:00') + 9_000 * HOUR_MS],
    ['an event without a timestamp', -1],
  ])('keeps %s with its neighbours, and the backlog in its hours', async (_, odd) => {
    start({ maxEvents: 3 });
    const [eight, nine, ten] = [at('08:00'), at('09:00'), at('10:00')];
    // The last one is in microseconds.
    for (const time of [eight, odd, eight, odd, nine, ten * 1000]) simulation.log.append('a', time);
    await simulation.flush();
    expect(hours()).toEqual(['08', '09', '10']);
    expect(simulation.contents.map(({ length }) => length)).toEqual([3, 2, 1]);
  });

  it('has 24 hours on a day on which clocks are set back', () => {
    start();
    const day = Array.from({ length: 25 }, (_, hour) => at('00:00') + hour * HOUR_MS);
    expect(new Set(day.map((hour) => folderOf('hour', hour).path)).size).toBe(25);
    expect(folderOf('day', day[23]!)).toEqual({ path: 'date=2026-10-25/', endsAt: day[24] });
  });

  it('passes hours while it is idle, but not before it has written its backlog', async () => {
    start({ maxEvents: 2 }, true);
    simulation.log.append('bbbbbbaa', at('08:00'));
    await until(() => simulation.progress.hour === at('12:00'));
    simulation.log.append('a', at('08:01'));
    await simulation.flush();
    expect(hours()).toEqual(['08', '12']);
  });

  it('moves its floor over events that do not match, so retention makes no gap of them', async () => {
    start();
    simulation.log.append('bb_b');
    await until(() => floorOf(simulation.progress) === 4);
    expect(simulation.objects.size).toBe(0);
  });

  it('keeps the range and filter of a seal when the definition changes', async () => {
    start({ maxEvents: 2 });
    simulation.log.append('abaabb');
    await crashAt('before write');
    const { filters, settings } = simulation.subscription;
    simulation.subscription = {
      ...simulation.subscription,
      settings: { ...settings, maxEvents: 1 },
      filters: [
        ...filters,
        { number: 2, from: { 0: 1 }, filter: { prefix: { partitionkey: 'b' } } },
      ],
    };
    simulation.startWriter();
    await simulation.flush();
    expect(simulation.contents).toEqual([['a0', 'a2'], ['b4'], ['b5']]);
  });

  it('applies a filter that it learns late to the events after its last file', async () => {
    start({ maxEvents: 1 });
    simulation.log.append('babb');
    await until(() => floorOf(simulation.progress) === 4);
    await simulation.stop();
    const filters = [
      ...simulation.subscription.filters,
      { number: 2, from: { 0: 0 }, filter: null },
    ];
    simulation.subscription = { ...simulation.subscription, filters };
    simulation.startWriter();
    await simulation.flush();
    expect(simulation.contents).toEqual([['a1'], ['b2'], ['b3']]);
  });

  it.each([
    ['before write', ['a2'], [{ reason: 'expired', from: 0, to: 2 }]],
    ['after write', ['a0', 'a1', 'a2'], []],
  ] as const)(
    'reports only what retention took from a file after a crash %s',
    async (step, labels, gaps) => {
      start({ maxEvents: 3 });
      simulation.log.append('aaa');
      await crashAt(step);
      simulation.log.expire(2);
      simulation.startWriter();
      await simulation.flush();
      expect(simulation).toMatchObject({
        contents: [labels],
        gaps,
        files: [{ events: labels.length }],
      });
    },
  );

  it('lists a sealed file although a seek came between, and then uses another name', async () => {
    start({ maxEvents: 2 });
    simulation.log.append('aa');
    await crashAt('after write');
    simulation.seek(0);
    simulation.startWriter();
    await simulation.flush();
    expect([simulation.files.length, simulation.objects.size]).toEqual([2, 2]);
  });

  it('reads nothing and holds no space in the spool while the destination is away', async () => {
    start({ maxEvents: 2 });
    await until(() => simulation.health);
    let failures = 0;
    simulation.onStep = (step) => {
      if (step !== 'before write' && step !== 'before probe') return;
      failures += 1;
      throw new Error('/a/path/of/the/server');
    };
    simulation.log.append('aaaaaa');
    await until(() => failures > 1);
    const { reads } = simulation.log;
    await until(() => failures > 5);
    expect([simulation.log.reads, simulation.drafts.size, floorOf(simulation.progress)]).toEqual([
      reads,
      0,
      0,
    ]);
    expect(simulation.health).toEqual({
      error: { code: 'BATCHES.FILES_NOT_WRITTEN', message: expect.not.stringContaining('path') },
    });
    simulation.onStep = () => undefined;
    await simulation.flush();
    expect([simulation.contents.flat().length, simulation.health]).toEqual([
      6,
      { conditionalWrites: true },
    ]);
  });

  it('reports no recovery until the spool works again', async () => {
    start();
    const isFailing = () => 'error' in simulation.health!;
    const seen: boolean[] = [];
    simulation.onStep = (step) => {
      if (step !== 'before append') return;
      if (seen.push(isFailing()) < 4) throw new SpoolFailed({ code: 'ENOSPC' });
    };
    simulation.log.append('a');
    await until(() => seen.length === 4 && !isFailing());
    expect(seen).toEqual([false, true, true, true]);
  });

  it('closes a batch early when the spool asks for it', async () => {
    start();
    simulation.log.append('a');
    await until(() => simulation.progress.openedAt);
    for (const { limit } of simulation.drafts) limit?.onCrowded();
    await until(() => simulation.files.length === 1);
    expect(simulation.contents).toEqual([['a0']]);
  });
});
