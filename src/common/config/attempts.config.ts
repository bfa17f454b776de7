import { registerAs } from '@nestjs/config';
import { Variables, type Environment } from './variables.js';

/** The settings of the attempt log. */
export interface AttemptSettings {
  /** Whether the process reports attempts and counts. */
  readonly enabled: boolean;
  readonly retentionSeconds: number;
  /** In Postgres, with indexes. */
  readonly maxBytes: number;
}

/** The namespace `attempts`: the `MILLRACE_ATTEMPTS…` variables. */
export const attemptsConfig = registerAs(
  'attempts',
  (env: Environment = process.env, overrides: Partial<AttemptSettings> = {}): AttemptSettings => {
    const variables = new Variables(env);
    return {
      enabled: variables.flag('MILLRACE_ATTEMPTS', true),
      retentionSeconds: variables.integer('MILLRACE_ATTEMPTS_SECONDS', 3_600) ?? 7 * 86_400,
      maxBytes: variables.integer('MILLRACE_ATTEMPTS_BYTES', 10_000_000) ?? 2_000_000_000,
      ...overrides,
    };
  },
);
