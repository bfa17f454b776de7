import { errorClass, MillraceError } from '#lib/errors/millrace-error.js';
import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';

/**
 * In `lastFailure`. Writing files has failed for an unexpected reason. No event is lost.
 * @remedy Read the log of the module `batches`.
 * @privateRemarks Only the operator may see the reason.
 */
export class FilesNotWritten extends errorClass('BATCHES.FILES_NOT_WRITTEN', 'unavailable') {
  constructor() {
    super('Millrace cannot write files now. Its log has the reason.');
  }
}

/** A failure of writing, as the subscription's owner may see it. */
export function faultOf(error: unknown): AttemptFault {
  const { code, message } = error instanceof MillraceError ? error : new FilesNotWritten();
  return { code, message };
}

/**
 * The subscription is paused or broken, so it writes no files.
 * @remedy Resume it first.
 */
export class FlushRefused extends errorClass('BATCHES.FLUSH_REFUSED', 'conflict') {
  constructor(status: string) {
    super(`Cannot flush a subscription that is ${status}.`, { status });
  }
}

/**
 * Millrace could not collect a file in `spool/` of its data directory. No event is lost: it reads
 * them again.
 * @remedy Check that `MILLRACE_DATA_DIR` is writable and has free space. The log gives the cause.
 * @privateRemarks The message names no path, because tenants see it.
 */
export class SpoolFailed extends errorClass('BATCHES.SPOOL_FAILED', 'unavailable') {
  constructor(cause: unknown) {
    const { code } = cause as { code?: string };
    super(
      `Millrace could not collect a file in MILLRACE_DATA_DIR${code ? ` (${code})` : ''}. Its log gives the cause.`,
      {},
      { cause },
    );
  }
}
