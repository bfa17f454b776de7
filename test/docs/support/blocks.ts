/** Reads the code blocks of the docs with their annotations. See test/docs/README.md. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

export const ROOT = resolve(import.meta.dirname, '../../..');

/** The command behind `npm start`. */
export const START_SCRIPT: string = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'))
  .scripts.start;

/** This page needs librdkafka, so it runs with the foreign clients, in test/clients. */
export const KAFKA_PAGE = 'docs/kafka/clients.md';

/** This page edits the sources and needs servers of its own, so test/split checks and runs it. */
export const MODULES_PAGE = 'docs/operations/modules.md';

/** A fenced block, or the commands of a `test-only` comment. */
export interface Block {
  /** `docs/page.md:12` */
  readonly location: string;
  readonly language: string;
  readonly code: string;
  /** Each annotation's argument, by its first word. A repeated word has several lines. */
  readonly notes: Readonly<Record<string, string | undefined>>;
}

/** A Markdown file with its blocks. The path begins at the repository's root. */
export interface Page {
  readonly path: string;
  readonly blocks: readonly Block[];
}

const HIDDEN = /<!-- test-only:?(?<hiddenNotes>.*)\n(?<commands>[^]*?)^ *-->/;
const FENCED =
  /(?:<!-- test:(?<notes>.*)-->\s*)?^(?<indent>[ >]*)(?<fence>`{3,}|~{3,})(?<language>\w*).*\n(?<code>[^]*?)^[ >]*\k<fence>/;
const BLOCK = new RegExp(`${HIDDEN.source}|${FENCED.source}`, 'gm');

function notesIn(text = ''): Block['notes'] {
  const notes = new Map<string, string>();
  for (const [, word, argument] of text.matchAll(/([^\s;]+)([^;]*)/g))
    notes.set(word!, `${notes.get(word!) ?? ''}\n${argument}`.trim());
  return Object.fromEntries(notes);
}

/** The blocks of a page, in order. */
export function blocksIn(path: string, text: string): readonly Block[] {
  return [...text.matchAll(BLOCK)].map(({ groups, index }) => {
    const { hiddenNotes, commands, notes, indent, language = 'sh', code } = groups!;
    return {
      location: `${path}:${text.slice(0, index).split('\n').length}`,
      language,
      code: commands ?? code!.replaceAll(new RegExp(`^${indent}`, 'gm'), ''),
      notes: notesIn(hiddenNotes ?? notes),
    };
  });
}

/** README and all pages below docs/ that have blocks, except MODULES_PAGE. */
export function readPages(): readonly Page[] {
  const docs = readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' });
  return ['README.md', ...docs.filter((name) => name.endsWith('.md')).map((name) => `docs/${name}`)]
    .filter((path) => path !== MODULES_PAGE)
    .map((path) => ({ path, blocks: blocksIn(path, readFileSync(join(ROOT, path), 'utf8')) }))
    .filter(({ blocks }) => blocks.length > 0);
}

/** Whether the page's shell runs the block. */
export const isCommand = ({ language, notes }: Block): boolean =>
  language === 'sh' && !['file', 'output', 'not-run'].some((word) => word in notes);
