/** These errors never become a response: Millrace delivers the record's bytes, and marks them. */

/** Millrace cannot decode any record by this schema. The message says why. */
export class SchemaUnusable extends Error {
  override readonly name = 'SchemaUnusable';
}

/** Millrace cannot decode this record by its schema. The message contains none of its data. */
export class RecordDoesNotFit extends Error {
  override readonly name = 'RecordDoesNotFit';

  /** @param reason `too-large` if the record may be valid, but exceeds a limit */
  constructor(
    message: string,
    readonly reason: 'does-not-fit' | 'too-large' = 'does-not-fit',
  ) {
    super(message);
  }
}

/** The extension of an event whose key or value Millrace could not decode. */
export const DECODE_ERROR = 'millracedecodeerror';
