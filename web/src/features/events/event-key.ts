/** The fields with which Millrace names an event's key. */
interface KeyFields {
  readonly key?: string | null;
  readonly keyBase64?: string;
}

/** An event's key for people; undefined: it has none. */
export function keyTextOf({ key, keyBase64 }: KeyFields): string | undefined {
  if (keyBase64 === undefined) return key ?? undefined;
  return keyBase64 === '' ? '(empty)' : `(base64) ${keyBase64}`;
}
