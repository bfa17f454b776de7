import { Inject, Injectable, Logger } from '@nestjs/common';

import { TaskRunner } from '#lib/async/task-runner.js';
import { sleep, unlessAborted } from '#lib/async/wait.js';
import { messageOf } from '#lib/errors/message-of.js';
import { problemOf } from '#lib/http/problem.js';
import { Quotas } from '#lib/quota/quotas.js';
import { JobCancelled, JobNotFound, LeaseLost } from '../../domain/jobs/job.errors.js';
import { folderOwnerOf, type Job } from '../../domain/jobs/job.js';
import { released, type Slice } from '../../domain/jobs/slice.js';
import { SUCCESS_MARKER } from '../../domain/layout.js';
import { DESTINATIONS, type Destinations } from '../../domain/ports.js';
import { storeHolderOf } from '../../domain/store-holder.js';
import { ExportStore } from '../../persistence/jobs/export.store.js';
import { JobStore } from '../../persistence/jobs/job.store.js';
import { SliceStore } from '../../persistence/jobs/slice.store.js';
import { ExportFiles, type Export } from './export-files.js';

const RENEWALS_PER_LEASE = 3;

/** Whether the error says that the work is no longer this process's. */
const isDismissal = (error: unknown): boolean =>
  error instanceof LeaseLost || error instanceof JobCancelled || error instanceof JobNotFound;

/** This process as the worker of exports. Each step writes a slice, or the marker at the end. */
@Injectable()
export class ExportWorker {
  private readonly logger = new Logger('Exports');

  constructor(
    private readonly jobs: JobStore,
    private readonly slices: SliceStore,
    private readonly exports: ExportStore,
    private readonly files: ExportFiles,
  ) {}

  /** Never rejects: a failure becomes the job's error. @returns whether it completed a slice */
  async step(work: Export): Promise<boolean> {
    const { job, signal } = work;
    try {
      const { status, slice } = await this.slices.claim(job);
      if (slice !== undefined) await this.exportSlice(work, slice);
      else if (status === 'running') await this.markIfComplete(work);
      return slice !== undefined;
    } catch (error) {
      if (signal.aborted || isDismissal(error)) return false;
      const { code, detail: message } = problemOf(error).body;
      if (code !== job.error?.code) this.warn(job, error);
      await this.exports.postpone(job, { code, message }).catch((cause) => this.warn(job, cause));
      return false;
    }
  }

  private async exportSlice(work: Export, first: Slice): Promise<void> {
    const { job } = work;
    const holding = new AbortController();
    const signal = AbortSignal.any([work.signal, holding.signal]);
    const renewing = this.renew(job, first, holding);
    try {
      await unlessAborted(work.destination.probe(), signal);
      let slice = first;
      while (slice.status === 'leased')
        slice = await this.files.writeNext({ ...work, signal }, slice);
    } catch (error) {
      holding.signal.throwIfAborted();
      await this.slices.change(job, first, released);
      throw error;
    } finally {
      holding.abort();
      await renewing;
    }
  }

  /** Extends the lease until `holding` aborts, and aborts it when the lease is lost. */
  private async renew(job: Job, slice: Slice, holding: AbortController): Promise<void> {
    // A cancellation is noticed here, so a long lease is renewed as often as one of a minute.
    const everyMs = (Math.min(job.definition.leaseSeconds, 60) * 1000) / RENEWALS_PER_LEASE;
    for (;;) {
      await sleep(everyMs, holding.signal);
      if (holding.signal.aborted) return;
      try {
        await this.slices.change(job, slice, (held) => held);
      } catch (error) {
        if (isDismissal(error)) holding.abort(error);
        else this.warn(job, error);
      }
    }
  }

  private async markIfComplete({ job, destination, signal }: Export): Promise<void> {
    const { status, slices } = await this.jobs.progress(job);
    if (status !== 'running' || slices.done < slices.total) return;
    await destination.write(SUCCESS_MARKER, null, signal);
    await this.jobs.end(job.uid, 'done');
  }

  private warn({ id }: Job, error: unknown): void {
    this.logger.warn(`The export ${id} is failing: ${messageOf(error)}`);
  }
}

/** After this time, an export gives way to others at the end of a slice. */
const TIME_SLICE_MS = 10_000;
const BUSY_POLL_MS = 1_000;
/** Only exports that another process has created wait for this. */
const IDLE_POLL_MS = 30_000;

/** Finds running exports and lets this process work on them, on one slice of each at a time. */
@Injectable()
export class ExportRunner {
  private readonly working = new Map<string, Promise<void>>();
  private readonly task = this.tasks.add({
    name: 'Listing the running exports',
    pauseMs: () => (this.isBusy ? BUSY_POLL_MS : IDLE_POLL_MS),
    run: (stopped) => this.startDue(stopped),
    runsAtStart: true,
    drain: () => this.drain(),
  });
  private isBusy = true;

  constructor(
    private readonly exports: ExportStore,
    private readonly worker: ExportWorker,
    @Inject(DESTINATIONS) private readonly destinations: Destinations,
    private readonly quotas: Quotas,
    private readonly tasks: TaskRunner,
  ) {}

  /** Waits until this process has freed its slices, so that others need not wait for the leases. */
  private async drain(): Promise<void> {
    await this.task.idle();
    await Promise.all(this.working.values());
  }

  /** Checks for work now. */
  wake(): void {
    this.task.wake();
  }

  private async startDue(stopped: AbortSignal): Promise<void> {
    const { working } = this;
    const slots = this.quotas.of('exports');
    const running = await this.exports.running(4 * slots.capacity);
    this.isBusy = running.length > 0;
    for (const job of running) {
      if (stopped.aborted) return;
      if (!job.isDue || working.has(job.uid)) continue;
      const release = slots.take(storeHolderOf(job.definition.tenant, job.definition.files!));
      if (release) working.set(job.uid, this.workOn(job, stopped, release));
    }
  }

  private async workOn(job: Job, signal: AbortSignal, release: () => void): Promise<void> {
    const files = job.definition.files!;
    const destination = this.destinations.open(folderOwnerOf(job), files);
    const work = { job, files, destination, signal };
    const until = performance.now() + TIME_SLICE_MS;
    let hasWork = true;
    while (hasWork && performance.now() < until) hasWork = await this.worker.step(work);
    this.working.delete(job.uid);
    release();
    if (hasWork) this.wake();
  }
}
