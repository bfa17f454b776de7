import { randomUUID } from 'node:crypto';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';

/** A bug: a replacement for a line of the compiled program. */
export interface Plant {
  /** Path in `dist/`. */
  readonly file: string;
  /** Text that occurs there exactly once. */
  readonly text: string;
  readonly becomes: string;
}

const START = 'exports.start();\n';

/** The bundler writes this comment before the code of each file. */
const BEFORE_FILE = /^(?=\/\/ \S+$)/m;

/** A text as the bundler prints it. SQL keeps its quotes, so both forms are tried. */
const formsOf = (text: string): readonly string[] => [
  text,
  text.replaceAll('undefined', 'void 0').replaceAll("'", '"'),
];

/** @throws Error unless the text occurs exactly once in the file's part of the bundle */
function withPlant(bundle: string, { file, text, becomes }: Plant): string {
  const heading = `// dist/${file}\n`;
  // The bundler drops the headings of some files. The text must then be unique in the whole bundle.
  const files = bundle.includes(heading) ? bundle.split(BEFORE_FILE) : [bundle];
  const index = Math.max(
    0,
    files.findIndex((code) => code.startsWith(heading)),
  );
  const parts = formsOf(text)
    .map((form) => files[index]?.split(form))
    .find((each) => each?.length === 2);
  if (parts === undefined) throw new Error(`The bundle's ${file} has not exactly once: ${text}`);
  return files.with(index, parts.join(becomes)).join('');
}

/** The bundled program with bugs. Millrace itself knows nothing of such copies. */
export class PlantedCopy {
  private constructor(readonly program: string) {}

  /** @throws Error unless each text occurs exactly once: then update the planted bug */
  static async make(...plants: readonly Plant[]): Promise<PlantedCopy> {
    const path = join(import.meta.dirname, '../../../dist/bundle/main.cjs');
    const bundle = await readFile(path, 'utf8');
    const code = plants.reduce((planted, plant) => withPlant(planted, plant), bundle);
    // Beside the bundle, because it finds the broker and other files from there.
    const program = join(dirname(path), `planted-${randomUUID()}.cjs`);
    await writeFile(program, `${code}\n${START}`);
    return new PlantedCopy(program);
  }

  async remove(): Promise<void> {
    await rm(this.program, { force: true });
  }
}
