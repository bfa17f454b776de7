/** The counts of one file's statements, functions and branches, by their ids. */
interface Counts {
  readonly s: Record<string, number>;
  readonly f: Record<string, number>;
  readonly b: Record<string, number[]>;
}

export function instrument(
  folder: string,
  paths: readonly string[],
): () => { fileCoverageFor(path: string): Counts };
