import { errorClass } from '#common/errors/millrace-error.js';

/** No job has this id, or the key does not see it. */
export class JobNotFound extends errorClass('BATCH_JOBS.NOT_FOUND', 'not-found') {
  constructor(id: string) {
    super(`There is no batch job ${id}.`, { id });
  }
}

/** A job with another definition has this id. */
export class JobIdTaken extends errorClass('BATCH_JOBS.ID_TAKEN', 'conflict') {
  constructor(id: string) {
    super(`Another batch job already has the id ${id}.`, { id });
  }
}

/** The range needs more slices than a job may have. */
export class TooManySlices extends errorClass('BATCH_JOBS.TOO_MANY_SLICES', 'invalid') {
  constructor(slices: number, limit: number) {
    super(`The job needs ${slices} slices, but may have ${limit}. Raise \`sliceEvents\`.`, {
      slices,
      limit,
    });
  }
}

/** The slice has ended, or has a newer lease. */
export class LeaseLost extends errorClass('BATCH_JOBS.LEASE_LOST', 'conflict') {
  constructor() {
    super(
      'The lease no longer holds its slice. Claim another slice. For long work, raise leaseSeconds.',
    );
  }
}

/** A cancelled job accepts no more work. */
export class JobCancelled extends errorClass('BATCH_JOBS.CANCELLED', 'conflict') {
  constructor(id: string) {
    super(`The batch job ${id} was cancelled.`, { id });
  }
}

/** A worker called an export. */
export class JobIsExport extends errorClass('BATCH_JOBS.IS_EXPORT', 'conflict') {
  constructor(id: string) {
    super(`The batch job ${id} is an export, which has no workers.`, { id });
  }
}

/** An offset is not in the leased slice. */
export class OffsetOutsideSlice extends errorClass('BATCH_JOBS.OFFSET_OUTSIDE_SLICE', 'invalid') {
  constructor(fromOffset: number, toOffset: number) {
    super(`The offset must be between ${fromOffset} and ${toOffset}.`, { fromOffset, toOffset });
  }
}

/** The result of a slice is too large. */
export class ResultTooLarge extends errorClass('BATCH_JOBS.RESULT_TOO_LARGE', 'too-large') {
  constructor(bytes: number, limit: number) {
    super(`The result has ${bytes} bytes as JSON. It may have at most ${limit}.`, { bytes, limit });
  }
}
