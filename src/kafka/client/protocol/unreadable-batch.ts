/** The end of a damaged batch according to its header, which may be wrong. */
interface DeclaredEnd {
  /** The next offset. */
  readonly offset: number;
  /** The position in the response; undefined: the length is invalid. */
  readonly end?: number;
}

/** The next batch of a response is damaged or missing. DamageCheck then checks the log. */
export class UnreadableBatch extends Error {
  override readonly name = 'UnreadableBatch';

  /** @param reason follows a colon: `the checksum does not match` */
  constructor(
    readonly reason: string,
    readonly declared?: DeclaredEnd,
  ) {
    super(`A record batch cannot be read: ${reason}.`);
  }
}
