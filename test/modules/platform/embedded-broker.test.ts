import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import kafkajs, { type SASLOptions } from 'kafkajs';
import { commands } from '#platform/backup/commands.js';
import { startEmbeddedBroker } from '#platform/embedded-broker.js';
import { freePort } from '#platform/free-port.js';
import { isKnown, isRunning } from '#platform/running-processes.js';
import { eventually } from '../../support/eventually.js';
import { withTakenPort } from '../../support/taken-port.js';
import { keptLog, withScratchDirectory } from './scratch-directory.js';

const fake = join(import.meta.dirname, 'fake-broker.mjs');

/** The id of the process that listens on an address, if any. */
async function listenerOf(address: string): Promise<number | undefined> {
  const [host = '', port = ''] = address.split(':');
  const socket = connect(Number(port), host);
  try {
    await once(socket, 'connect');
    return Number(await text(socket));
  } catch {
    return undefined;
  }
}

describe('the embedded broker', () => {
  it('runs in a separate process, which `stop` ends', () =>
    withScratchDirectory(async (dataDir) => {
      const broker = await startEmbeddedBroker({ dataDir, port: 0, program: fake }, keptLog());
      const pid = broker.pid();
      expect(pid).not.toBe(process.pid);
      expect(await listenerOf(broker.address)).toBe(pid);
      expect(await readFile(join(dataDir, 'broker.pid'), 'utf8')).toBe(`${pid}\n`);
      await broker.stop();
      expect(isRunning(pid!)).toBe(false);
      expect(await readdir(dataDir)).not.toContain('broker.pid');
    }));

  it('runs even if its process id cannot be stored, and logs that', () =>
    withScratchDirectory(async (dataDir) => {
      await mkdir(join(dataDir, 'broker.pid'));
      const log = keptLog();
      const broker = await startEmbeddedBroker({ dataDir, port: 0, program: fake }, log);
      expect(await listenerOf(broker.address)).toBe(broker.pid());
      expect(log.lines).toEqual([expect.stringMatching(/process id .*broker\.pid.*EISDIR/)]);
      await broker.stop();
    }));

  it('restarts on the same port after each crash', () =>
    withScratchDirectory(async (dataDir) => {
      const log = keptLog();
      const broker = await startEmbeddedBroker({ dataDir, port: 0, program: fake }, log);
      for (const time of [1, 2]) {
        const killed = broker.pid()!;
        process.kill(killed, 'SIGKILL');
        const next = await eventually(
          () => listenerOf(broker.address),
          (pid) => pid !== undefined && pid !== killed,
        );
        await eventually(broker.pid, (pid) => pid === next);
        expect(log.lines.filter((line) => line.includes('SIGKILL'))).toHaveLength(time);
      }
      await broker.stop();
      expect(await listenerOf(broker.address)).toBeUndefined();
    }));

  it('is not restarted once the drain has begun', () =>
    withScratchDirectory(async (dataDir) => {
      const [log, drain] = [keptLog(), new AbortController()];
      const options = { dataDir, port: 0, program: fake, draining: drain.signal };
      const broker = await startEmbeddedBroker(options, log);
      const pid = broker.pid()!;
      drain.abort();
      expect(await listenerOf(broker.address)).toBe(pid);
      process.kill(pid, 'SIGKILL');
      // The id is free only after Node has reported the exit.
      await eventually(
        () => isKnown(pid),
        (known) => !known,
      );
      await broker.stop();
      expect(log.lines).toEqual([]);
    }));

  it('names the setting to change if its port is taken', () =>
    withScratchDirectory((dataDir) =>
      withTakenPort(async (port) => {
        const starting = startEmbeddedBroker({ dataDir, port, program: fake }, keptLog());
        await expect(starting).rejects.toThrow(
          new RegExp(`Port ${port} .* taken by another program.* MILLRACE_KAFKA_PORT`),
        );
      }),
    ));

  it("reports a rejection at a limit in Millrace's log, and in its own", () =>
    withScratchDirectory(async (dataDir) => {
      const log = keptLog();
      const broker = await startEmbeddedBroker({ dataDir, port: 0 }, log);
      const kafka = new kafkajs.Kafka({
        brokers: [broker.address],
        sasl: broker.login,
        logLevel: kafkajs.logLevel.NOTHING,
      });
      const producer = kafka.producer({ transactionalId: 'slow', transactionTimeout: 3_600_000 });
      try {
        await producer.connect();
        await expect(producer.transaction()).rejects.toThrow('timeout');
        await eventually(() => log.lines.length > 0, Boolean);
        const line = 'Rejected the transactional id "slow": transactions.maxTimeoutMs is 900000.';
        expect(log.lines).toEqual([expect.stringContaining(`The embedded broker: ${line}`)]);
        expect(await readFile(join(dataDir, 'logs/broker.log'), 'utf8')).toContain(line);
      } finally {
        await producer.disconnect();
        await broker.stop();
      }
    }));

  it('reports why it cannot start', () =>
    withScratchDirectory(async (dataDir) => {
      const program = join(import.meta.dirname, 'broken-broker.mjs');
      const starting = startEmbeddedBroker({ dataDir, port: 0, program }, keptLog());
      await expect(starting).rejects.toThrow('the disk is on fire');
    }));

  it('reports that its program cannot run, and leaves no process id', () =>
    withScratchDirectory(async (dataDir) => {
      const starter = fork(join(import.meta.dirname, 'start-without-node.mjs'), [dataDir]);
      const ended = once(starter, 'exit');
      const [message] = await Promise.race([once(starter, 'message'), ended]);
      expect(message).toEqual({ code: 'ENOENT' });
      expect(await ended).toEqual([0, null]);
      expect(await readdir(dataDir)).not.toContain('broker.pid');
    }));
});

