import type { StartPosition } from '#kits/subscriptions/positions/start-position.js';
import { MIB } from '#lib/quota/units.js';
import { isShownTo } from '#model/events/codec/event-view.js';
import { compileFilter, type EventPredicate } from '#model/events/filter/compile-filter.js';
import { batchLimits, type FilesSettings } from '#model/subscriptions/batch-settings.js';
import type { FilterExpression } from '#model/subscriptions/subscription-state.js';
import type { FolderOwner } from '../ports.js';

/** The ranges and defaults of a job's settings. */
export const jobLimits = {
  sliceEvents: { minimum: 1, maximum: 1_000_000_000, default: 100_000 },
  leaseSeconds: { minimum: 1, maximum: 43_200, default: 60 },
  maxAttempts: { minimum: 1, maximum: 1_000, default: 5 },
  maxFileBytes: { ...batchLimits.maxBytes, default: 64 * MIB },
} as const;

export const jobStatuses = ['running', 'done', 'failed', 'cancelled'] as const;
export type JobStatus = (typeof jobStatuses)[number];

/** A job as it was requested, with defaults. It never changes. */
export interface JobDefinition extends Readonly<Record<keyof typeof jobLimits, number>> {
  /** For people. */
  readonly name?: string;
  readonly topic: string;
  readonly tenant: string | null;
  /** Set only if true. */
  readonly allTenants?: boolean;
  /** Set only if true. */
  readonly raw?: boolean;
  /** Follows from `raw` and the topic at the creation, so all slices see the same kind of events. */
  readonly decodes?: boolean;
  readonly filter: FilterExpression | null;
  readonly from: StartPosition;
  readonly to: StartPosition;
  /** Null: workers do the job. */
  readonly files: FilesSettings | null;
}

/** The reason why a job does not advance. */
export interface JobError {
  readonly code: string;
  readonly message: string;
}

/** Work on a fixed range of a topic. */
export interface Job {
  readonly uid: string;
  readonly id: string;
  /** Kafka's id of the topic. */
  readonly topicId: string;
  readonly definition: JobDefinition;
  readonly status: JobStatus;
  readonly error: JobError | null;
  readonly errorSince: Date | null;
  readonly createdAt: Date;
  readonly endedAt: Date | null;
}

/** A job with the sums over its slices. */
export interface JobProgress extends Job {
  readonly slices: Readonly<Record<'total' | 'pending' | 'leased' | 'done' | 'failed', number>>;
  readonly offsets: Readonly<Record<'total' | 'done' | 'failed', number>>;
  readonly gaps: Readonly<Record<'count' | 'offsets', number>>;
  /** Events in an export's files that could not be decoded. */
  readonly undecodable: number;
  /** The time that the job has run since its first claim; null: there was none. */
  readonly workedSeconds: number | null;
}

/**
 * Selects a job's events: its tenant's, by its filter.
 * @param compile `compileMightPass` selects the undecodable ones that it might have wanted instead
 * @throws FilterInvalid
 */
export function matcherOf(
  { tenant, filter }: Pick<JobDefinition, 'tenant' | 'filter'>,
  compile = compileFilter,
): EventPredicate {
  const passes = compile(filter);
  return (event) => isShownTo(tenant, event) && passes(event);
}

/** The status of a job whose slices have all ended. An export runs until it has its marker. */
export function statusAtEnd({ files }: JobDefinition, anyFailed: boolean): JobStatus {
  if (anyFailed) return 'failed';
  return files?.successMarker === true ? 'running' : 'done';
}

/** An estimate from the average pace; null: the job has ended, or has no progress yet. */
export function secondsLeft({
  status,
  offsets,
  workedSeconds,
}: Pick<JobProgress, 'status' | 'offsets' | 'workedSeconds'>): number | null {
  const { total, done, failed } = offsets;
  if (status !== 'running' || workedSeconds === null || done === 0) return null;
  return Math.ceil((workedSeconds * (total - done - failed)) / done);
}

/**
 * An export as the owner of a folder. The uid's random end keeps its files and marker apart from
 * those of a subscription or a former job with the same id.
 */
export const folderOwnerOf = ({ uid, id, definition }: Job): FolderOwner => ({
  uid,
  tenant: definition.tenant,
  id: `${id}-${uid.slice(-8)}`,
});
