/**
 * What `progress()` returns: a promise that notices whether the handler awaits it, because only
 * then is an immediate request worthwhile (docs/design/node-client.md#a-worker-that-stops). This
 * works because `await` calls the `then` method of a Promise subclass. The promise never rejects.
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

  /** Does not trigger a request: a caller that only guards against a rejection is not waiting. */
  override catch(): Promise<boolean> {
    return this;
  }
}
