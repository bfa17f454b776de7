import { errorClass } from '#lib/errors/millrace-error.js';

/**
 * No batch job has this id, or the key cannot see it. Millrace deletes a job 30 days after its end.
 * @remedy Check the id and the key's limits.
 */
export class JobNotFound extends errorClass('BATCH_JOBS.NOT_FOUND', 'not-found') {
  constructor(id: string) {
    super(`There is no batch job ${id}.`, { id });
  }
}

/**
 * A batch job with other fields, or one that the key cannot see, has this id. For a tenant's key,
 * the id follows from `name`.
 * @remedy Choose another id or name, or delete that job.
 */
export class JobIdTaken extends errorClass('BATCH_JOBS.ID_TAKEN', 'conflict') {
  constructor(id: string) {
    super(`Another batch job already has the id ${id}.`, { id });
  }
}

/**
 * The range needs more than 10,000 slices.
 * @remedy Raise `sliceEvents`, or shorten the range.
 */
export class TooManySlices extends errorClass('BATCH_JOBS.TOO_MANY_SLICES', 'invalid') {
  constructor(slices: number, limit: number) {
    super(`The job needs ${slices} slices, but may have ${limit}. Raise \`sliceEvents\`.`, {
      slices,
      limit,
    });
  }
}

/**
 * The slice was claimed again after its lease ran out, or it has ended.
 * @remedy Claim another slice. Save progress more often, or use a higher `leaseSeconds`.
 */
export class LeaseLost extends errorClass('BATCH_JOBS.LEASE_LOST', 'conflict') {
  constructor() {
    super(
      'The lease no longer holds its slice. Claim another slice. For long work, raise leaseSeconds.',
    );
  }
}

/**
 * The batch job was cancelled.
 * @remedy Stop working on it. To run it again, create a new job.
 */
export class JobCancelled extends errorClass('BATCH_JOBS.CANCELLED', 'conflict') {
  constructor(id: string) {
    super(`The batch job ${id} was cancelled.`, { id });
  }
}

/**
 * A worker called a job that has `files`. Millrace does such a job itself.
 * @remedy Create a job without `files`.
 */
export class JobIsExport extends errorClass('BATCH_JOBS.IS_EXPORT', 'conflict') {
  constructor(id: string) {
    super(`The batch job ${id} is an export, which has no workers.`, { id });
  }
}

/**
 * `from` or `nextOffset` is not in the leased slice.
 * @remedy Use `nextOffset` of a page of this slice.
 */
export class OffsetOutsideSlice extends errorClass('BATCH_JOBS.OFFSET_OUTSIDE_SLICE', 'invalid') {
  constructor(fromOffset: number, toOffset: number) {
    super(`The offset must be between ${fromOffset} and ${toOffset}.`, { fromOffset, toOffset });
  }
}

/**
 * A slice's result has more than 16 KiB as JSON.
 * @remedy Store it elsewhere, and send its address.
 */
export class ResultTooLarge extends errorClass('BATCH_JOBS.RESULT_TOO_LARGE', 'too-large') {
  constructor(bytes: number, limit: number) {
    super(`The result has ${bytes} bytes as JSON. It may have at most ${limit}.`, { bytes, limit });
  }
}
