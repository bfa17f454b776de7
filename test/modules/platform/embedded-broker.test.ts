import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readdir, readFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { startEmbeddedBroker } from '#platform/embedded-broker.js';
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
