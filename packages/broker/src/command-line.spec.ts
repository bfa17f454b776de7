import { jest } from '@jest/globals';
import { Broker } from './broker.js';
import { parseCommandLine, UnusableCommandLine, type CommandLine } from './command-line.js';
import { startBroker } from './start-broker.js';

describe('the command line of a broker', () => {
  it('has default values', () => {
    expect(parseCommandLine(['--data-dir', 'd'])).toMatchObject({
      dataDir: 'd',
      port: 9092,
      fsync: 'always',
      defaultPartitions: 1,
      autoCreateTopics: true,
    });
  });

  it('describes a second listener, which offers only SCRAM', () => {
    const args = '--external [::]:9094 --external-users u --external-advertised kafka:19094';
    expect(parseCommandLine(['--data-dir', 'd', ...args.split(' ')])).toMatchObject({
      external: {
        host: '::',
        port: 9094,
        advertisedHost: 'kafka',
        advertisedPort: 19_094,
        sasl: { usersFile: 'u', mechanisms: ['SCRAM-SHA-256', 'SCRAM-SHA-512'] },
      },
    });
  });

  it.each([
    [['--help'], 'help'],
    [['-h', '--data-dir', 'd'], 'help'],
    [['--version'], 'version'],
  ])('can ask: %j', (args, question) => {
    expect(parseCommandLine(args)).toBe(question);
  });

  it.each([
    [[], '--data-dir is missing'],
    [['--data-dir', 'd', '--external', 'a:1'], 'needs --external and --external-users'],
    [['--data-dir', 'd', '--external', 'a', '--external-users', 'u'], 'must be host:port'],
    [['--data-dir', 'd', '--sync', 'always'], "Unknown option '--sync'"],
    [['--data-dir', 'd', 'more'], "Unexpected argument 'more'"],
    [['--data-dir', 'd', '--port', '65536'], '--port must be a whole number from 0 to 65535'],
    [
      ['--data-dir', 'd', '--partitions', '1e3'],
      '--partitions must be a whole number from 1 to 10000',
    ],
  ])('is rejected: %j', (args, words) => {
    expect(() => parseCommandLine(args)).toThrow(UnusableCommandLine);
    expect(() => parseCommandLine(args)).toThrow(words);
  });
});

describe('retention and compaction within 24 days of the start', () => {
  afterEach(() => {
    jest.useRealTimers();
    jest.restoreAllMocks();
  });

  it.each([
    ['run by default', [], true],
    ['do not run with --no-cleanup', ['--no-cleanup'], false],
  ])('%s', async (_title, flags, hasRun) => {
    const clean = jest.spyOn(Broker.prototype, 'clean');
    const line = parseCommandLine(['--data-dir', 'd', '--port', '0', ...flags]) as CommandLine;
    const { ignoresSignals: _signals, snapshots: _snapshots, ...options } = line;
    jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'setInterval', 'clearInterval'] });
    const broker = await startBroker({ ...options, dataDir: undefined });
    jest.advanceTimersByTime(24 * 86_400_000);
    await broker.stop();
    expect(clean.mock.calls.length > 0).toBe(hasRun);
  });
});
