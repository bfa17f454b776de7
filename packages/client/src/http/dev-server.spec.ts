import { jest } from '@jest/globals';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { Connection, type ConnectionOptions } from './connection.js';
import { findDevServer } from './dev-server.js';

const url = 'http://127.0.0.1:8123';
let folder: string;
const file = () => join(folder, '.millrace/dev.json');
const record = (more = {}) =>
  writeFileSync(file(), JSON.stringify({ url, apiKey: 'mr_dev', pid: process.pid, ...more }), {
    mode: 0o600,
  });

/** Each call makes a request, and returns its address and its key. */
function sender(options: ConnectionOptions = {}) {
  const connection = new Connection({
    ...options,
    fetch: async (to, { headers }) =>
      Response.json([to, new Headers(headers).get('authorization')]),
  });
  return () => connection.attempt({ path: '' });
}

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'millrace-find-'));
  mkdirSync(join(folder, '.millrace'));
  jest.spyOn(process, 'cwd').mockReturnValue(join(folder, 'apps/shop'));
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

describe('a client beside millrace dev', () => {
  it('sends the local key only to the local address', async () => {
    record();
    expect(await sender()()).toEqual([url, 'Bearer mr_dev']);
    expect(await sender({ url: 'http://localhost:8123/' })()).toEqual([url, 'Bearer mr_dev']);
    expect(await sender({ apiKey: 'mr_own' })()).toEqual([url, 'Bearer mr_own']);
    for (const other of ['http://127.0.0.1:8124', `${url}/proxy`, 'https://millrace.example'])
      expect(await sender({ url: other })()).toEqual([other, null]);
  });

  it('waits while the server starts or is away', async () => {
    const send = sender();
    const waits = { transient: true, mayBeStored: false };
    record({ apiKey: undefined });
    await expect(send()).rejects.toMatchObject(waits);
    record();
    expect(await send()).toEqual([url, 'Bearer mr_dev']);
    rmSync(file());
    await expect(send()).rejects.toMatchObject(waits);
  });

  it.each(['cwd', 'getBuiltinModule'] as const)('works where process.%s throws', async (name) => {
    jest.spyOn(process, name).mockImplementation(() => {
      throw new Error('Not supported');
    });
    expect(await sender({ url })()).toEqual([url, null]);
  });

  it.each<[string, () => unknown]>([
    ['of another user', () => jest.spyOn(process, 'getuid').mockReturnValue(54_321)],
    ['that others may read', () => chmodSync(file(), 0o644)],
    ['of a process that has ended', () => record({ pid: 2 ** 30 })],
    ['that names another machine', () => record({ url: 'http://millrace.example:80' })],
    ['that is damaged', () => writeFileSync(file(), '{')],
  ])('ignores a file %s', (_, spoil) => {
    record();
    spoil();
    expect(findDevServer()).toBeUndefined();
  });
});
