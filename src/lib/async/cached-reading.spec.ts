import { CachedReading } from './cached-reading.js';

function setUp() {
  const kafka = { now: 0, reads: 0, answer: async (): Promise<number> => kafka.reads };
  const read = () => {
    kafka.reads += 1;
    return kafka.answer();
  };
  return { kafka, reading: new CachedReading(read, { clock: { monotonicMs: () => kafka.now } }) };
}

describe('a cached reading', () => {
  it('reads once for all callers of a second', async () => {
    const { kafka, reading } = setUp();
    expect(await Promise.all([reading.get(), reading.get()])).toEqual([1, 1]);
    kafka.now = 999;
    expect(await reading.get()).toBe(1);
    kafka.now = 1_000;
    expect(await reading.get()).toBe(2);
  });

  it('offers the last result while Kafka hangs, but not for ever', async () => {
    const { kafka, reading } = setUp();
    await reading.get();
    kafka.answer = () => new Promise(() => {});
    expect(await reading.peek(0, 1)).toBe(1);
    kafka.now = 300_000;
    expect(await reading.peek(0, 1)).toBeUndefined();
    expect(kafka.reads).toBe(2);
  });

  it('shares a failure, which replaces the last result', async () => {
    const { kafka, reading } = setUp();
    await reading.get();
    kafka.answer = () => Promise.reject(new Error('Kafka is down.'));
    expect(await reading.peek(0, 60_000)).toBeUndefined();
    await expect(reading.get()).rejects.toThrow('Kafka is down.');
    expect(kafka.reads).toBe(2);
  });
});

function simulation() {
  const state = {
    now: 0,
    reads: 0,
    errors: 0,
    answer: (): Promise<number> => Promise.resolve((state.reads += 1)),
  };
  const reading = new CachedReading(() => state.answer(), {
    clock: { monotonicMs: () => state.now },
    onError: () => (state.errors += 1),
  });
  return { state, reading };
}

describe('a costly reading', () => {
  it('reads once for many callers, and again after its rest', async () => {
    const { state, reading } = simulation();
    expect(await Promise.all([reading.recent(), reading.recent()])).toEqual([1, 1]);
    expect(await reading.recent()).toBe(1);
    state.now = 1_000;
    expect(await reading.recent()).toBe(2);
  });

  it('returns the last value while the source hangs', async () => {
    const { state, reading } = simulation();
    await reading.fresh();
    Object.assign(state, { now: 5_000, answer: () => new Promise(() => {}) });
    expect(await reading.recent()).toBe(1);
  });

  it('has no value after a failure, and reports a series of failures once', async () => {
    const { state, reading } = simulation();
    await reading.fresh();
    state.answer = () => Promise.reject(new Error('away'));
    await reading.fresh();
    await reading.fresh();
    expect([await reading.recent(), state.errors]).toEqual([undefined, 1]);
  });
});

describe('a reading for metrics', () => {
  it('is new while the server answers, and the last one while it hangs', async () => {
    const answers: ((value: number) => void)[] = [];
    const reading = new CachedReading(() => new Promise<number>((done) => void answers.push(done)));
    const first = reading.peek();
    answers[0]!(1);
    expect(await first).toBe(1);
    expect([await reading.peek(), await reading.peek(), answers.length]).toEqual([1, 1, 2]);
    answers[1]!(2);
    expect(await reading.peek()).toBe(2);
  });
});
