/** A backup or a restore has failed. The message is one line for the operator, so it has no code. */
export class BackupFailed extends Error {
  override readonly name = 'BackupFailed';
}

/** The content of a file is not what `millrace backup` has written. */
export class ArchiveDamaged extends BackupFailed {
  constructor(file: string, reason: string, options?: ErrorOptions) {
    super(`${file} is damaged, or is no backup of Millrace: ${reason}.`, options);
  }
}
