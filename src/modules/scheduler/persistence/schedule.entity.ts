import { Column, Entity, PrimaryColumn, VirtualColumn } from 'typeorm';

import { nullAsEmpty } from '#lib/database/entities.js';
import { RUN_ID_TAKEN } from '../domain/run-event.js';
import type { Schedule, SkippedRuns } from '../domain/schedule.js';
import type { Refusal } from '../domain/scheduled-event.js';

/** A row of `schedules`. */
@Entity({ name: 'schedules' })
export class ScheduleEntity implements Schedule {
  @PrimaryColumn('uuid') uid!: string;
  @Column('text') id!: string;
  @Column('text', { transformer: nullAsEmpty }) tenant!: string | null;
  @Column('int') version!: number;
  @Column('text') keyId!: string;
  @Column('text') topic!: string;
  @Column('uuid') topicUid!: string;
  @Column('text') cron!: string;
  @Column('int', { nullable: true }) everySeconds!: number | null;
  @Column('text') timezone!: string;
  @Column('text') missed!: Schedule['missed'];
  @Column('bytea') event!: Buffer;
  @Column('timestamptz', { nullable: true }) nextRunAt!: Date | null;
  @Column('timestamptz', { nullable: true }) rewoundFrom!: Date | null;
  @Column('timestamptz', { nullable: true }) lastRunAt!: Date | null;
  @Column('jsonb', { nullable: true }) lastSkipped!: SkippedRuns | null;
  @Column('timestamptz') createdAt!: Date;
  @Column('timestamptz') updatedAt!: Date;
  @Column('text', { nullable: true, select: false }) lastMessageId?: string | null;
  @Column('timestamptz', { select: false }) plannedAt?: Date;
}

const IS_TAKEN = `last_message_id = '${RUN_ID_TAKEN.code}'`;
const LAST_RUN = `scheduled_events s LEFT JOIN unpublished_events e USING (seq)
  WHERE s.message_id = last_message_id`;

/** The sweep spares the row of a last run, so only a cancellation removes it. */
export const RUN_STATUS = `CASE WHEN ${IS_TAKEN} THEN 'failed' ELSE coalesce((
  SELECT CASE WHEN e.seq IS NULL THEN 'published' WHEN e.waiting THEN 'waiting' ELSE 'failed' END
  FROM ${LAST_RUN}), 'cancelled') END`;
const RUN_ERROR = `CASE WHEN ${IS_TAKEN} THEN '${JSON.stringify(RUN_ID_TAKEN)}'
  ELSE (SELECT e.error FROM ${LAST_RUN}) END`;

/** A schedule, and what has become of its last run. Without a run, the status means nothing. */
@Entity({ name: 'schedules' })
export class InspectedSchedule extends ScheduleEntity {
  @VirtualColumn('text', { query: () => RUN_STATUS })
  runStatus!: 'waiting' | 'published' | 'failed' | 'cancelled';
  @VirtualColumn('jsonb', { query: () => RUN_ERROR }) runError!: Refusal | null;
}
