import { WakeUp } from './wake-up.js';

const HOUR = 3_600_000;

describe('a wake-up', () => {
  it('ends a running wait', async () => {
    const wakeUp = new WakeUp();
    const waiting = wakeUp.wait(HOUR);
    wakeUp.wake();
    await expect(waiting).resolves.toBeUndefined();
  });

  it('before a wait ends this wait, but not the next', async () => {
    const wakeUp = new WakeUp();
    wakeUp.wake();
    await wakeUp.wait(HOUR);
    const stop = new AbortController();
    let ended = false;
    const second = wakeUp.wait(HOUR, stop.signal).then(() => (ended = true));
    await Promise.resolve();
    expect(ended).toBe(false);
    stop.abort();
    await second;
  });

  it('is not needed after the maximum time', async () => {
    await expect(new WakeUp().wait(1)).resolves.toBeUndefined();
  });
});
