import 'reflect-metadata';
import type { Logger } from '@nestjs/common';
import type { EnvFile } from '#lib/config/env-file.js';
import type { RequestedSettings } from '#lib/config/settings.js';
import type { KafkaWatch } from '#platform/database/kafka-watch.js';
import type { Registration } from '#platform/database/registration.js';
import { greeting, type GreetingInfo } from '#platform/greeting.js';
import { isJournal } from '#platform/journal.js';
import { startPlatform, type Platform } from '#platform/platform.js';
import { runProgram } from '#platform/run-program.js';
import { drainAndFail } from '#platform/shutdown-signals.js';
import { tuneHeap } from '#platform/tune-heap.js';

/** What to stop at shutdown. The platform may still be starting. */
const running: {
  application?: () => Promise<void>;
  registration?: Registration;
  kafkaWatch?: KafkaWatch;
  platform?: Promise<Platform>;
} = {};

async function start(
  requested: RequestedSettings,
  logger: Logger,
  stopping: AbortSignal,
  envFile?: EnvFile,
): Promise<void> {
  // The application's code loads while Postgres and the broker start.
  const spawned = new Promise<void>((resolve) => {
    running.platform = startPlatform(requested, logger, stopping, resolve);
  });
  const [platform, { startApp, releaseClients, stopApp, urlOf, hasNoTopics, heartbeatsOf }] =
    await Promise.all([running.platform!, spawned.then(() => import('#platform/application.js'))]);
  const { Registration } = await import('#platform/database/registration.js');
  const registration = new Registration(platform.settings, logger, stopping, drainAndFail);
  running.registration = registration;
  await registration.start();
  stopping.throwIfAborted();
  const app = await startApp({
    modules: requested.modules,
    env: process.env,
    ...platform.overrides,
    database: { ...platform.overrides.database, peers: registration },
    keys: { ...platform.overrides.keys, tokenSalt: () => registration.tokenSalt },
  });
  running.application = async () => {
    // With the embedded broker, clients have no other instance to go to.
    if (requested.kafka.brokers !== undefined) await releaseClients(app);
    await stopApp(app);
  };
  const { KafkaWatch } = await import('#platform/database/kafka-watch.js');
  running.kafkaWatch = new KafkaWatch(
    platform.settings,
    logger,
    stopping,
    drainAndFail,
    heartbeatsOf(app),
  );
  running.kafkaWatch.task.start();
  tuneHeap();
  announce(requested, platform, { url: urlOf(app), envFile, isEmpty: hasNoTopics(app) });
}

/** Sends the addresses to the parent process if there is one, or else prints the greeting. */
function announce(
  requested: RequestedSettings,
  platform: Platform,
  { url, envFile, isEmpty }: Pick<GreetingInfo, 'url' | 'envFile' | 'isEmpty'>,
): void {
  if (process.send !== undefined) {
    process.send({ url, kafkaBrokers: platform.settings.kafka.brokers });
    return;
  }
  // The journal keeps the greeting, and more users can read it than the key's file.
  const showsKey = platform.adminKeyCreated && !isJournal(process.stdout.fd, process.env);
  const text = greeting({
    url,
    requested,
    envFile,
    isEmpty,
    brokers: platform.settings.kafka.brokers,
    newAdminKey: showsKey ? platform.settings.keys.adminKey : undefined,
    startedInMs: process.uptime() * 1_000,
  });
  process.stdout.write(text);
}

/** Resolves when Millrace is ready. Exported because a CommonJS bundle cannot await it at the top. */
export const started = runProgram({
  start,
  stop: async () => {
    await Promise.all([running.application?.(), running.kafkaWatch?.stop()]);
    await running.registration?.stop();
    const platform = await running.platform?.catch(() => undefined);
    await platform?.stop();
  },
});
