import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { hostname } from 'node:os';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Logger } from '@nestjs/common';
import { Client } from 'pg';
import { KafkaEventLog } from '#kafka/client/kafka-event-log.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { TopicNames } from '#kafka/transport/wire/topic-names.js';
import { keysConfig } from '#lib/config/keys.config.js';
import { loadSettings } from '#lib/config/load-settings.js';
import { FORMAT } from '#lib/database/format-mark.js';
import { migrateSchema } from '#lib/database/migrate-schema.js';
import { fingerprintOf } from '#lib/encryption/key-ring.js';
import { moduleNames } from '#model/module-names.js';
import { InstallationTopic } from '#platform/database/installation-topic.js';
import { Registration } from '#platform/database/registration.js';
import { startPlatform } from '#platform/platform.js';
import { eventually } from '../../support/eventually.js';
import { keptLog, withScratchDirectory } from '../platform/scratch-directory.js';
import { createScratchDatabase, type ScratchDatabase } from './scratch-database.js';
import { CreateNotes1700000000000 } from './toy-schema.js';

const broker = process.env['MILLRACE_TEST_KAFKA']!;
let first: ScratchDatabase;
let second: ScratchDatabase;
let prefix: string;

beforeAll(() => Logger.overrideLogger(false));
beforeEach(async () => {
  [first, second] = await Promise.all([createScratchDatabase(), createScratchDatabase()]);
  prefix = `millrace.${first.name}.`;
});
afterEach(() => Promise.all([first.drop(), second.drop()]));

/** The platform's part of a start. @returns its refusal, or `started` */
async function start(
  { url }: ScratchDatabase,
  more: Record<string, string> = {},
  log = keptLog(),
): Promise<string> {
  const starting = withScratchDirectory(async (dataDir) => {
    const env = {
      MILLRACE_DATA_DIR: dataDir,
      MILLRACE_MODULES: 'catalog',
      MILLRACE_ENCRYPTION_KEY: '1'.repeat(64),
      MILLRACE_KAFKA_PREFIX: prefix,
      KAFKA_BROKERS: broker,
      DATABASE_URL: url,
      ...more,
    };
    const { settings } = loadSettings(env, moduleNames);
    await startPlatform(settings, log, new AbortController().signal);
  });
  return starting.then(() => 'started', String);
}

/** Stands for a module that has run, or for a restored dump. */
const fill = ({ url }: ScratchDatabase, module = 'catalog') =>
  migrateSchema(url, { module, entities: [], migrations: [CreateNotes1700000000000] });

function adviceOf(refusal: string): Record<string, string> {
  const [, name, value] = /(MILLRACE_ABANDON_\w+)=(\w+)/.exec(refusal)!;
  return { [name!]: value! };
}

describe('a module that has run', () => {
  beforeEach(async () => {
    await start(first);
    await fill(first);
  });

  it('leaves an empty database unchanged, starts on a restored one, and then not on the former', async () => {
    expect(await start(second)).toContain(
      `has no rows of catalog, which last ran on this Kafka with a database named ${first.name}`,
    );
    expect(await second.query(`SELECT FROM pg_namespace WHERE nspname = 'catalog'`)).toEqual([]);
    expect(await start(first)).toBe('started');
    await fill(second);
    expect(await start(second)).toBe('started');
    const refusal = await start(first);
    expect(refusal).toContain('has only outdated rows of catalog');
    expect(await start(first, { MILLRACE_MODULES: 'access' })).toBe('started');
    expect(await start(first, adviceOf(refusal))).toBe('started');
    expect(await start(first)).toBe('started');
  });

  it('does not start on a dump without data, nor after its schema was dropped', async () => {
    await fill(second);
    await second.query('TRUNCATE catalog.migrations');
    expect(await start(second)).toContain('has no rows of catalog');
    await first.query('DROP SCHEMA catalog CASCADE; CREATE SCHEMA catalog');
    expect(await start(first)).toContain('has no rows of catalog');
  });

  it('names the owner of a restored dump as the fault, also on a host that withholds its id', async () => {
    const { name } = second;
    const url = Object.assign(new URL(second.url), { username: name, password: 'secret' }).href;
    await fill(second);
    await second.query(`CREATE ROLE ${name} LOGIN PASSWORD 'secret';
      REVOKE EXECUTE ON FUNCTION pg_control_system() FROM PUBLIC`);
    try {
      for (const step of ['SCHEMA catalog', 'TABLE catalog.migrations']) {
        expect(await start({ ...second, url })).toContain('does not own the schema catalog');
        await second.query(`ALTER ${step} OWNER TO ${name}`);
      }
      expect(await start({ ...second, url })).toBe('started');
      expect(await start(first)).toContain('has only outdated rows of catalog');
    } finally {
      await second.query(`DROP OWNED BY ${name} CASCADE; DROP ROLE ${name}`);
    }
  });

  it('makes the encryption key binding for processes with other databases', async () => {
    const other = { MILLRACE_MODULES: 'webhooks', MILLRACE_ENCRYPTION_KEY: '2'.repeat(64) };
    const refusal = await start(second, other);
    expect(refusal).toContain('The encryption key is not the one of the installation');
    expect(await start(second, { ...other, ...adviceOf(refusal) })).toBe('started');
    expect(await start(first)).toContain('The encryption key is not the one of the installation');
  });
});

