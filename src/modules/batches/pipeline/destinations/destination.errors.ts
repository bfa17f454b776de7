import { errorClass } from '#common/errors/millrace-error.js';
import { certificateAdvice } from '#common/net/certificate-advice.js';

/** The store gave no answer, or one that says to try again. */
export class StoreUnavailable extends errorClass('FILES.STORE_UNAVAILABLE', 'unavailable') {
  constructor(cause: string) {
    super(`A request to the store failed (${cause}).${certificateAdvice(cause)}`);
  }
}

/** The credentials are wrong or lack a permission. */
export class AccessDenied extends errorClass('FILES.ACCESS_DENIED', 'unavailable') {
  constructor(cause: string) {
    super(
      `The store denied access (${cause}). Check the credentials in \`files.s3\`, or the machine's role, and their permissions.`,
    );
  }
}

/** The store rejected a request for another reason. */
export class StoreRefused extends errorClass('FILES.STORE_REFUSED', 'unavailable') {
  constructor(cause: string, advice: string) {
    super(`The store rejected a request (${cause}). ${advice}`);
  }
}

/** The file system failed. The message has no path, because a tenant may read it. */
export class DirectoryUnwritable extends errorClass('FILES.DIRECTORY_UNWRITABLE', 'unavailable') {
  constructor(cause: string, options?: ErrorOptions) {
    super(`Cannot write below MILLRACE_FILES_DIR (${cause}).`, {}, options);
  }
}

/** This process does not see the directory that the first writer saw. */
export class MarkerMissing extends errorClass('FILES.MARKER_MISSING', 'unavailable') {
  constructor(marker: string) {
    super(
      `The marker file ${marker} is missing below MILLRACE_FILES_DIR. Mount the same directory for all processes. If the marker was deleted, create it again as an empty file.`,
      { marker },
    );
  }
}
