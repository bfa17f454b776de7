/**
 * Builds docs/reference/errors.md from the docstrings in src/. A docstring with the tag `remedy`
 * explains the next error code after it. The status follows from the error's kind, unless the tag
 * `status` gives it. Links start at the repository's root.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './sources.mjs';

const read = (...path) => readFileSync(join(ROOT, ...path), 'utf8');

/** A docstring, and the source up to the next one. */
const DOCUMENTED = /\/\*\*\s(.*?)\*\/(.*?)(?=\/\*\*\s|$)/gs;
const CODE_AND_KIND = /'([A-Z_]+\.[A-Z0-9_]+)'(?:,\s+'([a-z-]+)')?/;

/** Reads the server's own table as text, so that the page needs no build. */
function statusesByKind() {
  const rows = read('src/lib/http/problem.ts').matchAll(/^ +'?([a-z-]+)'?: (\d{3}),$/gm);
  return new Map([...rows].map(([, kind, status]) => [kind, status]));
}

function errorsIn(source) {
  return [...source.matchAll(DOCUMENTED)].flatMap(([, docstring, declaration]) => {
    const text = docstring
      .replaceAll(/\s*^ *\* */gm, ' ')
      .replaceAll('](docs/', '](../')
      .trim();
    const [cause, ...tags] = text.split(' @');
    const { remedy, status } = Object.fromEntries(tags.map((tag) => tag.split(/ (.*)/)));
    const [, code, kind] = CODE_AND_KIND.exec(declaration) ?? [];
    return code && remedy ? [{ code, kind, status, cause, remedy }] : [];
  });
}

/** The page as Markdown. */
export function errorsPage() {
  const statuses = statusesByKind();
  const errors = readdirSync(join(ROOT, 'src'), { recursive: true })
    .filter((path) => path.endsWith('.ts'))
    .flatMap((path) => errorsIn(read('src', path)))
    .sort((a, b) => (a.code < b.code ? -1 : 1));
  const blocks = [read('scripts/reference/errors-intro.md').trim()];
  for (const { code, kind, status = statuses.get(kind), cause, remedy } of errors) {
    const group = `## ${code.split('.')[0]}`;
    if (!blocks.includes(group)) blocks.push(group);
    const lead = status ? `**${status}.** ` : '';
    blocks.push(`### \`${code}\``, `${lead}${cause} **What to do:** ${remedy}`);
  }
  return `${blocks.join('\n\n')}\n`;
}
