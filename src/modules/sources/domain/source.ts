import { isDeepStrictEqual } from 'node:util';

import type { SourceState } from '#model/publishing/source-state.js';
import type { ProviderName } from './providers.js';
import type { Activity } from './source-activity.js';
import type { ProviderOptions } from './source-settings.js';

/** What one source may use of each process. */
export type Budget = SourceState['budget'];

export const DEFAULT_BUDGET: Budget = {
  // A topic takes 1,000,000 bytes by default, and the attributes count too.
  maxBodyBytes: 960_000,
  // GitHub waits this long, and most providers less.
  timeoutSeconds: 10,
  maxRequestsPerSecond: 1_000,
};

/** What a PUT replaces. */
export interface SourceDefinition {
  readonly name: string | null;
  readonly topic: string;
  readonly provider: ProviderName;
  readonly options: ProviderOptions;
  readonly budget: Budget;
}

/** A request to create or replace a source. */
export interface SourceInput {
  readonly definition: SourceDefinition;
  readonly tenant: string | null | undefined;
  /** In plain text. Undefined: the source keeps its own. */
  readonly secrets: readonly string[] | undefined;
}

/** A URL that turns one provider's webhooks into the events of a topic. */
export interface Source extends SourceDefinition {
  readonly uid: string;
  readonly id: string;
  readonly tenant: string | null;
  readonly encryptedSecrets: readonly string[];
  /** It changes without a new version. */
  readonly activity: Activity;
  readonly createdAt: Date;
  readonly version: number;
}

/** The part of a source that every process of this module knows. */
export function sourceStateOf(source: Source): SourceState {
  const { uid, id, topic, tenant, provider, options, encryptedSecrets, budget } = source;
  return { uid, id, topic, tenant, provider, options: { ...options }, encryptedSecrets, budget };
}

const fieldsOf = (source: Source): Readonly<Record<string, unknown>> => {
  const { name, topic, provider, options, budget, encryptedSecrets: secrets } = source;
  return { name, topic, provider, secrets, ...options, ...budget };
};

/** The names of the fields in which two versions differ, as a request names them. */
export function changedFields(before: Source, after: Source): readonly string[] {
  const [from, to] = [fieldsOf(before), fieldsOf(after)];
  return Object.keys({ ...from, ...to }).filter((name) => !isDeepStrictEqual(from[name], to[name]));
}
