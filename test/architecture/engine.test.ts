import { basename, resolve } from 'node:path';

import { readSources, type Source } from './support/sources.js';

const root = resolve(import.meta.dirname, '../..');
/** The shared engine, and the half of it that each kind owns. */
const HALVES = ['src/engine', 'src/modules/queues/leasing', 'src/modules/webhooks/sending'];
const isProduction = ({ path }: Source): boolean => !/\.spec\.ts$|\/testing\//.test(path);
const sources = readSources(
  root,
  ...HALVES.flatMap((half) => [`${half}/core`, `${half}/runtime`]),
).filter(isProduction);

const found = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map(([, match]) => match!);

const sourceOf = (name: string): string =>
  sources.find(({ text }) => RegExp(`^export (abstract )?class ${name}\\b`, 'm').test(text))
    ?.text ?? '';

const withoutComments = (text: string): string => text.replace(/\/\*\*[^]*?\*\/|\/\/.*/g, '');

/** The files that assign a field of a delivery. All other fields change only through its methods. */
const WRITERS = {
  orderKey: ['lane-order'],
  priority: ['lane-order'],
  loadedAt: ['owned-lane'],
  startedAt: ['job-chooser', 'push-subscriber'],
  attempts: ['lane-outcomes'],
  error: ['lane-outcomes'],
  earlyAt: ['lane-outcomes'],
  requestedRetry: ['lane-outcomes'],
  backoff: ['job-outcomes', 'lane-outcomes'],
  sequence: ['lane-order', 'ready-list'],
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

describe('the delivery engine', () => {
  it("writes a delivery's fields only in the listed files", () => {
    expect(writersIn(sources)).toEqual(WRITERS);
  });

  it('asks a kind what it does, and never for its name', () => {
    const shared = readSources(root, HALVES[0]!).filter(isProduction);
    expect(namingKinds(shared)).toEqual([]);
    expect(namingKinds([{ path: 'a.ts', text: "state.kind !== 'queue'" }])).toEqual(['a.ts']);
  });

  it('is found out when another file writes a field', () => {
    const stray = [{ path: 'a.ts', text: 'delivery.record = null;' }];
    expect(writersIn(stray)).toEqual({ record: ['a'] });
  });
});
