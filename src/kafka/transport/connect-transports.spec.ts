import { jest } from '@jest/globals';
import { Logger } from '@nestjs/common';

import { untilComplete } from './connect-transports.js';

describe('a start', () => {
  beforeEach(() => void jest.useFakeTimers());
  afterEach(() => void jest.useRealTimers().restoreAllMocks());

  it('waits for as long as the state tables advance, and then names the one that stands', async () => {
    const warn = jest.spyOn(Logger.prototype, 'warn').mockImplementation(() => {});
    const tables = { complete: () => new Promise<void>(() => {}), progress: 'keys at offset 0' };
    const outcome = untilComplete(tables).catch(String);
    for (const offset of [1, 2, 3, 3]) {
      tables.progress = `keys at offset ${offset}`;
      await jest.advanceTimersByTimeAsync(60_000);
    }
    expect(await outcome).toContain('nothing for 60 s: keys at offset 3.');
    expect(warn).toHaveBeenCalledTimes(3);
  });
});
