import { MillraceError, type ErrorKind } from '#lib/errors/millrace-error.js';
import { problemOf } from '#lib/http/problem.js';
import type { Source } from './sources.js';

/** A whole string literal that looks like an error code: `RESOURCE.WHAT_HAPPENED`. */
const CODE = /(['"])([A-Z][A-Z0-9_]*\.[A-Z][A-Z0-9_]+)\1/g;

const HEADING = /^### `([^`]+)`/gm;

/** Every error code that the source writes, wherever: in an error class, a reply, a stream. */
export function codesIn(sources: readonly Source[]): ReadonlySet<string> {
  return new Set(
    sources.flatMap(({ text }) => [...text.matchAll(CODE)].map((match) => match[2] ?? '')),
  );
}

/** The codes that have a section of their own in docs/reference/errors.md, in its order. */
export function documentedCodes(markdown: string): readonly string[] {
  return [...markdown.matchAll(HEADING)].map((match) => match[1] ?? '');
}

/** The two ways of a class to state both: as the arguments of its base, or as fields. */
const CODE_AND_KIND =
  /(?:rrorClass\(\s*|code(?:: string)? = )'([A-Z0-9._]+)'(?:,|;\n\s+(?:override )?readonly kind: ErrorKind =)\s+'([a-z-]+)'/g;

/** Answered with a status that its kind alone does not have. */
const SPECIAL: Readonly<Record<string, number>> = { 'REQUEST.HEADERS_TOO_LARGE': 431 };

class OfKind extends MillraceError {
  readonly code = 'TEST.KIND';
  constructor(readonly kind: ErrorKind) {
    super('');
  }
}

/** The HTTP status of every error class that states its code and kind together. */
export function statusesIn(sources: readonly Source[]): ReadonlyMap<string, number> {
  return new Map(
    sources.flatMap(({ text }) =>
      [...text.matchAll(CODE_AND_KIND)].map(
        ([, code = '', kind]) =>
          [code, SPECIAL[code] ?? problemOf(new OfKind(kind as ErrorKind)).status] as const,
      ),
    ),
  );
}

/** The status that docs/reference/errors.md gives for a code. */
export function documentedStatus(markdown: string, code: string): number {
  return Number(markdown.split(`### \`${code}\``)[1]?.match(/^\s+\*\*(\d+)/)?.[1]);
}

/** Finds settings that a code's section names, but the source of its message does not. */
export function unnamedSettings(markdown: string, sources: readonly Source[]): readonly string[] {
  const statements = sources.flatMap(({ text }) => text.split(/\n\n(?=\S)/));
  return markdown
    .split('### `')
    .slice(1)
    .flatMap((section) => {
      const [code] = section.split('`');
      const defining = statements.filter((text) => text.includes(`'${code}'`)).join();
      const name = /class (\w+)/.exec(defining)?.[1];
      const throwing = statements.filter((text) => text.includes(`new ${name}(`)).join();
      const text = (defining + throwing).replaceAll(/\/\*\*.*?\*\//gs, '');
      return (section.match(/MILLRACE_\w+/g) ?? [])
        .filter((setting) => !text.includes(setting))
        .map((setting) => `${code}: ${setting}`);
    });
}
