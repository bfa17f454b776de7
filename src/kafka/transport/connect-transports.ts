import { Logger, type INestApplication } from '@nestjs/common';
import { waitAtMost } from '#lib/async/wait.js';
import { StartRefused } from '#lib/config/start-refused.js';
import { StateTables } from './state/state-tables.js';
import { TransportCore } from './transport-core.js';
import { TransportRegistry } from './transport-registry.js';
import { InternalTopicMisshapen } from './transport.errors.js';

const PATIENCE_MS = 60_000;

/**
 * Connects the servers of the modules in this application, each with its own transport id. Call it
 * before `app.init()`. The application's guards, pipes and filters also apply to Kafka handlers.
 */
export function connectTransports(app: INestApplication): void {
  for (const { server } of app.get(TransportRegistry).transports) {
    app.connectMicroservice({ strategy: server }, { inheritAppConfig: true });
  }
}

function refuseStart(error: unknown): never {
  throw error instanceof InternalTopicMisshapen ? new StartRefused(error.message) : error;
}

/**
 * Waits for as long as the tables advance. A fixed limit would refuse each start of a large installation.
 * @throws StartRefused, InternalTopicMisshapen
 */
export async function untilComplete(
  tables: Pick<StateTables, 'complete' | 'progress'>,
): Promise<void> {
  const complete = tables.complete().then(() => true);
  for (
    let before = tables.progress;
    !(await waitAtMost(PATIENCE_MS, complete));
    before = tables.progress
  ) {
    if (tables.progress === before)
      throw new StartRefused(
        `Kafka has returned nothing for ${PATIENCE_MS / 1_000} s: ${before}. Check the warnings above, the brokers' logs, and that each state topic has a leader.`,
      );
    new Logger(StateTables.name).warn(`Still loading: ${tables.progress}.`);
  }
}

/**
 * Starts the servers, and waits until the process's state tables are complete. Call it after
 * `app.init()` and before HTTP listens: incomplete tables would reject valid keys.
 * @throws StartRefused if the incomplete tables get no record for a minute, or an internal topic is
 * unusable or refused
 */
export async function startTransports(app: INestApplication): Promise<void> {
  await app.startAllMicroservices();
  await untilComplete(app.get(StateTables, { strict: false })).catch(refuseStart);
  const { topics } = app.get(TransportCore, { strict: false });
  await waitAtMost(PATIENCE_MS, topics.assertNoneRefused()).catch(refuseStart);
}
