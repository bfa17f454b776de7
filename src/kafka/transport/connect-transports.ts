import type { INestApplication } from '@nestjs/common';
import { waitAtMost, within } from '#common/async/wait.js';
import { StartRefused } from '#common/config/start-refused.js';
import { StateTables } from './state/state-tables.js';
import { TransportCore } from './transport-core.js';
import { TransportRegistry } from './transport-registry.js';
import { InternalTopicMisshapen } from './transport.errors.js';

const COMPLETE_WITHIN_MS = 60_000;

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
 * Starts the servers, and waits until the process's state tables are complete. Call it after
 * `app.init()` and before HTTP listens: incomplete tables would reject valid keys.
 * @throws StartRefused if the tables are incomplete after a minute, or an internal topic is
 * unusable or refused
 */
export async function startTransports(app: INestApplication): Promise<void> {
  await app.startAllMicroservices();
  const complete = app.get(StateTables, { strict: false }).complete().catch(refuseStart);
  await within(COMPLETE_WITHIN_MS, complete, () => {
    return new StartRefused(
      `Kafka did not return the topics, keys and subscriptions within ${COMPLETE_WITHIN_MS / 1_000} s. Check the warnings above, the brokers' logs, and that each state topic has a leader.`,
    );
  });
  const { topics } = app.get(TransportCore, { strict: false });
  await waitAtMost(COMPLETE_WITHIN_MS, topics.assertNoneRefused()).catch(refuseStart);
}
