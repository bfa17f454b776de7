import type { Logger } from '@nestjs/common';
import { describeEnvFile, type EnvFile } from '#lib/config/env-file.js';
import type { RequestedSettings, Settings } from '#lib/config/settings.js';
import { startGateway, type Gateway } from './gateway/gateway.js';
import { startModuleProcess, type ModuleProcess } from './module-process.js';
import { startPlatform, type Platform } from './platform.js';
import { runProgram } from './run-program.js';

/**
 * `npm run start:split`: this process holds the platform (data directory, embedded Postgres and
 * broker) and one child per chosen module, which listens on a port of its own. Its gateway gives
 * them one address.
 */

const running: {
  readonly modules: ModuleProcess[];
  platform?: Promise<Platform>;
  gateway?: Gateway;
} = {
  modules: [],
};

/** Ports go up by module. The gateway has the first port, so the first module gets the last. */
function settingsOf(settings: Settings, index: number): Settings {
  const { port } = settings.http;
  return {
    ...settings,
    http: { ...settings.http, port: port === 0 ? 0 : port + (index || settings.modules.length) },
  };
}

async function startModules(settings: Settings, logger: Logger): Promise<void> {
  const outcomes = await Promise.allSettled(
    settings.modules.map(async (module, index) => {
      const started = await startModuleProcess(module, settingsOf(settings, index), logger);
      running.modules.push(started);
    }),
  );
  const failed = outcomes.find((outcome) => outcome.status === 'rejected');
  if (failed !== undefined) throw failed.reason;
}

async function start(
  requested: RequestedSettings,
  logger: Logger,
  stopping: AbortSignal,
  envFile?: EnvFile,
): Promise<void> {
  const database = { ...requested.database, isSplit: true };
  running.platform = startPlatform({ ...requested, database }, logger, stopping);
  const { settings } = await running.platform;
  await startModules(settings, logger);
  const modules = running.modules.toSorted((one, other) => one.module.localeCompare(other.module));
  running.gateway = await startGateway(modules, settings.http);
  const gateway = running.gateway.url;
  const lines = modules.map(({ module, url }) => `  ${module.padEnd(14)} ${url}\n`);
  if (settings.modules.includes('activity'))
    lines.push(`\n  The console is at ${gateway}/console\n`);
  if (envFile !== undefined) lines.push(`\n  ${describeEnvFile(envFile)}\n`);
  const key =
    requested.keys.adminKey === undefined
      ? `${requested.storage.dataDir}/admin.key`
      : 'MILLRACE_ADMIN_KEY';
  process.stdout.write(
    `\nMillrace listens on ${gateway} and runs a process per module:\n\n${lines.join('')}\n  The admin key is in ${key}\n\n`,
  );
  process.send?.({
    url: gateway,
    urls: Object.fromEntries(modules.map(({ module, url }) => [module, url])),
  });
}

await runProgram({
  start,
  stop: async () => {
    await Promise.all(running.modules.map((module) => module.stop()));
    await running.gateway?.stop();
    const platform = await running.platform?.catch(() => undefined);
    await platform?.stop();
  },
});
