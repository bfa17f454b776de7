import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';

import { deliveryStates, requestedRetryStates, rowStates } from '#shared/delivery/core/delivery.js';
import { readSources } from './support/sources.js';

const root = resolve(import.meta.dirname, '../..');
/** The shared engine, and the half of it that each kind owns. */
const HALVES = [
  'src/shared/delivery',
  'src/modules/queues/leasing',
  'src/modules/webhooks/sending',
];
const page = readFileSync(resolve(root, 'docs/design/engine.md'), 'utf8');
const sources = readSources(
  root,
  ...HALVES.flatMap((half) => [`${half}/core`, `${half}/engine`]),
).filter(({ path }) => !/\.spec\.ts$|\/testing\//.test(path));

const found = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map(([, match]) => match!);

/** The states of a diagram. Mermaid's ids have no hyphens, so these states have a label. */
function statesOf(text: string): string[] {
  const ids = [...found(text, /^\s*(\w+) -->/gm), ...found(text, /--> (\w+)/g)];
  const labelOf = (id: string): string =>
    found(text, RegExp(`state "(.+)" as ${id}\\b`, 'g'))[0] ?? id;
  return [...new Set(ids.map(labelOf))].sort();
}

/** The methods on arrows, and each `Class.member`, that the engine does not declare. */
function unknownNames(text: string): string[] {
  const declares = (code: string, member: string): boolean =>
    RegExp(`^  (?:private |protected |override |async )*${member}[(:]`, 'm').test(code);
  const classOf = (name: string): string =>
    sources.find((source) => RegExp(`\\bclass ${name}\\b`).test(source.text))?.text ?? '';
  const arrows = found(text, /--> \w+: (.+)/g).flatMap((label) => label.split(', '));
  return [
    ...arrows.filter((method) => !sources.some((source) => declares(source.text, method))),
    ...found(text, /`([A-Z]\w+\.\w+)`/g).filter((name) => {
      const [owner, member] = name.split('.');
      return !declares(classOf(owner!), member!);
    }),
  ];
}

describe('docs/design/engine.md', () => {
  it('draws exactly the states of a delivery', () => {
    expect(statesOf(page)).toEqual(deliveryStates.toSorted());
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
    const stale = 'ready --> dying: die, retry\n`Lane.bury` and `Lane.offer`';
    expect(statesOf(stale)).toEqual(['dying', 'ready']);
    expect(unknownNames(stale)).toEqual(['die', 'Lane.bury']);
  });
});
