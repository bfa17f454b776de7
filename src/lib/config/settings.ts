import type { ConfigType } from '@nestjs/config';
import { attemptsConfig } from './attempts.config.js';
import { auditConfig } from './audit.config.js';
import { databaseConfig, type DatabaseSettings } from './database.config.js';
import { filesConfig } from './files.config.js';
import { httpConfig } from './http.config.js';
import { kafkaConfig, type RequestedKafka } from './kafka.config.js';
import { keysConfig, type KeySettings } from './keys.config.js';
import { logConfig } from './log.config.js';
import { notificationsConfig } from './notifications.config.js';
import { portalConfig } from './portal.config.js';
import { registryConfig } from './registry.config.js';
import { signInConfig } from './sign-in.config.js';
import { storageConfig } from './storage.config.js';
import { tracingConfig } from './tracing.config.js';
import type { Environment } from './variables.js';
import { webhooksConfig } from './webhooks.config.js';

/**
 * The namespaces of `@nestjs/config`, by name. Each is a plain function of an environment and of
 * values that override it. No other code reads the environment.
 */
export const namespaces = {
  attempts: attemptsConfig,
  audit: auditConfig,
  database: databaseConfig,
  files: filesConfig,
  http: httpConfig,
  kafka: kafkaConfig,
  keys: keysConfig,
  log: logConfig,
  notifications: notificationsConfig,
  portal: portalConfig,
  registry: registryConfig,
  signIn: signInConfig,
  storage: storageConfig,
  tracing: tracingConfig,
  webhooks: webhooksConfig,
};

type Namespaces = {
  readonly [Name in keyof typeof namespaces]: ConfigType<(typeof namespaces)[Name]>;
};

/** Values that win over the environment: the platform's addresses and keys, or those of a test. */
export type Overrides = { readonly [Name in keyof Namespaces]?: Partial<Namespaces[Name]> };

/** The complete settings of a process. */
export interface Settings extends Namespaces {
  /** Names of domain modules. */
  readonly modules: readonly string[];
}

/**
 * Settings from the environment, before the platform creates the missing keys, Postgres and broker.
 */
export interface RequestedSettings extends Omit<Settings, 'keys' | 'database' | 'kafka'> {
  readonly keys: Partial<KeySettings>;
  readonly database: Partial<DatabaseSettings>;
  readonly kafka: RequestedKafka;
}

/** The modules of one application, and the sources of its namespaces. */
export interface AppSettings extends Overrides, Pick<Settings, 'modules'> {
  /** Default: an empty one, so that the applications of a test share nothing. */
  readonly env?: Environment;
}
