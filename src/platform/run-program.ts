import { Logger } from '@nestjs/common';
import { describeEnvFile, loadEnvFile, type EnvFile } from '#lib/config/env-file.js';
import { loadSettings } from '#lib/config/load-settings.js';
import type { RequestedSettings } from '#lib/config/settings.js';
import { StartRefused } from '#lib/config/start-refused.js';
import { messageOf } from '#lib/errors/message-of.js';
import { moduleNames } from '#model/module-names.js';
import { ApplicationLogger } from './application-logger.js';
import { checkDatabase } from './database/prepare-database.js';
import { drainOnSignals, endOnUncaughtErrors } from './shutdown-signals.js';

/** A program that `runProgram` starts and stops. */
export interface Program {
  /** Resolves when it is ready. */
  start(
    requested: RequestedSettings,
    logger: Logger,
    stopping: AbortSignal,
    envFile?: EnvFile,
  ): Promise<void>;
  /** Stops everything, even if `start` has not finished. */
  stop(): Promise<void>;
}

async function fail(
  error: unknown,
  program: Program,
  logger: Logger,
  envFile?: EnvFile,
): Promise<never> {
  // The cause may be a line that the operator has forgotten, or has written for another program.
  const source = envFile?.names.length ? ` (${describeEnvFile(envFile)}.)` : '';
  if (error instanceof StartRefused) process.stderr.write(`millrace: ${error.message}${source}\n`);
  else logger.fatal(error instanceof Error ? error : String(error));
  await program.stop();
  process.exit(1);
}

/**
 * Runs a program: reads `.env` and the settings, configures the log, checks a given database,
 * and drains on signals. If the program cannot start, prints the reason and exits with 1.
 */
export async function runProgram(program: Program): Promise<void> {
  const logger = new Logger('Millrace');
  const stopping = new AbortController();
  let envFile: EnvFile | undefined;
  try {
    envFile = await loadEnvFile();
    const { settings, warnings } = loadSettings(process.env, moduleNames);
    Logger.overrideLogger(new ApplicationLogger(settings.log.level));
    endOnUncaughtErrors((error, origin) => logger.fatal(error, origin));
    drainOnSignals({
      drain: async (reason) => {
        logger.log(`Draining after ${reason}`);
        stopping.abort();
        await program.stop();
      },
      onForced: (reason) => logger.error(`Ended without draining: ${reason}`),
    });
    // The greeting comes only after the wait for the servers that the file may name.
    if (envFile !== undefined) logger.log(describeEnvFile(envFile));
    for (const warning of [...(envFile?.warnings ?? []), ...warnings]) logger.warn(warning);
    if (settings.database.url !== undefined) await checkDatabase(settings.database.url, logger);
    await program.start(settings, logger, stopping.signal, envFile);
  } catch (error) {
    // A start that a signal has ended is no failure. The signal may have ended a server too.
    if (stopping.signal.aborted) {
      if (error !== stopping.signal.reason) logger.warn(`The start has ended: ${messageOf(error)}`);
      // The drain ends the process.
      await new Promise(() => {});
    }
    await fail(error, program, logger, envFile);
  }
}
