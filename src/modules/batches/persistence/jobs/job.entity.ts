import { Column, Entity, PrimaryColumn, VirtualColumn } from 'typeorm';

import { asNumber } from '#lib/database/entities.js';
import { parseKeepingDigits } from '#lib/json/long-numbers.js';
import type {
  Job,
  JobDefinition,
  JobError,
  JobProgress,
  JobStatus,
} from '../../domain/jobs/job.js';
import type { ExportFile, Slice, SliceStatus } from '../../domain/jobs/slice.js';

/** A row of `jobs`. */
@Entity({ name: 'jobs' })
export class JobEntity implements Job {
  @PrimaryColumn('uuid') uid!: string;
  @Column('text') id!: string;
  @Column('text') topicId!: string;
  @Column('json') definition!: JobDefinition;
  @Column('text') status!: JobStatus;
  @Column('json', { nullable: true }) error!: JobError | null;
  @Column('timestamptz', { nullable: true }) errorSince!: Date | null;
  @Column('timestamptz') createdAt!: Date;
  @Column('timestamptz', { nullable: true }) endedAt!: Date | null;
  @Column('text', { select: false }) topic?: string;
  @Column('uuid', { select: false }) topicUid?: string;
  @Column('text', { nullable: true, select: false }) tenant?: string | null;
  @Column('boolean', { select: false }) isExport?: boolean;
  @Column('timestamptz', { select: false }) dueAt?: Date;
  @Column('timestamptz', { nullable: true, select: false }) workedSince?: Date | null;
}

const SLICES = `SELECT json_build_object(
    'total', count(*),
    'pending', count(*) FILTER (WHERE status = 'pending' OR lease_expires_at <= now()),
    'leased', count(*) FILTER (WHERE lease_expires_at > now()),
    'done', count(*) FILTER (WHERE status = 'done'),
    'failed', count(*) FILTER (WHERE status = 'failed'))
  FROM job_slices WHERE job_uid = uid`;
const OFFSETS = `SELECT json_build_object(
    'total', coalesce(sum(to_offset - from_offset), 0),
    'done', coalesce(sum(next_offset - from_offset), 0),
    'failed', coalesce(sum(to_offset - next_offset) FILTER (WHERE status = 'failed'), 0))
  FROM job_slices WHERE job_uid = uid`;
const GAPS = `SELECT json_build_object('count', count(*), 'offsets', coalesce(sum(gap.to - gap.from), 0))
  FROM job_slices, jsonb_to_recordset(gaps) AS gap ("from" bigint, "to" bigint)
  WHERE job_uid = uid AND gaps <> '[]'`;
const UNDECODABLE = `SELECT coalesce(sum((file ->> 'undecodable')::bigint), 0)::float8
  FROM job_files WHERE job_uid = uid`;
const WORKED = `extract(epoch FROM now() - worked_since)::float8`;

/** A job with the sums over its slices and files. */
@Entity({ name: 'jobs' })
export class JobProgressEntity extends JobEntity implements JobProgress {
  @VirtualColumn('json', { query: () => SLICES }) slices!: JobProgress['slices'];
  @VirtualColumn('json', { query: () => OFFSETS }) offsets!: JobProgress['offsets'];
  @VirtualColumn('json', { query: () => GAPS }) gaps!: JobProgress['gaps'];
  @VirtualColumn('float8', { query: () => UNDECODABLE }) undecodable!: number;
  @VirtualColumn('float8', { query: () => WORKED }) workedSeconds!: number | null;
}

/** `SliceStore` selects the result as text. */
const fromText = {
  to: (value: unknown) => value,
  from: (text: string | null) => text && parseKeepingDigits(text),
};

/** A row of `job_slices`. */
@Entity({ name: 'job_slices' })
export class SliceEntity implements Slice {
  @PrimaryColumn('uuid') jobUid!: string;
  @PrimaryColumn('int') number!: number;
  @Column('int') partition!: number;
  @Column('bigint', { name: 'from_offset', transformer: asNumber }) from!: number;
  @Column('bigint', { name: 'to_offset', transformer: asNumber }) to!: number;
  @Column('int') leaderEpoch!: number;
  @Column('bigint', { transformer: asNumber }) nextOffset!: number;
  @Column('text') status!: SliceStatus;
  @Column('int') epoch!: number;
  @Column('int') attempts!: number;
  @Column('timestamptz', { nullable: true }) leaseExpiresAt!: Date | null;
  @Column('json', { nullable: true, transformer: fromText }) result!: unknown;
  @Column('json', { nullable: true }) error!: string | null;
  @Column('jsonb') gaps!: Slice['gaps'];
  @Column('jsonb', { nullable: true }) sealed!: ExportFile | null;
}

/** A row of `job_files`. */
@Entity({ name: 'job_files' })
export class JobFileEntity {
  @PrimaryColumn('uuid') jobUid!: string;
  @PrimaryColumn('bigint', { transformer: asNumber }) id!: number;
  @Column('jsonb') file!: ExportFile;
}

/** The entities of batch jobs. */
export const jobEntities = [JobEntity, JobProgressEntity, SliceEntity, JobFileEntity];
