/** Decodes the files that people write. The command line uses this file too. */
import { isUtf8 } from 'node:buffer';

/** A file has bytes that are not UTF-8. */
export class NotUtf8 extends Error {
  override readonly name = 'NotUtf8';
}

/**
 * The text of UTF-8, without a byte order mark.
 * @param firstLine the number of the line with which the bytes begin
 * @throws NotUtf8, which names the file and the line
 */
export function strictText(file: string, bytes: Buffer, firstLine = 1): string {
  // UTF-16 without a byte order mark would pass as UTF-8, with a NUL after each letter.
  const isText = (part: Buffer): boolean => isUtf8(part) && !part.includes(0);
  if (isText(bytes)) return new TextDecoder().decode(bytes);
  const lines = bytes.toString('latin1').split('\n');
  const line = firstLine + lines.findIndex((each) => !isText(Buffer.from(each, 'latin1')));
  throw new NotUtf8(`Line ${line} of ${file} is not UTF-8. Save the file as UTF-8`);
}
