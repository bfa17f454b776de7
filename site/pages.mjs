/** Turns the repository's Markdown, which is written for GitHub, into the input of Rspress. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path/posix';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const INDEX = 'docs/README.md';
const PICTURE = /\.(?:png|jpe?g|gif|svg|webp)$/;
/** Code matches first, so that text in it is not taken for a comment or a link. */
const CODE_COMMENT_OR_LINK = /(`+)[^]*?\1|<!--[^]*?-->|\]\((?![a-z]+:)([^)#\s]+)/g;

// Files that Git ignores, such as `.env` and keys, must never reach the site.
const files = execFileSync('git', ['ls-files', '-coz', '--exclude-standard'], { cwd: ROOT })
  .toString()
  .split('\0');
const read = (path) => readFileSync(join(ROOT, path), 'utf8');
const filesBelow = (folder) => files.filter((file) => file.startsWith(`${folder}/`));

/** A path's address in the site. Rspress skips names that begin with a dot, and cuts off `.ts`. */
function routeOf(path) {
  if (path.endsWith('.md')) return `/${path.slice(0, -3).replace(/README$/, 'index')}`;
  return PICTURE.test(path) ? `/${path}` : `/source/${path.replaceAll('.', '-')}`;
}

/** A page as it is, a source file as a block of code, or a folder as a list of its files. */
function markdownOf(path) {
  if (path.endsWith('.md')) return read(path);
  const links = filesBelow(path).map((file) => `- [\`${file}\`](/${file})`);
  const fence = '`'.repeat(8);
  const body = links.join('\n') || `${fence}${extname(path).slice(1)}\n${read(path)}\n${fence}`;
  return `# ${basename(path)}\n\n\`${path}\`\n\n${body}\n`;
}

/** Writes README and all that its links reach into a folder. Throws if a link leads to no file. */
export function writePages(folder) {
  rmSync(folder, { recursive: true, force: true });
  const pages = new Set(['README.md', INDEX]);
  for (const page of pages) {
    const text = markdownOf(page).replaceAll(CODE_COMMENT_OR_LINK, (found, code, link) => {
      if (!link) return code ? found : '';
      let target = join(link.startsWith('/') ? '.' : dirname(page), link, '.');
      if (files.includes(join(target, 'README.md'))) target = join(target, 'README.md');
      if (!files.includes(target) && filesBelow(target).length === 0)
        throw new Error(`${page} links to ${link}, which is not in the repository.`);
      if (PICTURE.test(target)) cpSync(join(ROOT, target), join(folder, 'public', target));
      else pages.add(target);
      return `](${routeOf(target)}`;
    });
    mkdirSync(join(folder, dirname(routeOf(page))), { recursive: true });
    writeFileSync(join(folder, `${routeOf(page)}.md`), text);
  }
}

/** The lists of the index, under its headings. Only the first one starts open. */
export function sidebar() {
  const [, ...sections] = read(INDEX).split(/^## /m);
  return sections.flatMap((section, at) => {
    const items = [...section.matchAll(/^- \[(.+?)\]\((.+?\.md)(#.+?)?\)/gm)].map(
      ([, text, file, anchor = '']) => ({
        text,
        link: routeOf(join('docs', file)) + anchor,
      }),
    );
    return items.length > 0
      ? [{ text: section.split('\n')[0], items, collapsible: true, collapsed: at > 0 }]
      : [];
  });
}
