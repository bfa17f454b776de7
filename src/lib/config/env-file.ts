import { ConfigModule, getDefaultParser } from '@nestjs/config';
import { accessSync, lstatSync } from 'node:fs';
import { resolve } from 'node:path';
import { messageOf } from '#lib/errors/message-of.js';
import { strictText } from '#lib/files/strict-text.js';
import { StartRefused } from './start-refused.js';
import { Variables } from './variables.js';

const IGNORE = 'MILLRACE_IGNORE_ENV_FILE';
/** Other variables belong to other readers of the file, such as Compose. */
const OWN = /^(?:MILLRACE_|KAFKA_|SCHEMA_REGISTRY_|OTEL_|DATABASE_URL$)/;
/** Node and the Postgres driver read these, so their author may expect an effect. */
const OF_THE_PROCESS = /^(?:NODE_(?!ENV$)|PG[A-Z]+$)/;

/** A `.env` that was read. */
export interface EnvFile {
  /** Absolute. */
  readonly path: string;
  /** The variables that it has set. The real environment has none of them. */
  readonly names: readonly string[];
  /** Lines for the log. They contain no values. */
  readonly warnings: readonly string[];
}

/** The file and its variables, without their values: `/app/.env sets DATABASE_URL`. */
export const describeEnvFile = ({ path, names }: Pick<EnvFile, 'path' | 'names'>): string =>
  `${path} sets ${names.join(', ') || 'nothing'}`;

const isTaken = (name: string): boolean =>
  OWN.test(name) && name !== IGNORE && !(name in process.env);

/** One warning for each line that does not do what it seems to. The parser reports none. */
function warningsOf(text: string, parsed: Readonly<Record<string, string>>): string[] {
  const written = Array.from(text.matchAll(/^\s*(?:export\s+)?(\w+)/gm), ([, name = '']) => name);
  return [...new Set(written)].flatMap((name) => {
    if (name in process.env) return [];
    if (name === IGNORE || OF_THE_PROCESS.test(name))
      return `${name} has no effect in .env. Set it in the environment.`;
    if (!OWN.test(name)) return [];
    const value = parsed[name];
    if (value === undefined) return `${name} has no effect in .env, because "=" does not follow.`;
    return /\$\{\w/.test(value) ? `${name} in .env contains "\${…}", which is not expanded.` : [];
  });
}

/**
 * Adds Millrace's variables from `.env` to `process.env`, where the real environment wins. Call it
 * once for each program, before `loadSettings`. See docs/design/foundations.md#settings.
 * @returns undefined if there is no such file, or if `MILLRACE_IGNORE_ENV_FILE` is true
 * @throws StartRefused if it exists and cannot be read
 */
export async function loadEnvFile(directory = '.'): Promise<EnvFile | undefined> {
  if (new Variables(process.env).flag(IGNORE)) return undefined;
  const path = resolve(directory, '.env');
  let file: EnvFile | undefined;
  const parser = (content: Buffer): Record<string, string> => {
    const text = strictText('.env', content);
    const parsed: Record<string, string> = getDefaultParser()(Buffer.from(text));
    const taken = Object.entries(parsed).filter(([name]) => isTaken(name));
    file = { path, names: taken.map(([name]) => name), warnings: warningsOf(text, parsed) };
    return Object.fromEntries(taken);
  };
  try {
    if (lstatSync(path, { throwIfNoEntry: false }) === undefined) return undefined;
    // Nest takes a broken link for a missing file.
    accessSync(path);
    await ConfigModule.forRoot({ envFilePath: path, parser, validatePredefined: false });
    return file;
  } catch (error) {
    throw new StartRefused(
      `${path} cannot be read (${messageOf(error)}). Repair it, or set ${IGNORE}=true.`,
      { cause: error },
    );
  }
}
