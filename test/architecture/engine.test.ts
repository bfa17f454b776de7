import { existsSync, readFileSync } from 'node:fs';
import { basename, resolve } from 'node:path';

import { transitions } from '#shared/delivery/core/delivery-state.js';
import { requestedRetryStates, rowStates } from '#shared/delivery/core/delivery.js';
import { readSources, type Source } from './support/sources.js';

const root = resolve(import.meta.dirname, '../..');
/** The shared engine, and the half of it that each kind owns. */
const HALVES = [
  'src/shared/delivery',
  'src/modules/queues/leasing',
  'src/modules/webhooks/sending',
];
const page = readFileSync(resolve(root, 'docs/design/engine.md'), 'utf8');
const isProduction = ({ path }: Source): boolean => !/\.spec\.ts$|\/testing\//.test(path);
const sources = readSources(
  root,
  ...HALVES.flatMap((half) => [`${half}/core`, `${half}/engine`]),
).filter(isProduction);

const found = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map(([, match]) => match!);

/** The arrows of a diagram. Mermaid's ids have no hyphens. */
const arrowsOf = (text: string): string[] =>
  found(text, /^\s*(\w+ --> \w+)/gm)
    .map((arrow) => arrow.replaceAll('_', '-'))
    .sort();

const sourceOf = (name: string, among = sources): string =>
  among.find(({ text }) => RegExp(`^export (abstract )?class ${name}\\b`, 'm').test(text))?.text ??
  '';

const withoutComments = (text: string): string => text.replace(/\/\*\*[^]*?\*\/|\/\/.*/g, '');

/** Each part that names a later one, or the lane that has them all. */
const upwardUses = (parts: readonly string[], among = sources): string[] =>
  parts.flatMap((part, at) =>
    [...parts.slice(at + 1), 'Lane', 'LaneParts']
      .filter((later) => RegExp(`\\b${later}\\b`).test(withoutComments(sourceOf(part, among))))
      .map((later) => `${part} uses ${later}`),
  );

/** The files that assign a field of a delivery. All other fields change only through its methods. */
const WRITERS = {
  orderKey: ['lane-order'],
  loadedAt: ['owned-lane'],
  startedAt: ['pull-subscriber', 'push-subscriber'],
  attempts: ['lane-outcomes'],
  error: ['lane-outcomes'],
  earlyAt: ['lane-outcomes'],
  requestedRetry: ['lane-outcomes'],
  pause: ['lane-outcomes', 'leasing-lane'],
  place: ['lane-order', 'ready-list'],
  holdsFloor: ['lane-contents'],
  operationId: ['lane-contents'],
  rowState: ['lane-rows'],
  rowHasRecord: ['lane-rows'],
};

function writersIn(among: readonly Source[]): Record<string, string[]> {
  const writers = found(sourceOf('Delivery'), /^  (\w+)(?::| =) /gm).map((field) => {
    const assignment = RegExp(`(?<!this)\\.${field} ([-+]|\\?\\?|&&|\\|\\|)?=\\s`);
    const files = among.filter(
      ({ text }) => assignment.test(text) && /[dD]eliver(y|ies)\b/.test(withoutComments(text)),
    );
    return [field, files.map(({ path }) => basename(path, '.ts')).sort()] as const;
  });
  return Object.fromEntries(writers.filter(([, files]) => files.length > 0));
}

/** The shared files that compare a subscription's kind with a name. */
const namingKinds = (among: readonly Source[]): string[] =>
  among.filter(({ text }) => /\bkind [!=]== '(queue|webhook)'/.test(text)).map(({ path }) => path);

/** Each `Class.member` that the engine does not declare. */
function unknownNames(text: string): string[] {
  const declares = (code: string, member: string): boolean =>
    RegExp(`^  (?:private |protected |override |async |get |readonly )*${member}[(:< ]`, 'm').test(
      code,
    );
  return found(text, /`([A-Z]\w+\.\w+)`/g).filter((name) => {
    const [owner, member] = name.split('.');
    return !declares(sourceOf(owner!), member!);
  });
}

describe('the delivery engine', () => {
  it('lets each part of a lane use only the parts above it in the table', () => {
    const table = page.split('## The parts of a lane')[1]!.split('\n#')[0]!;
    const parts = found(table, /^\| `(\w+)`/gm);
    const created = found(sourceOf('Lane'), /import \{ (Lane\w+) \} from '\.\/lane\//g);
    expect(parts.toSorted()).toEqual(created.sort());
    expect(upwardUses(parts)).toEqual([]);
  });

  it("writes a delivery's fields only in the listed files", () => {
    expect(writersIn(sources)).toEqual(WRITERS);
  });

  it('asks a kind what it does, and never for its name', () => {
    const shared = readSources(root, HALVES[0]!).filter(isProduction);
    expect(namingKinds(shared)).toEqual([]);
    expect(namingKinds([{ path: 'a.ts', text: "state.kind !== 'queue'" }])).toEqual(['a.ts']);
  });

  it('is found out when a part uses a later one, or another file writes', () => {
    const stray = [
      { path: 'a.ts', text: 'export class A { b: B; f() { delivery.record = null; } }' },
    ];
    expect(upwardUses(['A', 'B'], stray)).toEqual(['A uses B']);
    expect(writersIn(stray)).toEqual({ record: ['a'] });
  });
});

describe('docs/design/engine.md', () => {
  it('draws exactly the transitions of a delivery', () => {
    const arrows = Object.entries(transitions).flatMap(([from, all]) =>
      all.map((to) => `${from} --> ${to}`),
    );
    expect(arrowsOf(page)).toEqual(arrows.sort());
  });

  it.each([[rowStates], [requestedRetryStates]])('lists the states %j', (states) => {
    expect(page).toContain(`| ${states.map((state) => `\`${state}\``).join(', ')} `);
  });

  it('names only methods and files that exist', () => {
    const paths = found(page, /`((?:core|engine|persistence)\/[\w./-]*)`/g);
    expect(unknownNames(page)).toEqual([]);
    expect(
      paths.filter((path) => !HALVES.some((half) => existsSync(resolve(root, half, path)))),
    ).toEqual([]);
  });

  it('is found out when it has other names than the code', () => {
    const stale = 'ready --> dying\n`Lane.bury` and `Lane.offer`';
    expect(arrowsOf(stale)).toEqual(['ready --> dying']);
    expect(unknownNames(stale)).toEqual(['Lane.bury']);
  });
});
