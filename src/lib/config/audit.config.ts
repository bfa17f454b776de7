import { declared } from './declared-variables.js';
import { defineNamespace } from './define-namespace.js';

/** The limits of the audit log. */
export interface AuditSettings {
  readonly retentionSeconds: number;
  /** Of the whole log. An entry takes about 1 kB. */
  readonly maxEntries: number;
}

/** The namespace `audit`: the `MILLRACE_AUDIT_…` variables. */
export const auditConfig = defineNamespace<AuditSettings>('audit', (variables) => ({
  retentionSeconds:
    variables.integer('MILLRACE_AUDIT_SECONDS', 86_400) ?? declared.MILLRACE_AUDIT_SECONDS.default,
  maxEntries:
    variables.integer('MILLRACE_AUDIT_ENTRIES', 100) ?? declared.MILLRACE_AUDIT_ENTRIES.default,
}));
