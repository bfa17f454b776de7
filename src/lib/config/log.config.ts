import { declared } from './declared-variables.js';
import { defineNamespace } from './define-namespace.js';

/** Log levels; each includes those before it. */
export const logLevels = ['silent', 'fatal', 'error', 'warn', 'info', 'debug', 'trace'] as const;

/** One of the log levels. */
export type LogLevel = (typeof logLevels)[number];

/** How much the process logs. */
export interface LogSettings {
  readonly level: LogLevel;
}

/** The namespace `log`: `MILLRACE_LOG_LEVEL`. */
export const logConfig = defineNamespace<LogSettings>('log', (variables) => ({
  level: variables.oneOf('MILLRACE_LOG_LEVEL', logLevels) ?? declared.MILLRACE_LOG_LEVEL.default,
}));
