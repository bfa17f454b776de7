import type { Document, LineCounter, YAMLError } from 'yaml';
import { isRounded } from '../../../../src/lib/json/long-numbers.js';

import { Failure } from '../failure.js';
import { printable } from '../text.js';
import type { Definitions, Fault, Path } from './definitions.js';
import { faultsOf } from './validate.js';
import { Variables } from './variables.js';

/** Only `apply` loads the parser, so that the other commands start as fast as without it. */
type Yaml = typeof import('yaml');

/** A valid file. */
export interface DefinitionsFile {
  readonly definitions: Definitions;
  /** Removes the values of environment variables from a text. */
  hide(text: string): string;
  /** Lists faults with their lines. */
  explain(faults: readonly Fault[]): string;
}

/** A fault at an offset of the text. */
type Located = readonly [offset: number, message: string];

/** The offset of a path's last key. Inside an alias, that of the key which has the alias. */
function offsetOf(yaml: Yaml, document: Document, path: Path): number {
  let node: unknown = document.contents;
  let offset = 0;
  for (const key of path) {
    const pair = yaml.isMap(node) ? node.items.find((each) => `${each.key}` === key) : undefined;
    node = yaml.isSeq(node) ? node.items[Number(key)] : pair?.value;
    const place = pair?.key ?? node;
    if (yaml.isNode(place)) offset = place.range![0];
  }
  return offset;
}

function syntaxFault({ code, message, pos: [offset] }: YAMLError, text: string): Located {
  // After an empty value, the parser points at the end of the line before the duplicate.
  const blanks = /^(\s|#.*)*/.exec(text.slice(offset))![0].length;
  if (code === 'DUPLICATE_KEY') return [offset + blanks, 'This name appears twice. Remove one.'];
  if (code === 'MULTIPLE_DOCS') return [offset, 'The file must be one document. Remove the ---.'];
  return [offset, `This is not valid YAML: ${message}.`];
}

const INEXACT =
  'Numbers beyond 2^53, or with more than 15 digits, need the REST API. In a filter, write { number: "DIGITS" }.';

/** JSON would turn these into null or into another number. */
function inexactNumbers(yaml: Yaml, document: Document): Located[] {
  const found: Located[] = [];
  yaml.visit(document, {
    Scalar(_, { value, range, source = '', format }) {
      if (typeof value !== 'number') return;
      // YAML also allows `+1`, `.5`, `1.` and `007`.
      const asJson = source
        .replace(/^\+?(-?)0*(?=\d)|^\+?(-?)(?=\.)/, (_all, a, b) => a ?? `${b}0`)
        .replace(/\.(?!\d)/, '');
      const isDecimal = format !== 'HEX' && format !== 'OCT';
      // Millrace would show a long integer with other digits than the file, as a change.
      if (!(Math.abs(value) <= Number.MAX_SAFE_INTEGER) || (isDecimal && isRounded(asJson)))
        found.push([range![0], INEXACT]);
    },
  });
  return found;
}

function report(name: string, lines: LineCounter, faults: readonly Located[]): string {
  const sentences = faults
    .toSorted(([a], [b]) => a - b)
    .map(([offset, message]) => `${name}:${lines.linePos(offset).line}: ${printable(message)}`);
  return [...new Set(sentences), 'Nothing was changed.'].join('\n');
}

/** The document as JSON has it. Only aliases can fail: unknown, circular or too many. */
function contentOf(document: Document, name: string): unknown {
  try {
    return JSON.parse(JSON.stringify(document.toJS({ maxAliasCount: 10_000 })));
  } catch (error) {
    const [reason] = (error as Error).message.split('\n');
    throw new Failure('usage', `${name} has an alias that cannot be resolved: ${reason}.`);
  }
}

/** As in a Compose file, a section may be empty, and a name with `x-` only holds anchors. */
function withoutScaffolding(content: unknown): unknown {
  if (typeof content !== 'object' || content === null || Array.isArray(content)) return content;
  // An empty one counts as missing, so that `--prune` does not trust a file that was cut off.
  return Object.fromEntries(
    Object.entries(content).filter(([name, section]) => section !== null && !name.startsWith('x-')),
  );
}

/**
 * Parses a file of definitions (YAML 1.2, with merge keys), and checks all of it.
 * @throws Failure that lists each fault with its line
 */
export async function parseDefinitions(
  name: string,
  text: string,
  env: NodeJS.ProcessEnv,
): Promise<DefinitionsFile> {
  const yaml = await import('yaml');
  const lineCounter = new yaml.LineCounter();
  // A pretty error would quote the file, which may have a secret by mistake.
  const options = { lineCounter, prettyErrors: false, stringKeys: true, merge: true };
  const document = yaml.parseDocument(text, options);
  // Later errors mostly follow from the first.
  const syntax = [...document.errors, ...document.warnings]
    .slice(0, 1)
    .map((each) => syntaxFault(each, text));
  const unreadable = [...syntax, ...inexactNumbers(yaml, document)];
  if (unreadable.length > 0) throw new Failure('usage', report(name, lineCounter, unreadable));

  const variables = new Variables(env);
  const explain = (faults: readonly Fault[]): string =>
    report(
      name,
      lineCounter,
      faults.map(({ path, message }) => [offsetOf(yaml, document, path), variables.hide(message)]),
    );
  const written = contentOf(document, name);
  if (written === null) throw new Failure('usage', `${name} is empty. Nothing was changed.`);
  const content = variables.fillFile(withoutScaffolding(written));
  const faults = [...variables.faults, ...(await faultsOf(content))];
  if (faults.length > 0) throw new Failure('usage', explain(faults));
  return { definitions: content as Definitions, hide: variables.hide, explain };
}
