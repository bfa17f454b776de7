import { errorClass } from '#common/errors/millrace-error.js';

/** The URL is neither `s3:` nor `file:`. */
export class FilesSchemeUnsupported extends errorClass('FILES.SCHEME_UNSUPPORTED', 'invalid') {
  constructor() {
    super('`files.url` must start with s3:// or file:.');
  }
}

/** The URL is missing or malformed. The message omits it, because it may contain a password. */
export class FilesUrlInvalid extends errorClass('FILES.URL_INVALID', 'invalid') {
  constructor(rule: string) {
    super(`\`files.url\` ${rule}.`);
  }
}

/** The operator has opened no directory for files. */
export class DirectoriesDisabled extends errorClass('FILES.DIRECTORIES_DISABLED', 'invalid') {
  constructor() {
    super('A file: URL needs MILLRACE_FILES_DIR. Set it to the directory that may hold files.');
  }
}

/** A tenant's key chose a directory on the operator's machine. */
export class DirectoryForbidden extends errorClass('FILES.DIRECTORY_FORBIDDEN', 'forbidden') {
  constructor() {
    super("A tenant's key may not choose a file: URL. Use an s3:// URL.");
  }
}

/** The role may write to every bucket of the operator, so only the operator chooses where. */
export class RoleForbidden extends errorClass('FILES.ROLE_FORBIDDEN', 'forbidden') {
  constructor() {
    super(
      'Only an admin key may set `files.s3.machineRole`, or change the destination that uses it.',
    );
  }
}

/** A path leaves the directory that the operator has opened. */
export class PathOutsideRoot extends errorClass('FILES.PATH_OUTSIDE_ROOT', 'invalid') {
  constructor() {
    super('The directory must lie below MILLRACE_FILES_DIR, without `..` and symbolic links.');
  }
}

/** The store's host is, or resolves to, an address that files must not be sent to. */
export class FilesAddressForbidden extends errorClass('FILES.ADDRESS_FORBIDDEN', 'invalid') {
  constructor(host: string) {
    super(`The address of ${host} is not public. Add its network to MILLRACE_FILES_ALLOW_CIDRS.`, {
      host,
    });
  }
}

/** A field is malformed, or does not fit the other fields. */
export class FilesFieldInvalid extends errorClass('FILES.FIELD_INVALID', 'invalid') {
  constructor(field: string, rule: string) {
    super(`\`files.${field}\` ${rule}.`, { field });
  }
}

/** A bucket has no complete credentials. */
export class CredentialsMissing extends errorClass('FILES.CREDENTIALS_MISSING', 'invalid') {
  constructor() {
    super(
      'Set both `files.s3.accessKeyId` and `files.s3.secretAccessKey`, or `files.s3.machineRole`. Stored credentials apply only to the same URL and endpoint.',
    );
  }
}

/** The format or this Node does not have the compression. */
export class CompressionUnsupported extends errorClass('FILES.COMPRESSION_UNSUPPORTED', 'invalid') {
  constructor(rule: string) {
    super(`\`files.compression\` ${rule}.`);
  }
}
