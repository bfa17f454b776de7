import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { Broker } from '../broker.js';
import { append, openBroker } from '../fetch/testing/open-broker.js';
import { DEFAULT_SETTINGS } from '../settings.js';
import { readValues, temporaryDirectory } from '../storage/testing/log-fixture.js';
import { serveSnapshots } from './serve-snapshots.js';
import type { SnapshotFile } from './take-snapshot.js';

const failures: unknown[] = [];
let end = (): void => undefined;
afterEach(() => {
  end();
  if (failures.length > 0) throw failures.splice(0)[0];
});

async function serve(dataDir: string): Promise<void> {
  end = await serveSnapshots(dataDir, (error) => failures.push(error));
}

function send(dataDir: string, request: string) {
  const socket = connect(Number(readFileSync(join(dataDir, 'snapshot.port'), 'utf8')), '127.0.0.1');
  socket.on('error', () => undefined).write(request);
  return socket;
}

async function snapshotOf(dataDir: string) {
  const socket = send(dataDir, 'snapshot\n');
  const [line] = (await once(createInterface(socket), 'line')) as [string];
  return { socket, ...(JSON.parse(line) as { files: SnapshotFile[] }) };
}

function copyOf(dataDir: string, files: readonly SnapshotFile[]): string {
  const copy = temporaryDirectory();
  for (const { path, link, sizeBytes } of files) {
    mkdirSync(dirname(join(copy, path)), { recursive: true });
    writeFileSync(join(copy, path), readFileSync(join(dataDir, link)).subarray(0, sizeBytes));
  }
  return copy;
}

describe('a snapshot', () => {
  it('keeps its moment through appends, retention, compaction and the deletion of a topic', async () => {
    const broker = await openBroker();
    const { dataDir } = broker.settings;
    await serve(dataDir);
    const topics = {
      grows: { 'retention.ms': '-1' },
      expires: { 'retention.ms': '1' },
      compacts: { 'cleanup.policy': 'compact', 'max.compaction.lag.ms': '1' },
      goes: {},
    };
    for (const [name, configs] of Object.entries(topics)) {
      await broker.topics.create(name, 1, configs);
      for (const value of ['a=1', 'a=2']) await append(broker, `${name}/0`, [value]);
    }
    const valuesIn = ({ topics: all }: Broker, name: string) => readValues(all.logOf(name, 0)!);
    const { files } = await snapshotOf(dataDir);

    await append(broker, 'grows/0', ['a=3']);
    await broker.topics.delete(broker.topics.require('goes'));
    await broker.topics.logOf('compacts', 0)!.cleanOnce(Date.now() + 60_000);
    await broker.clean();
    expect(await valuesIn(broker, 'expires')).toEqual([]);
    expect(await valuesIn(broker, 'compacts')).toEqual(['a=2']);

    const restored = await Broker.open({ ...DEFAULT_SETTINGS, dataDir: copyOf(dataDir, files) });
    const found = await Promise.all(Object.keys(topics).map((name) => valuesIn(restored, name)));
    await restored.close();
    expect(found).toEqual(Object.keys(topics).map(() => ['a=1', 'a=2']));
  });

  it('has no other snapshot, lock or lost+found, and ends with its connection', async () => {
    const dataDir = temporaryDirectory();
    mkdirSync(join(dataDir, 'lost+found'));
    for (const name of ['broker.json', 'broker.lock', 'broker.json.tmp', 'lost+found/1'])
      writeFileSync(join(dataDir, name), '{}');
    await serve(dataDir);
    const [first, second] = [await snapshotOf(dataDir), await snapshotOf(dataDir)];
    expect(second.files).toMatchObject([{ path: 'broker.json', sizeBytes: 2 }]);
    first.socket.resetAndDestroy();
    while (readdirSync(join(dataDir, 'snapshots')).length > 1) await pause(5);
    expect(existsSync(join(dataDir, second.files[0]!.link))).toBe(true);
  });

  it('is not left by a killed broker, nor taken for another request', async () => {
    const dataDir = temporaryDirectory();
    mkdirSync(join(dataDir, 'snapshots/left'), { recursive: true });
    await serve(dataDir);
    const socket = send(dataDir, 'POST / HTTP/1.1\r\n\r\nsnapshot\n');
    await new Promise((resolve) => void socket.resume().once('close', resolve));
    expect(readdirSync(dataDir)).toEqual(['snapshot.port']);
  });
});
