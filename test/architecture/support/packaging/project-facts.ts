import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

import { readSources } from '../sources.js';

/** The program that writes the package for the image. */
export const BUILDER = 'scripts/server-package.mjs';
/** The files at the top that it reads, besides npm's. */
export const BUILD_FILES = ['LICENSE', 'tsconfig.json', '.swcrc'];
/** The folders that it reads. */
export const SOURCES = [
  'src',
  'scripts',
  'web',
  'packages/kafka-protocol/src',
  'packages/broker/src',
  'packages/client/src',
  'packages/cli/src',
];

/** What the image and the compose file must agree with. */
export interface ProjectFacts {
  /** Paths from the root: files at the top, the manifests, and everything under SOURCES. */
  readonly files: readonly string[];
  /** The package.json of each workspace. */
  readonly manifests: readonly string[];
  /** Oldest Node, as [major, minor]. */
  readonly oldestNode: readonly [number, number];
  /** Environment variables that src/lib/config reads. */
  readonly variables: ReadonlySet<string>;
  /** Paths that answer without a key. */
  readonly probes: ReadonlySet<string>;
  readonly drainLimitSeconds: number;
}

/** Whether a path under src is compiled into dist/. */
export const isCompiled = (path: string): boolean =>
  path.endsWith('.ts') && !path.endsWith('.spec.ts') && !path.includes('/testing/');

const matches = (text: string, pattern: RegExp): readonly string[] =>
  [...text.matchAll(pattern)].map((match) => match[1] ?? '');

function filesOf(root: string): readonly string[] {
  const top = readdirSync(root, { withFileTypes: true }).filter((entry) => entry.isFile());
  const src = SOURCES.flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, withFileTypes: true }),
  )
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name).slice(root.length + 1));
  return [...top.map((entry) => entry.name), ...src];
}

/** Reads the facts from the project's own files. */
export function readProjectFacts(root: string): ProjectFacts {
  const read = (path: string): string => readFileSync(join(root, path), 'utf8');
  const { engines, workspaces } = JSON.parse(read('package.json')) as {
    engines: { node: string };
    workspaces: string[];
  };
  const manifests = workspaces.map((folder) => `${folder}/package.json`);
  const [major = 0, minor = 0] = (engines.node.match(/\d+/g) ?? []).map(Number);
  const config = readSources(root, 'src/lib/config').filter(({ path }) => isCompiled(path));
  const drainLimit = matches(
    read('src/platform/shutdown-signals.ts'),
    /DRAIN_LIMIT_MS = ([\d_]+)/g,
  );
  return {
    files: [...filesOf(root), ...manifests],
    manifests,
    oldestNode: [major, minor],
    variables: new Set(
      config.flatMap(({ text }) =>
        matches(text, /'((?:MILLRACE_|KAFKA_|DATABASE_|SCHEMA_REGISTRY_)[A-Z_]+|PORT)'/g),
      ),
    ),
    probes: new Set(
      matches(read('src/lib/health/health.controller.ts'), /@Get\('(\w+)'\)/g).map(
        (path) => `/${path}`,
      ),
    ),
    drainLimitSeconds: Number(drainLimit[0]?.replaceAll('_', '')) / 1_000,
  };
}
