import type { FlowSettings } from '#kafka/contracts/flow-settings.js';
import { DEFAULT_OUTSTANDING } from '#kafka/contracts/queue-settings.js';

/** The limits that only a process with all partitions can keep. */
export const oneOwnerSettings = ['perTenant', 'perKey', 'maxInFlight', 'maxOutstanding'] as const;

/** The limits of a queue or a webhook. */
export interface ConcurrencySettings extends FlowSettings {
  readonly maxInFlight?: number | null;
  readonly maxOutstanding?: number;
}

/** The setting for which one process must own all topics of a subscription; undefined: none. */
export function oneOwnerSetting(
  { perTenant, perKey, maxInFlight, maxOutstanding = Infinity }: ConcurrencySettings,
  topicCount: number,
): (typeof oneOwnerSettings)[number] | undefined {
  if (perTenant) return 'perTenant';
  // A key has one partition in each topic.
  if (perKey && topicCount > 1) return 'perKey';
  if (maxInFlight != null) return 'maxInFlight';
  // Workers are meant to reach a lowered limit, also with the messages of one partition.
  return maxOutstanding < DEFAULT_OUTSTANDING ? 'maxOutstanding' : undefined;
}
