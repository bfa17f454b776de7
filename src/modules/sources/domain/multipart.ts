/** Reads the fields of `multipart/form-data` (RFC 7578). */

const MAX_PARTS = 1_000;
const MAX_HEAD_BYTES = 1_024;
const FIRST_DELIMITER = /^(?:\r\n)?(--[ -~]{1,70})\r\ncontent-/i;
/** A file has a second parameter, so it does not match. */
const FIELD_NAME = /^content-disposition: *form-data; *name=(?:"([^"]*)"|([^\s";]+))$/im;

/**
 * Finds the first field with a name. Undefined if the body is no multipart form. The boundary comes
 * from the body: no signature covers `Content-Type`, which could name one inside a field's text.
 */
export function multipartFields(body: Buffer): ((name: string) => string | undefined) | undefined {
  const first = FIRST_DELIMITER.exec(body.toString('latin1', 0, MAX_HEAD_BYTES))?.[1];
  if (first === undefined) return undefined;
  const delimiter = `\r\n${first}`;
  const fields = new Map<string, Buffer>();
  for (let start = first.length, count = 0; count < MAX_PARTS; count += 1) {
    const end = body.indexOf(delimiter, start);
    if (end < 0) break;
    const part = body.subarray(start, end);
    const headEnd = part.subarray(0, MAX_HEAD_BYTES).indexOf('\r\n\r\n');
    const [, quoted, name = quoted] =
      FIELD_NAME.exec(part.toString('utf8', 0, Math.max(headEnd, 0))) ?? [];
    if (name !== undefined && !fields.has(name)) fields.set(name, part.subarray(headEnd + 4));
    start = end + delimiter.length;
  }
  // A field that was read from a file may begin with a byte order mark.
  return (name) =>
    fields
      .get(name)
      ?.toString()
      .replace(/^\uFEFF/, '');
}
