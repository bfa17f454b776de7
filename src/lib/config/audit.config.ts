import { registerAs } from '@nestjs/config';
import { declared } from './declared-variables.js';
import { Variables, type Environment } from './variables.js';

/** The limits of the audit log. */
export interface AuditSettings {
  readonly retentionSeconds: number;
  /** Of the whole log. An entry takes about 1 kB. */
  readonly maxEntries: number;
}

/** The namespace `audit`: the `MILLRACE_AUDIT_…` variables. */
export const auditConfig = registerAs(
  'audit',
  (env: Environment = process.env, overrides: Partial<AuditSettings> = {}): AuditSettings => {
    const variables = new Variables(env);
    return {
      retentionSeconds:
        variables.integer('MILLRACE_AUDIT_SECONDS', 86_400) ??
        declared.MILLRACE_AUDIT_SECONDS.default,
      maxEntries:
        variables.integer('MILLRACE_AUDIT_ENTRIES', 100) ?? declared.MILLRACE_AUDIT_ENTRIES.default,
      ...overrides,
    };
  },
);
