import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const ROOT = resolve(import.meta.dirname, '../..');
const FOLDER = join(ROOT, 'docs/adr');
const RECORDS = readdirSync(FOLDER).filter((file) => file !== 'README.md');
const SEARCHED = /^(?:\.ci|\.github|bench|deploy|docs|examples|packages|scripts|src|test|web)\b/;
const GENERATED = /\b(?:node_modules|dist)\b/;
const TEXT = /\.(?:[cm]?[jt]sx?|md|ya?ml|sh|cmd)$|^Dockerfile$|^\.ci\/run$/;
/** A comment may wrap between "ADR" and its number. */
const REFERENCE = /(?:\bADRs?[\s*/]+|docs\/adr\/)(?<number>\d+)|docs\/design\/[\w-]+\.md/g;
const HEAD =
  /^# (?<number>\d+)\. (?<title>.+)\n\nStatus: (?<status>accepted|superseded by \[ADR \d+\]\(\S+\))\. Date: (?<date>\d{4}-\d\d-\d\d)\.\n/;

/** The line that the index must have for a record, or undefined if its head is malformed. */
function indexLineOf(file: string, text: string): string | undefined {
  const { number, title, status, date } = HEAD.exec(text)?.groups ?? {};
  if (status === undefined || Number(number) !== Number.parseInt(file, 10)) return undefined;
  return `- ${number} [${title}](${file}): ${status.replace(/\[(.+)\].+/, '$1')}, ${date}`;
}

/** The code, scripts and pages below a folder, with paths from the root. */
function textFilesBelow(folder: string): readonly string[] {
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (!entry.isDirectory()) return TEXT.test(path) ? [path] : [];
    return SEARCHED.test(path) && !GENERATED.test(path) ? textFilesBelow(path) : [];
  });
}

/** The references in a text to records and design notes that do not exist. */
function brokenReferencesIn(text: string): readonly string[] {
  return [...text.matchAll(REFERENCE)]
    .filter(([reference, number]) =>
      number === undefined
        ? !existsSync(join(ROOT, reference))
        : !RECORDS.some((file) => Number.parseInt(file, 10) === Number(number)),
    )
    .map(([reference]) => reference);
}

describe('the decision records', () => {
  const read = (file: string): string => readFileSync(join(FOLDER, file), 'utf8');

  it('have a status and a date, and the index lists each once', () => {
    const lines = RECORDS.map(
      (file) => indexLineOf(file, read(file)) ?? `${file} needs a title, status and date`,
    );
    expect(read('README.md').match(/^- .*/gm)?.toSorted()).toEqual(lines.toSorted());
  });

  it('are in order within each subject of the index', () => {
    for (const subject of read('README.md').split(/^## /m)) {
      const numbers = (subject.match(/(?<=^- )\d+/gm) ?? []).map(Number);
      expect(numbers).toEqual(numbers.toSorted((one, other) => one - other));
    }
  });

  it.each([
    ['no status', '# 7. Title\n\n**Context.**\n'],
    ['an unknown status', '# 7. Title\n\nStatus: fine. Date: 2026-12-25.\n'],
    ['no date', '# 7. Title\n\nStatus: accepted.\n'],
    ['no successor', '# 7. Title\n\nStatus: superseded. Date: 2026-12-25.\n'],
    ['another number than its file', '# 8. Title\n\nStatus: accepted. Date: 2026-12-25.\n'],
  ])('detect a record with %s', (_, text) => {
    expect(indexLineOf('0007-title.md', text)).toBeUndefined();
  });
});

describe('the design notes', () => {
  it('are all in their index', () => {
    const index = readFileSync(join(ROOT, 'docs/design/README.md'), 'utf8');
    const notes = readdirSync(join(ROOT, 'docs/design')).filter((file) => file !== 'README.md');
    expect(notes.filter((file) => !index.includes(`](${file}): `))).toEqual([]);
  });
});

describe('references to decision records and design notes', () => {
  it('lead somewhere, in code, scripts and pages', () => {
    // This file has broken references on purpose.
    const files = textFilesBelow('.').filter((path) => !path.endsWith('decisions.test.ts'));
    const broken = files.flatMap((path) =>
      brokenReferencesIn(readFileSync(join(ROOT, path), 'utf8')).map(
        (found) => `${path}: ${found}`,
      ),
    );
    expect(files).toEqual(
      expect.arrayContaining(['Dockerfile', 'scripts/build/bundle.mjs', 'src/main.ts']),
    );
    expect(broken).toEqual([]);
  });

  it.each(['ADR 7', 'ADR\n * 7', 'docs/adr/0007', 'docs/design/gone.md'])(
    'are found out by %j',
    (reference) => {
      expect(brokenReferencesIn(`See ADR 1, docs/design/engine.md and ${reference}.`)).toEqual([
        reference,
      ]);
    },
  );
});
