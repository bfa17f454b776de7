import { Column, Entity, PrimaryColumn } from 'typeorm';

import { asNumber } from '#lib/database/entities.js';
import type { MoveTask } from '../domain/move-task.js';

/** A row of `move_tasks`. */
@Entity({ name: 'move_tasks' })
export class MoveTaskEntity implements MoveTask {
  @PrimaryColumn('uuid') uid!: string;
  @Column('text') keyUid!: string;
  @Column('text') sourceUid!: string;
  @Column('text', { nullable: true }) destinationArn!: string | null;
  @Column('int', { nullable: true }) maxPerSecond!: number | null;
  @Column('text') status!: MoveTask['status'];
  @Column('text', { nullable: true }) failureReason!: string | null;
  @Column('bigint', { transformer: asNumber }) moved!: number;
  @Column('bigint', { transformer: asNumber }) toMove!: number;
  @Column('bigint', { transformer: asNumber }) maxMoved!: number;
  @Column('timestamptz') startedAt!: Date;
  @Column('timestamptz', { select: false }) dueAt?: Date;
}