describe('a process of an earlier release', () => {
  const { signal } = new AbortController();
  const old = { host: 'old', pid: 7, modules: ['cluster'], keys: [], format: FORMAT - 1 };

  async function startAfter(name: string, stop: () => Promise<void>): Promise<string> {
    const log = keptLog();
    const starting = start(first, {}, log);
    await eventually(
      () => log.lines.join(),
      (all) => all.includes(`to stop: ${name}`),
    );
    expect(await first.query(`SELECT FROM pg_namespace WHERE nspname = 'catalog'`)).toEqual([]);
    await stop();
    return starting;
  }

  it('holds up a start while it answers the roll call', async () => {
    let answers = Promise.resolve();
    let self: typeof old | null = old;
    const register = () => topic.write({ processes: new Map([['old', self]]) });
    const topic: InstallationTopic = new InstallationTopic(
      { brokers: [broker], ssl: false, prefix },
      keptLog(),
      signal,
      () => {
        if (self && !topic.records.hasAnswered('old')) answers = answers.then(register);
      },
    );
    await topic.read();
    await register();
    const outcome = await startAfter('process 7 on old', () => {
      self = null;
      return answers.then(register);
    });
    await topic.close();
    expect(outcome).toBe('started');
  });

  it.each(['millrace-queues/3', 'millrace-queues/5'])(
    'holds up a start while it uses the same database as %s',
    async (name) => {
      const [same, other] = [first, second].map(
        ({ url }) => new Client({ connectionString: url, application_name: name }),
      ) as [Client, Client];
      await Promise.all([same.connect(), other.connect()]);
      expect(await startAfter('a client of Postgres', () => same.end())).toBe('started');
      const log = keptLog();
      await other.query('SELECT');
      await start(first, {}, log).finally(() => other.end());
      expect(log.lines).toEqual([]);
    },
  );
});

describe('the salt of tokens', () => {
  it('stays at a restart, and changes in running processes when a dump is restored', async () => {
    const access = { MILLRACE_MODULES: 'access' };
    const kafka = { brokers: [broker], ssl: false, prefix };
    const keys = keysConfig({ MILLRACE_ENCRYPTION_KEY: '1'.repeat(64) }, { adminKey: '' });
    const { signal } = new AbortController();
    const topic = new InstallationTopic(kafka, keptLog(), signal);
    const running = new Registration({ modules: [], kafka, keys }, keptLog(), signal, () => {});
    const saltOn = async (database: ScratchDatabase) => {
      expect(await start(database, access)).toBe('started');
      const { tokenSalt } = await topic.read();
      return eventually(
        () => running.tokenSalt,
        (salt) => salt === tokenSalt,
      );
    };
    try {
      await running.start();
      const before = await saltOn(first);
      expect(await saltOn(first)).toBe(before);
      await fill(second, 'access');
      expect(await saltOn(second)).not.toBe(before);
    } finally {
      await Promise.all([topic.close(), running.stop()]);
    }
  });
});

describe('a promoted Postgres', () => {
  it("needs the word of a module's processes, until a roll call removes the killed ones", async () => {
    const kafka = { brokers: [broker], ssl: false, prefix };
    const keys = keysConfig({ MILLRACE_ENCRYPTION_KEY: '1'.repeat(64) }, { adminKey: '' });
    const { signal } = new AbortController();
    const topic = new InstallationTopic(kafka, keptLog(), signal);
    const [one, other, elsewhere] = [['streams'], ['streams', 'access'], ['queues']].map(
      (modules) => new Registration({ modules, kafka, keys }, keptLog(), signal, () => {}),
    ) as [Registration, Registration, Registration];
    const bothVouch = (server: string) =>
      Promise.all([one, other].map((each) => each.vouchFor(server, ['streams'])));
    try {
      for (const each of [one, other, elsewhere]) await each.start();
      expect(await bothVouch('second')).toEqual([true, true]);

      const killed = { host: 'gone', pid: 1, modules: ['streams'], keys: [], format: FORMAT };
      await topic.write({ processes: new Map([['killed', { ...killed, vouchesFor: 'second' }]]) });
      const departures = one.departures();
      expect(await bothVouch('third')).toEqual([false, false]);
      one.callRoll();
      await eventually(() => one.departures() > departures, Boolean);
      expect(await bothVouch('fourth')).toEqual([true, true]);
    } finally {
      await Promise.all([one.stop(), other.stop(), elsewhere.stop(), topic.close()]);
    }
  });
});

