import { IncomingMessage, ServerResponse } from 'node:http';
import { Socket } from 'node:net';
import { Registry } from 'prom-client';

import { goneSignalOf } from '#lib/http/client-gone.decorator.js';
import { Quotas, ShareUsedUp } from './quotas.js';

describe('scans that wait', () => {
  function start() {
    const quotas = new Quotas(new Registry());
    const places = Object.assign(quotas.of('waiting_scans'), { capacity: 4 });
    const release = Object.assign(quotas.of('scans'), { capacity: 4 }).take(['greedy'], 3)!;
    const scan = (key: string, gone = new AbortController().signal) =>
      quotas.scan([key], gone, () => Promise.resolve(key));
    return { places, release, scan };
  }

  it("are refused beyond their key's share, while another key scans", async () => {
    const { places, release, scan } = start();
    const waiting = [scan('greedy'), scan('greedy'), scan('greedy')];
    await expect(scan('greedy')).rejects.toThrow('waiting_scans');
    expect(await scan('other')).toBe('other');
    release();
    expect([await Promise.all(waiting), places.used]).toEqual([Array(3).fill('greedy'), 0]);
  });

  it('end without work when their client leaves', async () => {
    const { places, release, scan } = start();
    const response = Object.defineProperty(
      new ServerResponse(new IncomingMessage(new Socket())),
      'writableFinished',
      { value: false },
    );
    const waiting = scan('greedy', goneSignalOf(response));
    response.emit('close');
    release();
    await expect(waiting).rejects.toThrow(ShareUsedUp);
    expect(places.used).toBe(0);
  });
});
