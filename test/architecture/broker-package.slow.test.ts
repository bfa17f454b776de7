import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

import { eventually } from '../support/eventually.js';
import { canListen, Command } from './support/broker-package/command.js';
import {
  packBroker,
  packedIn,
  promisedBy,
  type Manifest,
  type PackedBroker,
} from './support/broker-package/packed-broker.js';
import {
  documentedCode,
  JEST_IMPORT,
  LOG_IN,
  SIDE_BY_SIDE,
  START_AND_STOP,
  TYPED,
  TYPED_AWAITED,
  TYPED_COMMON_JS,
} from './support/broker-package/programs.js';
import { UserProject } from './support/broker-package/user-project.js';

const jest = resolve(import.meta.dirname, '../../node_modules/jest/bin/jest.js');

let directory: string;
let packed: PackedBroker;
let user: UserProject;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'millrace-package-'));
  packed = await packBroker(directory);
  user = await UserProject.create(join(directory, 'user'), packed);
  await user.write('start-and-stop.mjs', START_AND_STOP);
  await user.write('side-by-side.cjs', SIDE_BY_SIDE);
  await user.write('log-in.mjs', LOG_IN);
  await user.write('import.test.cjs', JEST_IMPORT);
  await user.write('typed.mts', TYPED);
  await user.write('typed.cts', TYPED_COMMON_JS);
  await user.write('awaited.cts', TYPED_AWAITED);
}, 180_000);

afterAll(async () => {
  user?.close();
  await rm(directory, { recursive: true, force: true });
});

describe('the package', () => {
  it.each([
    ['11', '[{"files":[{"path":"LICENSE"}]}]'],
    ['12', '{"millrace-broker":{"files":[{"path":"LICENSE"}]}}'],
  ])('is found in the output of npm %s', (_, output) => {
    expect(packedIn(output).files).toEqual([{ path: 'LICENSE' }]);
  });

  it('has all that its manifest and its documentation name, and is small', async () => {
    const { files, manifest, unpackedBytes } = packed;
    const examples = ['examples/orders.test.mjs', 'examples/jest.config.cjs'];
    const wanted = ['LICENSE', 'README.md', ...examples, ...promisedBy(manifest)];
    expect(files).toEqual(expect.arrayContaining(wanted));
    expect(Object.keys(manifest.dependencies)).toEqual(['@node-rs/crc32']);
    expect(unpackedBytes).toBeLessThan(1_000_000);
    expect(await packed.text('README.md')).not.toMatch(/\]\(\.\.?\//);
  });

  it('names the version of its dependency that Millrace is tested with', async () => {
    const own = await readFile(
      resolve(import.meta.dirname, '../../packages/kafka-protocol/package.json'),
      'utf8',
    );
    expect((JSON.parse(own) as Manifest).dependencies).toMatchObject(packed.manifest.dependencies);
  });
});

describe('a project that installed the package', () => {
  it('tests with node:test, from an ES module', async () => {
    const output = await user.node(['--test', '--test-reporter=tap', 'orders.test.mjs']);
    expect(output).toContain('# pass 1');
  });

  it('tests with Jest, from CommonJS and without flags', async () => {
    const output = await user.node([
      jest,
      '--config',
      'jest.config.cjs',
      '--cacheDirectory',
      '../cache',
    ]);
    expect(output).toContain('1 passed, 1 total');
  });

  it('imports the broker in Jest’s sandbox, with the flag for modules there', async () => {
    const config = `--config=${JSON.stringify({ testMatch: ['**/import.test.cjs'] })}`;
    const args = ['--experimental-vm-modules', jest, config, '--cacheDirectory', '../cache'];
    expect(await user.node(args)).toContain('1 passed, 1 total');
  });

  it('requires the broker from CommonJS, and runs two side by side', async () => {
    const output = await user.node(['side-by-side.cjs']);
    expect(JSON.parse(output)).toEqual([
      { topics: ['left'], wasOnDisk: true, isOnDisk: false },
      { topics: ['right'], wasOnDisk: true, isOnDisk: false },
    ]);
  });

  it('compiles with each moduleResolution, but not without a declaration that the export’s needs', async () => {
    const [missing, ...complete] = await user.typecheck([
      {
        moduleResolution: 'nodenext',
        programs: ['typed.mts'],
        missing: 'dist/types/broker/src/settings.d.ts',
      },
      { moduleResolution: 'nodenext', programs: ['typed.mts', 'typed.cts'] },
      { moduleResolution: 'node16', programs: ['typed.mts', 'awaited.cts'] },
      { moduleResolution: 'bundler', programs: ['typed.mts'] },
    ]);
    expect(missing).toContain('error TS');
    expect(complete).toEqual(['', '', '']);
  });

  it('loads two files of the package and the native checksum, nothing else', async () => {
    const scripts = await user.scriptsOf('start-and-stop.mjs');
    const own = scripts.filter((url) => /\/millrace-broker\/dist\//.test(url));
    const foreign = scripts.filter((url) => !own.includes(url));
    expect(own.length).toBe(2);
    expect(foreign).toEqual([expect.stringContaining('/node_modules/@node-rs/crc32/')]);
  });

  it('makes a user’s line as documented, with which somebody logs in', async () => {
    await user.write('make-user.mjs', documentedCode('pbkdf2Sync'));
    await user.write('users', await user.node(['make-user.mjs', 'bob'], {}, 'it: a secret\n'));
    expect(await user.node(['log-in.mjs', 'bob', 'it: a secret'])).toBe('[]\n');
    await expect(user.node(['log-in.mjs', 'bob', 'a secret'])).rejects.toThrow(
      'Authentication failed',
    );
  });

  it('starts the broker by the documented line, and ends it with its port free', async () => {
    const broker = await Command.start(user, ['ignore', 'pipe', 'inherit']);
    broker.child.kill('SIGTERM');
    expect(await broker.exited).toEqual([0, null]);
    expect(await canListen(broker.port)).toBe(true);
  });

  it('ends the broker when the pipe to who started it ends', async () => {
    const broker = await Command.start(user, ['pipe', 'pipe', 'inherit']);
    broker.child.stdin!.end();
    expect(await broker.exited).toEqual([0, null]);
    expect(await canListen(broker.port)).toBe(true);
  });

  it('starts the broker on an input that is over', async () => {
    const broker = await Command.start(user, ['pipe', 'pipe', 'inherit'], (child) => {
      child.stdin!.end('some words\n');
    });
    broker.child.kill('SIGTERM');
    expect(await broker.exited).toEqual([0, null]);
  });

  it('tells its port over IPC, and ends with that channel', async () => {
    const told: unknown[] = [];
    const broker = await Command.start(user, ['ignore', 'pipe', 'inherit', 'ipc'], (child) => {
      child.on('message', (message) => told.push(message));
    });
    await eventually(
      () => told,
      ({ length }) => length > 0,
    );
    expect(told).toEqual([{ port: broker.port }]);
    broker.child.disconnect();
    expect(await broker.exited).toEqual([0, null]);
    expect(await canListen(broker.port)).toBe(true);
  });

  it.each(['package.json', 'dist/index.js', 'dist/start-broker.js'])(
    'cannot run without %s',
    async (path) => {
      await user.without(path, async () => {
        await expect(user.node(['start-and-stop.mjs'])).rejects.toThrow('ERR_MODULE_NOT_FOUND');
      });
    },
  );
});
