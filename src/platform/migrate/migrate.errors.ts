/** `millrace migrate` has failed. The message is for the operator, so it has no code. */
export class MigrationFailed extends Error {
  override readonly name = 'MigrationFailed';
}
