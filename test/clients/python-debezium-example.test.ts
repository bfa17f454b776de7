import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { unique } from '../../packages/broker/test/conformance/support/names.js';
import { RealMillrace } from '../crash/support/real-millrace.js';
import { Ports } from '../docs/support/ports.js';
import { fileReaders } from '../kafka/cached-tools.mjs';
import { startCommand } from '../support/command-line.js';
import { eventually } from '../support/eventually.js';
import { produce } from '../support/produce.js';
import { recording, replay, written } from '../support/recorded-topics.js';
import { RegistryStandIn } from '../support/registry-stand-in.js';
import { untilPasses } from '../support/until-passes.js';
import { brokerAddress } from './support/broker.js';
import { describeOnce } from './support/describe-once.js';

const TOPIC = 'shop.public.orders';
const example = (name: string) => join(import.meta.dirname, '../../examples/debezium', name);
const AS_CSV = `import csv, duckdb, sys
csv.writer(sys.stdout, lineterminator="\\n").writerows(duckdb.sql(open(sys.argv[1]).read()).fetchall())`;

/** The lines of output that the example's README shows, of those that match. */
async function shown(pattern: RegExp): Promise<string[]> {
  const lines = (await readFile(example('README.md'), 'utf8')).split('\n');
  return lines.map((line) => line.trim()).filter((line) => pattern.test(line));
}

describeOnce("the example with Debezium's recorded events", () => {
  const debezium = recording('debezium');
  let registry: RegistryStandIn;
  let folder: string;
  let millrace: RealMillrace;
  let port: string;
  let receiver: ChildProcess | undefined;
  let output = '';

  const command = (...args: string[]): Promise<string> =>
    untilPasses(async () => {
      const env = {
        MILLRACE_URL: millrace.url,
        MILLRACE_API_KEY: millrace.adminKey,
        WEBHOOK_URL: `http://127.0.0.1:${port}/hook`,
      };
      const ended = await startCommand(args, { env }).ended;
      if (ended.code !== 0) throw new Error(ended.stderr);
      return ended.stdout.trim();
    });

  beforeAll(async () => {
    registry = await RegistryStandIn.start();
    replay(debezium, registry);
    folder = await mkdtemp(join(tmpdir(), 'millrace-example-'));
    port = await new Ports().of('3000');
    millrace = await RealMillrace.create(undefined, {
      KAFKA_BROKERS: brokerAddress(),
      MILLRACE_KAFKA_PREFIX: `${unique('millrace')}.`,
      MILLRACE_FILES_DIR: join(folder, '.millrace/files'),
      ...registry.env,
    });
    const messages = debezium.records.map(written).map(({ key, value }) => ({ key, value }));
    // As in the README, the snapshot comes before the subscriptions, and the changes after them.
    await produce([brokerAddress()], TOPIC, messages.slice(0, 1));
    await command('apply', '-f', example('millrace.yaml'));
    const secret = await command('subscriptions', 'secret', 'order-changes');
    receiver = spawn(process.execPath, [example('receiver.mjs')], {
      env: { ...process.env, PORT: port, WEBHOOK_SECRET: secret },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    receiver.stdout!.on('data', (text: Buffer) => (output += text.toString()));
    await eventually(() => output, Boolean);
    await produce([brokerAddress()], TOPIC, messages.slice(1));
  });
  afterAll(async () => {
    receiver?.kill();
    await millrace?.remove();
    await Promise.all([registry.close(), rm(folder, { recursive: true })]);
  });

  it('prints the changes that its README shows', async () => {
    const printed = await eventually(
      () => new Set(output.match(/^\{.*(?=\n)/gm)),
      ({ size }) => size >= 3,
    );
    expect(printed).toEqual(new Set(await shown(/^\{"id"/)));
  });

  it('rebuilds the table in DuckDB', async () => {
    await command('subscriptions', 'flush', 'order-history');
    const python = join(await fileReaders(), 'bin/python');
    const args = ['-c', AS_CSV, example('current.sql')];
    const { stdout } = await promisify(execFile)(python, args, { cwd: folder });
    expect(stdout.trim().split('\n')).toEqual(await shown(/^\d+,/));
  }, 600_000);
});
