import { cases, SEED } from '../../../../test/support/property-cases.js';
import { randomNumbers } from '../../../../test/support/random-numbers.js';
import { DEFAULT_LOG_CONFIG, type LogConfig } from './log-config.js';
import { type FsyncMode } from './log-types.js';
import { PartitionLog } from './partition-log.js';
import { StorageRuntime } from './storage-runtime.js';
import { KeyedLogLife } from './testing/keyed-log-life.js';
import { LogLife } from './testing/log-life.js';
import { SimulatedDisk } from './testing/simulated-disk.js';

const RUNS = cases(8);
const LIVES = 6;
const TIMEOUT_MS = 600_000;

interface Faults {
  /** A kill -9 instead of a power failure. */
  readonly kill?: boolean;
  /** Default `always`. */
  readonly fsync?: FsyncMode;
  readonly cleans?: boolean;
  readonly syncFailures?: number;
  readonly fullness?: number;
}

/** Runs a log and checks its promises. */
interface Life {
  /** The log's time, if it matters. */
  readonly now?: number;
  go(log: PartitionLog, isOver: () => boolean): Promise<void>;
  broken(log: PartitionLog): Promise<readonly string[]>;
}

interface Kind {
  readonly lifeOf: (random: () => number, faults: Faults) => Life;
  readonly segmentBytes: (random: () => number) => number;
  readonly config: Partial<LogConfig>;
}

const records: Kind = {
  lifeOf: (random, { kill = false, cleans = false, fsync = 'always' }) =>
    new LogLife(random, { cleans, keepsAll: kill || fsync === 'always' }),
  segmentBytes: (random) => 3_000 + Math.floor(random() * 30_000),
  config: { retentionMs: -1 },
};

const keys: Kind = {
  lifeOf: (random) => new KeyedLogLife(random),
  segmentBytes: (random) => 800 + Math.floor(random() * 4_000),
  config: { cleanupPolicy: 'compact', minCleanableDirtyRatio: 0, deleteRetentionMs: 5 },
};

/** Runs some logs over several lives that end badly. @returns the broken promises of one */
async function run(kind: Kind, faults: Faults): Promise<readonly string[]> {
  const broken: string[] = [];
  for (let seed = SEED; seed < SEED + RUNS; seed++) {
    broken.push(...(await runOne(kind, seed, faults)));
  }
  return broken;
}

async function runOne(kind: Kind, seed: number, faults: Faults): Promise<readonly string[]> {
  const random = randomNumbers(seed);
  const { kill = false, fsync = 'always' } = faults;
  const life = kind.lifeOf(random, faults);
  const segmentBytes = kind.segmentBytes(random);
  const config = { ...DEFAULT_LOG_CONFIG, ...kind.config, segmentBytes };
  let disk = new SimulatedDisk(random);
  for (let leaderEpoch = 0; leaderEpoch < LIVES; leaderEpoch++) {
    const here = disk;
    const tailCacheBytes = random() < 0.5 ? 0 : 100_000;
    const log = await PartitionLog.open({
      directory: '/log',
      config: () => config,
      leaderEpoch,
      fsync,
      fsyncIntervalMs: 1,
      clock: () => life.now ?? Date.now(),
      runtime: new StorageRuntime({ files: here, tailCacheBytes, maxOpenFiles: 3 }),
    });
    const broken = await life.broken(log);
    if (broken.length > 0) return [`seed ${seed}, life ${leaderEpoch}:`, ...broken];
    here.syncFailures = faults.syncFailures ?? 0;
    here.fullness = faults.fullness ?? 0;
    if (kill) here.operationsLeft = 1 + Math.floor(random() * 500);
    await life.go(log, () => here.isDead);
    const left = kill ? here.afterKill() : here.afterPowerCut(random() < 0.5);
    await log.close().catch(() => undefined);
    disk = left;
  }
  return [];
}

describe('a log keeps what it has acknowledged', () => {
  it.each<[string, Faults]>([
    ['power cuts', {}],
    ['power failures during cleaning', { cleans: true }],
    ['power failures and failing syncs', { cleans: true, syncFailures: 0.05 }],
    ['power failures on a full disk', { cleans: true, fullness: 0.15 }],
    ['all of these', { cleans: true, syncFailures: 0.03, fullness: 0.1 }],
    ['kill -9', { fsync: 'never', cleans: true, kill: true }],
    ['kill -9 on a full disk', { fsync: 'never', cleans: true, kill: true, fullness: 0.15 }],
  ])(
    'over %s',
    async (_name, faults) => {
      expect(await run(records, faults)).toEqual([]);
    },
    TIMEOUT_MS,
  );
});

describe('a log that syncs at intervals keeps its beginning without a gap', () => {
  it.each<[string, Faults]>([
    ['power cuts', {}],
    ['power failures during cleaning', { cleans: true }],
    ['failing syncs and a full disk', { cleans: true, syncFailures: 0.03, fullness: 0.1 }],
  ])(
    'over %s',
    async (_name, faults) => {
      expect(await run(records, { ...faults, fsync: 'interval' })).toEqual([]);
    },
    TIMEOUT_MS,
  );
});

describe('a compacted log keeps the latest record of each key', () => {
  it.each<[string, Faults]>([
    ['power cuts', {}],
    ['power failures and failing syncs', { syncFailures: 0.04 }],
    ['power failures on a full disk', { fullness: 0.1 }],
    ['all of these', { syncFailures: 0.03, fullness: 0.07 }],
    ['kill -9', { fsync: 'never', kill: true }],
    ['kill -9 on a full disk', { fsync: 'never', kill: true, fullness: 0.1 }],
  ])(
    'over %s',
    async (_name, faults) => {
      expect(await run(keys, faults)).toEqual([]);
    },
    TIMEOUT_MS,
  );
});
