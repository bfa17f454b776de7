import { readFile } from 'node:fs/promises';
import { ignoreMissing } from '../ignore-missing.js';
import { NamedError } from '../named-error.js';

/** A small file in the data directory has unexpected content. */
export class DamagedFile extends NamedError {
  constructor(
    readonly file: string,
    options?: ErrorOptions,
  ) {
    const why = options?.cause instanceof Error ? `: ${options.cause.message}` : '';
    super(`The file ${file} is damaged${why}`, options);
  }
}

/**
 * Reads a small JSON file of the data directory; undefined if it does not exist.
 * @param isValid whether the content has everything that the broker needs
 * @throws DamagedFile
 */
export async function readJsonFile<T extends object>(
  file: string,
  isValid: (content: Partial<T>) => boolean,
): Promise<T | undefined> {
  const text = await readFile(file, 'utf8').catch(ignoreMissing);
  if (text === undefined) return undefined;
  let content: Partial<T> | null;
  try {
    content = JSON.parse(text) as Partial<T> | null;
  } catch (error) {
    throw new DamagedFile(file, { cause: error });
  }
  if (typeof content === 'object' && content !== null && isValid(content)) return content as T;
  throw new DamagedFile(file);
}
