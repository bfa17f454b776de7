import { setImmediate as turn } from 'node:timers/promises';

import { jest } from '@jest/globals';
import { Logger } from '@nestjs/common';

import { WatchedStore } from './watched.store.js';

afterEach(() => jest.restoreAllMocks());

describe('a stream with watchers', () => {
  it('is stored again after a failure, but not after a success', async () => {
    const warn = jest.spyOn(Logger.prototype, 'warn').mockReturnValue();
    const query = jest.fn(async () => []).mockRejectedValueOnce(new Error('Postgres is down.'));
    const store = new WatchedStore({ query } as never, { onFailover() {} } as never);
    for (let watchers = 0; watchers < 3; watchers += 1) {
      store.note('uid');
      await turn();
    }
    expect(query).toHaveBeenCalledTimes(2);
    expect(warn).toHaveBeenCalledWith(expect.stringContaining('Postgres is down.'));
  });
});