describe('a new encryption key', () => {
  const [old, fresh] = ['1'.repeat(64), '2'.repeat(64)];
  const ring = (...keys: string[]) => ({
    MILLRACE_MODULES: 'webhooks',
    MILLRACE_ENCRYPTION_KEY: keys.join(','),
  });
  const kafka = () => ({ brokers: [broker], ssl: false, prefix });
  const { signal } = new AbortController();

  /** Stands for a running process. */
  async function register(...keys: string[]) {
    const settings = {
      modules: [],
      kafka: kafka(),
      keys: keysConfig(ring(...keys), { adminKey: '' }),
    };
    const refusals: string[] = [];
    const log = keptLog();
    const registration = new Registration(settings, log, signal, ({ message }) =>
      refusals.push(message),
    );
    await registration.start();
    return { refusals, lines: log.lines, stop: () => registration.stop() };
  }

  it('is refused while a process lacks it, and then binding for all', async () => {
    await start(first);
    const running = await register(old);
    const refusal = await start(second, ring(fresh, old)).finally(running.stop);
    expect(refusal).toContain(
      `The process ${process.pid} on ${hostname()} lacks the encryption key`,
    );
    expect(await start(first)).toBe('started');
    expect(await start(second, ring(fresh, old))).toBe('started');
    expect(await start(first)).toContain('Stored data may need the encryption key');
  });

  it('may miss a process that cannot register, which says so', async () => {
    const log = new KafkaEventLog(kafka());
    await log.admin.createTopic({ name: new TopicNames(prefix).installation(), partitions: 2 });
    await log.close();
    const { lines, stop } = await register(old);
    await eventually(() => lines.length > 0, Boolean).finally(stop);
    expect(lines).toEqual([expect.stringContaining('cannot register in Kafka')]);
  });

  it('ends a process that has missed the rotation', async () => {
    await start(first);
    const [lacking, writingOld] = await Promise.all([register(old), register(old, fresh)]);
    const topic = new InstallationTopic(kafka(), keptLog(), signal);
    await topic.write({
      keys: { needed: [fingerprintOf(Buffer.from(fresh, 'hex'))], retired: [] },
    });
    const refusals = await eventually(
      () => [...lacking.refusals, ...writingOld.refusals],
      ({ length }) => length >= 2,
    ).finally(() => Promise.all([topic.close(), lacking.stop(), writingOld.stop()]));
    expect(refusals).toEqual([
      expect.stringContaining('is not the one of the installation'),
      expect.stringContaining('which the installation has replaced'),
    ]);
  });
});

describe('a module whose home Kafka does not know', () => {
  it('starts with its rows, but not on an empty database that would wipe its states', async () => {
    const log = new KafkaEventLog({ brokers: [broker], ssl: false });
    const name = new TopicNames(prefix).of(topicsState);
    const key = Buffer.from('a topic');
    await log.admin.createTopic({ name, partitions: 1 });
    await log.publisher.publish(name, [{ key, value: key, headers: [], partitionBy: key }]);
    await log.close();
    await fill(first);
    expect(await start(second)).toContain('has no rows of catalog');
    expect(await start(first)).toBe('started');
  });
});

describe('a start that waits for a silent Kafka', () => {
  it('ends at a signal, before its attempt has failed', async () => {
    const stopping = new AbortController();
    const silent = createServer((socket) => {
      socket.on('error', () => undefined).resume();
      stopping.abort();
    });
    await new Promise<void>((resolve) => silent.listen(0, '127.0.0.1', resolve));
    const brokers = [`127.0.0.1:${(silent.address() as AddressInfo).port}`];
    const topic = new InstallationTopic(
      { brokers, ssl: false, prefix },
      keptLog(),
      stopping.signal,
    );
    const reading = topic.read().then(String, (error: unknown) => error);
    await once(stopping.signal, 'abort');
    expect(await Promise.race([reading, nextTurn('still waiting')])).toBe(stopping.signal.reason);
    await topic.close();
    silent.close();
  });
});
