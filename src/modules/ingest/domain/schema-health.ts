import type { FaultGroup } from './fault-tally.js';

/** A topic is `faulty` for this long after its last fault. */
const FAULTY_MS = 3_600_000;

const SAMPLE = "Only a sample of the Kafka producers' records was checked.";

/** What a topic's schema faults mean for it. */
export interface SchemaHealth {
  readonly state: 'healthy' | 'faulty';
  readonly message: string | null;
  readonly isSample: boolean;
}

/** Judges a topic by its most recent group of faults. Pure. */
export function schemaHealthOf(
  last: Omit<FaultGroup, 'topicUid'> | undefined,
  isSample: boolean,
  now: Date,
): SchemaHealth {
  if (!last || now.getTime() - last.lastAt.getTime() > FAULTY_MS)
    return { state: 'healthy', message: isSample ? SAMPLE : null, isSample };
  const { reason, partition, offset, detail } = last;
  const subject =
    reason === 'rejected'
      ? 'An event was rejected'
      : `The record ${partition}:${offset} has a fault`;
  return {
    state: 'faulty',
    message: `${subject}. ${detail}${isSample ? ` ${SAMPLE}` : ''}`,
    isSample,
  };
}
