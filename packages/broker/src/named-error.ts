/** Base of errors whose `name` is that of their class. */
export abstract class NamedError extends Error {
  override readonly name = this.constructor.name;
}
