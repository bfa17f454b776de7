import { registerAs } from '@nestjs/config';
import { declared } from './declared-variables.js';
import { Variables, type Environment } from './variables.js';

/** Log levels; each includes those before it. */
export const logLevels = ['silent', 'fatal', 'error', 'warn', 'info', 'debug', 'trace'] as const;

/** One of the log levels. */
export type LogLevel = (typeof logLevels)[number];

/** How much the process logs. */
export interface LogSettings {
  readonly level: LogLevel;
}

/** The namespace `log`: `MILLRACE_LOG_LEVEL`. */
export const logConfig = registerAs(
  'log',
  (env: Environment = process.env, overrides: Partial<LogSettings> = {}): LogSettings => {
    const variables = new Variables(env);
    return {
      level:
        variables.oneOf('MILLRACE_LOG_LEVEL', logLevels) ?? declared.MILLRACE_LOG_LEVEL.default,
      ...overrides,
    };
  },
);
