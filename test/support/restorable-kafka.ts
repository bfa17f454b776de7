import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { jest } from '@jest/globals';
import { startBroker } from 'millrace-broker';
import { startApacheKafka } from '../kafka/apache-kafka.mjs';

/** A Kafka of a test's own, whose log can be copied and restored. */
export interface RestorableKafka {
  readonly address: string;
  /** Whether it counts its leader epochs, so that a restore repeats them. */
  readonly repeatsEpochs: boolean;
  /** Raises the leader epochs. */
  restart(): Promise<void>;
  copy(): Promise<void>;
  restore(): Promise<void>;
  stop(): Promise<void>;
}

async function startEmbedded(countsEpochs: boolean): ReturnType<typeof startApacheKafka> {
  const dataDir = await mkdtemp(join(tmpdir(), 'millrace-restored-'));
  let broker = await startBroker({ dataDir });
  const { port } = broker;
  return {
    address: `127.0.0.1:${port}`,
    directory: dataDir,
    restart: async (meanwhile) => {
      await broker.stop();
      await meanwhile();
      // With a clock before 2026, the broker counts its epochs as Apache Kafka does.
      const clock = countsEpochs
        ? jest.spyOn(Date, 'now').mockReturnValue(Date.UTC(2025, 0))
        : undefined;
      broker = await startBroker({ dataDir, port }).finally(() => clock?.mockRestore());
    },
    stop: async () => {
      await broker.stop();
      await rm(dataDir, { recursive: true, force: true });
    },
  };
}

/** Starts the embedded broker, or Apache Kafka if MILLRACE_TEST_RESTORE is `apache`. */
export async function startRestorableKafka({
  countsEpochs = false,
} = {}): Promise<RestorableKafka> {
  const isApache = process.env['MILLRACE_TEST_RESTORE'] === 'apache';
  const { address, directory, restart, stop } = await (isApache
    ? startApacheKafka()
    : startEmbedded(countsEpochs));
  const backup = `${directory}-copy`;
  const copy = () => cp(directory, backup, { recursive: true });
  return {
    address,
    repeatsEpochs: isApache || countsEpochs,
    restart: () => restart(async () => undefined),
    copy: () => restart(copy),
    restore: () =>
      restart(async () => {
        await rm(directory, { recursive: true });
        await cp(backup, directory, { recursive: true });
      }),
    stop: async () => {
      await stop();
      await rm(backup, { recursive: true, force: true });
    },
  };
}
