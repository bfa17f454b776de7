/**
 * What `progress()` returns: a promise that learns whether the handler waits for it, because only
 * then is a request worth it (ADR 318). `await` calls the `then` of a subclass. It never rejects.
 */
export class StoredProgress extends Promise<boolean> {
  static override get [Symbol.species](): PromiseConstructor {
    return Promise;
  }

  readonly #start: () => void;

  /** @param store sends the progress, and returns whether it is stored */
  constructor(store: () => Promise<boolean>) {
    let resolve!: (isStored: Promise<boolean>) => void;
    super((given) => (resolve = given));
    let storing: Promise<boolean> | undefined;
    this.#start = () => resolve((storing ??= store()));
  }

  // oxlint-disable-next-line no-thenable
  override then<Stored = boolean, Failed = never>(
    onStored?: ((isStored: boolean) => Stored | PromiseLike<Stored>) | null,
    onFailed?: ((error: unknown) => Failed | PromiseLike<Failed>) | null,
  ): Promise<Stored | Failed> {
    this.#start();
    return super.then(onStored, onFailed);
  }

  /** A caller who only guards against a rejection does not wait. */
  override catch(): Promise<boolean> {
    return this;
  }
}
