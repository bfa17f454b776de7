import { LatestReading } from './latest-reading.js';

describe('the latest reading', () => {
  it('is new while the server answers, and the last one while it hangs', async () => {
    const answers: ((value: number) => void)[] = [];
    const reading = new LatestReading(() => new Promise<number>((done) => void answers.push(done)));
    const first = reading.get();
    answers[0]!(1);
    expect(await first).toBe(1);
    expect([await reading.get(), await reading.get(), answers.length]).toEqual([1, 1, 2]);
    answers[1]!(2);
    expect(await reading.get()).toBe(2);
  });
});
