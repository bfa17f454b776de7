import { attemptsConfig } from './attempts.config.js';
import { auditConfig } from './audit.config.js';
import { requestedDatabase } from './database.config.js';
import { declared } from './declared-variables.js';
import { requireDevSettings } from './dev-mode.js';
import { filesConfig } from './files.config.js';
import { httpConfig, httpWarnings } from './http.config.js';
import { requestedKafka } from './kafka.config.js';
import { requestedKeys } from './keys.config.js';
import { logConfig } from './log.config.js';
import { notificationsConfig } from './notifications.config.js';
import { portalConfig } from './portal.config.js';
import { registryConfig, registryVariables } from './registry.config.js';
import type { RequestedSettings } from './settings.js';
import { signInConfig } from './sign-in.config.js';
import { SettingInvalid } from './start-refused.js';
import { storageConfig } from './storage.config.js';
import { tracingConfig } from './tracing.config.js';
import { isDevMode, Variables, type Environment } from './variables.js';
import { webhooksConfig } from './webhooks.config.js';

/** The client and the command line read these, often in the shell that starts Millrace. */
const CLIENT_VARIABLES = new Set(['MILLRACE_URL', 'MILLRACE_API_KEY', 'MILLRACE_WEBHOOK_SECRET']);

/** The Levenshtein distance between two names. */
function editDistance(from: string, to: string): number {
  let previous = Array.from({ length: to.length + 1 }, (_, index) => index);
  for (let row = 1; row <= from.length; row += 1) {
    const current = [row];
    for (let column = 1; column <= to.length; column += 1) {
      const replaced = (previous[column - 1] ?? 0) + (from[row - 1] === to[column - 1] ? 0 : 1);
      const deleted = (previous[column] ?? 0) + 1;
      const inserted = (current[column - 1] ?? 0) + 1;
      current.push(Math.min(replaced, deleted, inserted));
    }
    previous = current;
  }
  return previous[to.length] ?? 0;
}

function nearest(name: string, known: readonly string[]): string | undefined {
  const distances = known.map((candidate) => ({ candidate, away: editDistance(name, candidate) }));
  const best = distances.toSorted((a, b) => a.away - b.away)[0];
  return best !== undefined && best.away <= name.length / 3 ? best.candidate : undefined;
}

/**
 * Whether a variable has Millrace's prefix, but neither the server, the client nor tests read it.
 */
const isUnknown = (name: string): boolean =>
  /^MILLRACE_(?!TEST_)/.test(name) && !knownVariables.includes(name) && !CLIENT_VARIABLES.has(name);

/**
 * Warns of a variable that looks like a setting but is none, and suggests the most similar name.
 * Otherwise nobody would notice a misspelt setting. The schema registry itself and Kubernetes set
 * other variables with the registry's prefix, so there only a near miss is a mistake.
 */
function warningsAbout(name: string): string[] {
  const warning = `${name} is not a setting and has no effect.`;
  const meant = isUnknown(name)
    ? nearest(name, knownVariables)
    : registryVariables.find((each) => [1, 2].includes(editDistance(name, each)));
  if (meant !== undefined) return [`${warning} Did you mean ${meant}?`];
  return isUnknown(name) ? [warning] : [];
}

const knownVariables = Object.keys(declared).filter((name) => name.startsWith('MILLRACE_'));

function loadModules(variables: Variables, known: readonly string[]): readonly string[] {
  const chosen = variables.list('MILLRACE_MODULES') ?? [declared.MILLRACE_MODULES.default];
  if (chosen.length === 1 && chosen[0] === 'all') return known;
  const unknown = chosen.find((name) => !known.includes(name));
  if (unknown !== undefined) {
    throw new SettingInvalid(
      'MILLRACE_MODULES',
      `must be "all" or some of ${known.join(', ')}, not "${unknown}"`,
    );
  }
  return known.filter((name) => chosen.includes(name));
}

/**
 * Reads and checks all namespaces before Nest exists. Missing keys, Postgres and brokers stay
 * undefined; the platform creates them.
 * @param moduleNames the domain modules that a process can run
 * @throws SettingInvalid for the first invalid variable
 */
export function loadSettings(
  env: Environment,
  moduleNames: readonly string[],
): {
  readonly settings: RequestedSettings;
  /** Lines for the log. */
  readonly warnings: readonly string[];
} {
  const settings: RequestedSettings = {
    modules: loadModules(new Variables(env), moduleNames),
    attempts: attemptsConfig(env),
    audit: auditConfig(env),
    database: requestedDatabase(env),
    files: filesConfig(env),
    http: httpConfig(env),
    kafka: requestedKafka(env),
    keys: requestedKeys(env),
    log: logConfig(env),
    notifications: notificationsConfig(env),
    portal: portalConfig(env),
    registry: registryConfig(env),
    signIn: signInConfig(env),
    storage: storageConfig(env),
    tracing: tracingConfig(env),
    webhooks: webhooksConfig(env),
  };
  if (isDevMode(env)) requireDevSettings(settings);
  const misspelt = Object.keys(env).flatMap(warningsAbout);
  return { settings, warnings: [...misspelt, ...httpWarnings(env), ...settings.tracing.warnings] };
}
