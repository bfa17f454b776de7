import { createSocket } from 'node:dgram';
import { readFileSync } from 'node:fs';
import { connect, isIPv4 } from 'node:net';
import { join } from 'node:path';
import { parse } from 'dotenv';

import { codeOf, Failure } from '../failure.js';
import { textOf } from '../input-file.js';

/** These belong to the user's application, or would leave a part of Millrace out, or need an option. */
const IGNORED =
  /^(DATABASE_URL$|PG[A-Z]|KAFKA_|SCHEMA_REGISTRY_|OTEL_|MILLRACE_(MODULES|ATTEMPTS|DEV_ADVERTISE)$)/;
const ALLOW_LISTS = ['WEBHOOK', 'WEBHOOK_TENANT', 'FILES'].map(
  (of) => `MILLRACE_${of}_ALLOW_CIDRS`,
);

/** The text of a file; undefined if there is none. A Python project may have a folder `.env`. */
export function textIn(file: string): string | undefined {
  try {
    return textOf(file, readFileSync(file));
  } catch (error) {
    if (codeOf(error) === 'ENOENT' || codeOf(error) === 'EISDIR') return undefined;
    throw error;
  }
}

/** The variables of `.env`, unless the environment forbids reading it. */
export const envFile = (env: NodeJS.ProcessEnv, file = '.env'): NodeJS.ProcessEnv =>
  env['MILLRACE_IGNORE_ENV_FILE'] === 'true' ? {} : parse(textIn(file) ?? '');

/** The server's environment, and the names that it leaves out. `given` wins over the file. */
export function serverEnvironment(given: NodeJS.ProcessEnv, file: NodeJS.ProcessEnv) {
  const all = Object.entries({ ...file, ...given });
  const isTaken = (name: string) => name in given || name.startsWith('MILLRACE_');
  const env = Object.fromEntries(all.filter(([name]) => isTaken(name) && !IGNORED.test(name)));
  env['MILLRACE_DEV'] = env['MILLRACE_IGNORE_ENV_FILE'] = 'true';
  env['MILLRACE_LOG_LEVEL'] ||= 'warn';
  env['MILLRACE_DATA_DIR'] ||= '.millrace';
  env['MILLRACE_FILES_DIR'] ||= join(env['MILLRACE_DATA_DIR'], 'files');
  for (const name of ALLOW_LISTS)
    env[name] = ['127.0.0.0/8', '::1/128', env[name]].filter(Boolean).join();
  return {
    env,
    ignored: all.flatMap(([name, value]) => (value && IGNORED.test(name) ? name : [])),
  };
}

const HOST_NAME = /^(?=.{1,253}$)(\w[\w-]*\.)*[a-z_][\w-]*$/i;

/**
 * The variables that `--advertise` adds. The ports are exact, because containers cannot look them up.
 * @throws Failure if containers cannot use the name, or a setting contradicts it
 */
export function advertising(name: string, env: NodeJS.ProcessEnv): Record<string, string> {
  if (!(HOST_NAME.test(name) || isIPv4(name)) || /^(localhost$|127\.|0\.)/i.test(name))
    throw new Failure(
      'usage',
      `--advertise needs the name by which containers reach Millrace, without a port, such as kafka. "${name}" is not one.`,
    );
  const conflict = (
    [
      [(env['MILLRACE_HTTP_HOST'] || '0.0.0.0') !== '0.0.0.0', '--host (MILLRACE_HTTP_HOST)'],
      [env['MILLRACE_KAFKA_LISTEN'], 'MILLRACE_KAFKA_LISTEN'],
      [env['MILLRACE_HTTP_PORT'] === '0' || env['MILLRACE_KAFKA_PORT'] === '0', 'the port 0'],
    ] as const
  ).find(([isSet]) => isSet)?.[1];
  if (conflict)
    throw new Failure(
      'usage',
      `--advertise listens on all addresses, at fixed ports and without a login. Remove ${conflict}.`,
    );
  return {
    MILLRACE_DEV_ADVERTISE: name,
    MILLRACE_HTTP_HOST: '0.0.0.0',
    MILLRACE_HTTP_PORT: env['MILLRACE_HTTP_PORT'] || '8080',
    MILLRACE_KAFKA_PORT: env['MILLRACE_KAFKA_PORT'] || '9092',
  };
}

/** It connects, because macOS lets a second program listen on a more specific address. */
export const isInUse = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => {
      socket.destroy();
      resolve(true);
    }).on('error', () => resolve(false));
  });

/**
 * Reserves a port among all `millrace dev`, whose servers listen only seconds later. The UDP port
 * of the same number is the lock: only one process gets it, and it ends with that process.
 * @returns false if another process has it
 */
const reserve = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = createSocket('udp4').unref();
    socket.on('error', (error) => {
      socket.close();
      // A sandbox may forbid UDP. The port is still usable then.
      resolve(codeOf(error) !== 'EADDRINUSE');
    });
    socket.bind(port, '127.0.0.1', () => resolve(true));
  });

/**
 * The port that the user has chosen, or else the first free one from `usual` on.
 * @throws Failure if the chosen one is invalid or in use
 */
export async function portFor(
  option: string,
  chosen: string | undefined,
  usual: number,
): Promise<string> {
  if (!chosen) {
    const isOurs = !(await isInUse(usual)) && (await reserve(usual));
    return isOurs ? String(usual) : portFor(option, chosen, usual + 1);
  }
  const isValid = /^\d+$/.test(chosen) && Number(chosen) < 2 ** 16;
  if (isValid && !(await isInUse(Number(chosen)))) {
    // The user's choice holds even if another program uses the UDP port.
    await reserve(Number(chosen));
    return chosen;
  }
  const fault = isValid ? 'is taken by another program' : 'does not exist';
  throw new Failure('usage', `Port ${chosen} ${fault}. Choose another one with ${option}.`);
}
