import { declared } from './declared-variables.js';
import { defineNamespace } from './define-namespace.js';

/** The settings of the attempt log. */
export interface AttemptSettings {
  /** Whether the process reports attempts and counts. */
  readonly enabled: boolean;
  readonly retentionSeconds: number;
  /** In Postgres, with indexes. */
  readonly maxBytes: number;
}

/** The namespace `attempts`: the `MILLRACE_ATTEMPTS…` variables. */
export const attemptsConfig = defineNamespace<AttemptSettings>('attempts', (variables) => ({
  enabled: variables.flag('MILLRACE_ATTEMPTS', declared.MILLRACE_ATTEMPTS.default),
  retentionSeconds:
    variables.integer('MILLRACE_ATTEMPTS_SECONDS', 3_600) ??
    declared.MILLRACE_ATTEMPTS_SECONDS.default,
  maxBytes:
    variables.integer('MILLRACE_ATTEMPTS_BYTES', 10_000_000) ??
    declared.MILLRACE_ATTEMPTS_BYTES.default,
}));
