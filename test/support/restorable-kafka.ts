import { cp, mkdtemp, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { startBroker } from 'millrace-broker';
import { startApacheKafka } from '../kafka/apache-kafka.mjs';

/** Apache Kafka counts its leader epochs here. A restore keeps it, as docs/backup.md says. */
const METADATA = 'data/__cluster_metadata-0';

/** A Kafka of a test's own, whose log can be copied and restored. */
export interface RestorableKafka {
  readonly address: string;
  copy(): Promise<void>;
  restore(): Promise<void>;
  stop(): Promise<void>;
}

async function startEmbedded(): ReturnType<typeof startApacheKafka> {
  const dataDir = await mkdtemp(join(tmpdir(), 'millrace-restored-'));
  let broker = await startBroker({ dataDir });
  const { port } = broker;
  return {
    address: `127.0.0.1:${port}`,
    directory: dataDir,
    restart: async (meanwhile) => {
      await broker.stop();
      await meanwhile();
      broker = await startBroker({ dataDir, port });
    },
    stop: async () => {
      await broker.stop();
      await rm(dataDir, { recursive: true, force: true });
    },
  };
}

/** Starts the embedded broker, or Apache Kafka if MILLRACE_TEST_RESTORE is `apache`. */
export async function startRestorableKafka(): Promise<RestorableKafka> {
  const isApache = process.env['MILLRACE_TEST_RESTORE'] === 'apache';
  const { address, directory, restart, stop } = await (isApache
    ? startApacheKafka()
    : startEmbedded());
  const backup = `${directory}-copy`;
  const copy = () => cp(directory, backup, { recursive: true });
  return {
    address,
    copy: () => restart(copy),
    restore: () =>
      restart(async () => {
        if (isApache) {
          await rm(join(backup, METADATA), { recursive: true });
          await rename(join(directory, METADATA), join(backup, METADATA));
        }
        await rm(directory, { recursive: true });
        await rename(backup, directory);
      }),
    stop: async () => {
      await stop();
      await rm(backup, { recursive: true, force: true });
    },
  };
}
