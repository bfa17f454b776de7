import { errorClass } from '#lib/errors/millrace-error.js';
import { certificateAdvice } from '#lib/net/certificate-advice.js';

/**
 * The store gave no answer, or answered 5xx, 408, 409 or 429 several times. A subscription or job
 * shows this as its last failure.
 * @remedy Check the store and `files.s3.endpoint`. For a private certificate authority, set
 * `NODE_EXTRA_CA_CERTS`.
 */
export class StoreUnavailable extends errorClass('FILES.STORE_UNAVAILABLE', 'unavailable') {
  constructor(cause: string) {
    super(`A request to the store failed (${cause}).${certificateAdvice(cause)}`);
  }
}

/**
 * The credentials are wrong, have expired or lack a permission. A subscription or job shows this as
 * its last failure.
 * @remedy Send new credentials in `files.s3`, or grant the [permissions](docs/batches/s3.md).
 */
export class AccessDenied extends errorClass('FILES.ACCESS_DENIED', 'unavailable') {
  constructor(cause: string) {
    super(
      `The store denied access (${cause}). Check the credentials in \`files.s3\`, or the machine's role, and their permissions.`,
    );
  }
}

/**
 * The store rejected or redirected a request: for example, the bucket is missing or in another
 * region. A subscription or job shows this as its last failure.
 * @remedy Follow the advice in the message.
 */
export class StoreRefused extends errorClass('FILES.STORE_REFUSED', 'unavailable') {
  constructor(cause: string, advice: string) {
    super(`The store rejected a request (${cause}). ${advice}`);
  }
}

/**
 * The file system reported an error. A subscription or job shows this as its last failure.
 * @remedy Check the free space and permissions of `MILLRACE_FILES_DIR`, and that it supports hard
 * links.
 * @privateRemarks The message has no path, because a tenant may read it.
 */
export class DirectoryUnwritable extends errorClass('FILES.DIRECTORY_UNWRITABLE', 'unavailable') {
  constructor(cause: string, options?: ErrorOptions) {
    super(`Cannot write below MILLRACE_FILES_DIR (${cause}).`, {}, options);
  }
}

/**
 * A process does not find the [marker file](docs/batches/files.md) of the directory, and writes
 * nothing. A subscription or job shows this as its last failure.
 * @remedy Mount the same directory for all processes. If the marker was deleted, create an empty
 * file with the name in the message.
 */
export class MarkerMissing extends errorClass('FILES.MARKER_MISSING', 'unavailable') {
  constructor(marker: string) {
    super(
      `The marker file ${marker} is missing below MILLRACE_FILES_DIR. Mount the same directory for all processes. If the marker was deleted, create it again as an empty file.`,
      { marker },
    );
  }
}
