import { Inject, Injectable } from '@nestjs/common';

import { ownedBy } from '#lib/quota/quota.js';
import type { Gap } from '#model/log/position.js';
import type { FilesSettings } from '#model/subscriptions/batch-settings.js';
import { FilePeriod } from '../../domain/file-period.js';
import type { Job } from '../../domain/jobs/job.js';
import { exported, withGaps, type ExportFile, type Slice } from '../../domain/jobs/slice.js';
import { fileNameOf, folderOf } from '../../domain/layout.js';
import {
  SPOOL,
  type Destination,
  type Draft,
  type FileEvent,
  type Spool,
} from '../../domain/ports.js';
import { ExportStore } from '../../persistence/jobs/export.store.js';
import { SliceStore } from '../../persistence/jobs/slice.store.js';
import { gapsBefore, JobLog, type JobPart } from '../reading/job-log.js';
import { countUndecodable } from '../reading/select-events.js';

/** The content of a draft: all events of the job up to `to` (exclusive), except those in gaps. */
export interface Collected {
  to: number;
  events: number;
  undecodable: number;
  readonly gaps: Gap[];
}

/** The reasons to end a file before its draft is full. */
export interface Cuts {
  /** How many of the events come before the first one of a later period. */
  readonly admit: (events: readonly FileEvent[]) => number;
  readonly isCrowded: () => boolean;
}

/** Fills a draft from a range that is not empty. */
export async function collect(
  parts: AsyncIterable<JobPart>,
  draft: Draft,
  cuts?: Cuts,
): Promise<Collected> {
  const collected: Collected = { to: 0, events: 0, undecodable: 0, gaps: [] };
  for await (const part of parts) {
    const { events, nextOffset } = part;
    const offered = events.slice(0, cuts?.admit(events));
    const taken = offered.length === 0 ? 0 : await draft.append(offered);
    collected.events += taken;
    collected.undecodable += countUndecodable(events.slice(0, taken));
    collected.to = events[taken]?.record.offset ?? nextOffset;
    for (const gap of gapsBefore(part, collected.to)) collected.gaps.push(gap);
    if (taken < events.length || cuts?.isCrowded() === true) break;
  }
  return collected;
}

/** An export that this process works on. */
export interface Export {
  readonly job: Job;
  readonly files: FilesSettings;
  readonly destination: Destination;
  readonly signal: AbortSignal;
}

/** The progress to commit. */
interface Step {
  readonly to: number;
  /** Gaps that are not stored yet. */
  readonly gaps: readonly Gap[];
  readonly file?: ExportFile;
}

/**
 * Writes the files of exports: collect, seal, write, commit. The seal stores range and name under
 * the lease's epoch. So a successor and a former holder can only write the same range under the same
 * name, and the destination keeps the first file.
 */
@Injectable()
export class ExportFiles {
  constructor(
    private readonly slices: SliceStore,
    private readonly exports: ExportStore,
    private readonly log: JobLog,
    @Inject(SPOOL) private readonly spool: Spool,
  ) {}

  /**
   * Writes the next file of a leased slice.
   * @returns the slice after the commit
   * @throws the errors of SliceStore.change, the log, the registry, the spool and the destination
   */
  async writeNext(work: Export, slice: Slice): Promise<Slice> {
    const { job, files, signal } = work;
    const { format, compression } = files;
    let crowded = false;
    const onCrowded = (): void => {
      crowded = true;
    };
    const limit = slice.sealed ? undefined : { maxBytes: job.definition.maxFileBytes, onCrowded };
    const draft = this.spool.open({
      holder: ownedBy(job.definition.tenant, `job ${job.id}`),
      format,
      compression,
      recordHeaders: [],
      signal,
      limit,
    });
    const writing = slice.sealed
      ? this.writeSealed(work, slice, draft, slice.sealed)
      : this.writeNew(work, slice, draft, () => crowded);
    const { to, gaps, file } = await writing.finally(() => draft.discard());
    return this.slices.change(job, slice, (held) => exported(held, to, gaps), {
      also: (manager) => this.exports.noteProgress(manager, job, file),
    });
  }

  private async writeNew(
    { job, files, destination, signal }: Export,
    slice: Slice,
    draft: Draft,
    isCrowded: () => boolean,
  ): Promise<Step> {
    const { partition, nextOffset: from } = slice;
    const createdAt = job.createdAt.getTime();
    const parts = this.log.read(job, { ...slice, from }, signal);
    const period = new FilePeriod(files.partitionBy, createdAt);
    const { to, events, undecodable, gaps } = await collect(parts, draft, {
      admit: (offered) => period.admit(offered, createdAt),
      isCrowded,
    });
    if (events === 0) return { to, gaps };
    const folder = folderOf(files.partitionBy, period.hour);
    const local = await draft.finish();
    const name = folder.path + fileNameOf({ partition, from, to }, job.uid.slice(-8), files.format);
    const sealed = { name, partition, from, to, events, undecodable, bytes: local.bytes };
    await this.slices.change(job, slice, (held) => ({ ...withGaps(held, gaps), sealed }));
    await destination.write(name, local, signal);
    return { to, gaps: [], file: sealed };
  }

  /** Even a file without events is written: it takes the name, so no former holder can add it later. */
  private async writeSealed(
    { job, destination, signal }: Export,
    { leaderEpoch }: Slice,
    draft: Draft,
    sealed: ExportFile,
  ): Promise<Step> {
    const parts = this.log.read(job, { ...sealed, leaderEpoch }, signal);
    const { to, events, undecodable, gaps } = await collect(parts, draft);
    const local = await draft.finish();
    const bytes = (await destination.write(sealed.name, local, signal)) ?? local.bytes;
    // The original file also has the events that the log has lost since the seal.
    const isOriginal = bytes === sealed.bytes && bytes !== local.bytes;
    return isOriginal
      ? { to, gaps: [], file: sealed }
      : { to, gaps, file: { ...sealed, events, undecodable, bytes } };
  }
}
