/** `*`, `?` and `**` as Docker reads them, for a path and everything below it. */
function patternOf(glob: string): RegExp {
  const source = glob
    .replace(/^\/|\/$/g, '')
    .split(/(\*\*\/|\*\*|\*|\?)/)
    .map((part) => {
      if (part === '**/') return '(?:.*/)?';
      if (part === '**') return '.*';
      if (part === '*') return '[^/]*';
      if (part === '?') return '[^/]';
      return part.replace(/[.+^${}()|[\]\\]/g, '\\$&');
    })
    .join('');
  return new RegExp(`^${source}(?:/|$)`);
}

const parse = (dockerignore: string) =>
  dockerignore
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => ({
      ignores: !line.startsWith('!'),
      pattern: patternOf(line.replace(/^!/, '')),
    }));

/** Each violation checks every source file, so each text is parsed only once. */
const parsed = new Map<string, ReturnType<typeof parse>>();

/**
 * Whether a .dockerignore keeps a path from the build: the last pattern that matches it, or a
 * folder above it, decides; `!` lets in again.
 */
export function isIgnored(dockerignore: string, path: string): boolean {
  if (!parsed.has(dockerignore)) parsed.set(dockerignore, parse(dockerignore));
  return parsed.get(dockerignore)!.findLast(({ pattern }) => pattern.test(path))?.ignores ?? false;
}