/** The brokers that a client is told to connect to. */
async function brokersSeenAt(address: string, sasl?: SASLOptions): Promise<readonly string[]> {
  const { Kafka, logLevel } = kafkajs;
  const options = { brokers: [address], logLevel: logLevel.NOTHING, retry: { retries: 0 } };
  // kafkajs stores the password's login in the object that it gets, so it gets a copy.
  const admin = new Kafka({ ...options, sasl: sasl && { ...sasl } }).admin();
  try {
    await admin.connect();
    return (await admin.describeCluster()).brokers.map(({ host, port }) => `${host}:${port}`);
  } finally {
    await admin.disconnect();
  }
}

describe("the embedded broker's first listener", () => {
  it('needs the login that the command prints, and logs that command', () =>
    withScratchDirectory(async (dataDir) => {
      const log = keptLog();
      const { address, stop } = await startEmbeddedBroker({ dataDir, port: 0 }, log);
      try {
        await expect(brokersSeenAt(address)).rejects.toThrow('Closed connection');
        await eventually(() => log.lines.join().includes('millrace kafka-login'), Boolean);
        const printed = await commands.kafkaLogin({ dataDir });
        const [mechanism, username, password] = Object.values(printed);
        expect(await brokersSeenAt(address, { mechanism, username, password })).toEqual([address]);
      } finally {
        await stop();
      }
    }));
});

describe("the embedded broker's second listener", () => {
  const host = '127.0.0.1';

  it('admits only its users, tells them its own address, and outlives a SIGTERM', () =>
    withScratchDirectory(async (dataDir) => {
      const [port, usersFile, log] = [await freePort(), join(dataDir, 'users'), keptLog()];
      await writeFile(usersFile, 'ann:secret\n');
      const external = { host, port, advertised: `localhost:${port}`, usersFile };
      const broker = await startEmbeddedBroker({ dataDir, port: 0, external, usersFile }, log);
      try {
        process.kill(broker.pid()!, 'SIGTERM');
        const seenWith = (sasl?: SASLOptions) => brokersSeenAt(`${host}:${port}`, sasl);
        const ann = { mechanism: 'scram-sha-512', username: 'ann', password: 'secret' } as const;
        expect(await seenWith(ann)).toEqual([`localhost:${port}`]);
        await expect(seenWith({ ...ann, password: 'wrong' })).rejects.toThrow('uthentication');
        await expect(seenWith({ ...ann, mechanism: 'plain' })).rejects.toThrow('mechanism');
        await expect(seenWith()).rejects.toThrow('Closed connection');
        expect(await brokersSeenAt(broker.address, ann)).toEqual([broker.address]);
        expect(log.lines[0]).toContain('as mighty as the admin key');
      } finally {
        await broker.stop();
      }
    }));

  it('does not block a restart with a broken users file, and opens once that is mended', () =>
    withScratchDirectory(async (dataDir) => {
      const [port, usersFile, log] = [await freePort(), join(dataDir, 'users'), keptLog()];
      await writeFile(usersFile, 'ann:secret\n');
      const external = { host, port, advertised: `${host}:${port}`, usersFile };
      const broker = await startEmbeddedBroker({ dataDir, port: 0, external, usersFile }, log);
      try {
        await writeFile(usersFile, 'ann secret\n');
        process.kill(broker.pid()!, 'SIGKILL');
        await eventually(() => log.lines.includes('The broker is running again'), Boolean);
        expect(await brokersSeenAt(broker.address, broker.login)).toEqual([broker.address]);
        expect(log.lines).toContainEqual(expect.stringMatching(/closed.*line 1/));
        await writeFile(usersFile, 'ann:secret\n');
        const ann = { mechanism: 'scram-sha-256', username: 'ann', password: 'secret' } as const;
        await eventually(() => brokersSeenAt(external.advertised, ann).catch(() => false), Boolean);
      } finally {
        await broker.stop();
      }
    }));

  it('names the setting to change for a missing users file, and for a taken port', () =>
    withScratchDirectory((dataDir) =>
      withTakenPort(async (port) => {
        const usersFile = join(dataDir, 'users');
        const external = { host, port, advertised: `${host}:${port}`, usersFile };
        const start = () =>
          startEmbeddedBroker({ dataDir, port: 0, external, usersFile }, keptLog());
        await expect(start()).rejects.toThrow('MILLRACE_KAFKA_USERS_FILE cannot be read');
        await writeFile(usersFile, 'ann:secret\n');
        await expect(start()).rejects.toThrow(`MILLRACE_KAFKA_LISTEN ${host}:${port} is taken`);
      }),
    ));
});
