import * as fc from 'fast-check';

import type { CloudEvent } from '#model/events/cloud-event.js';
import { parseJsonEvent } from '#model/events/codec/json-format.js';

type Expression = Readonly<Record<string, unknown>>;

const words = fc.constantFrom('a', 'ab', 'b', 'ba', '1');
const number = fc.integer({ min: -1, max: 2 });
const scalar = fc.oneof(words, number);
const list = fc.array(scalar, { minLength: 1, maxLength: 3 });

/** Events with so few values that `anyFilter` often matches them. */
export const filteredEvent: fc.Arbitrary<CloudEvent> = fc
  .record({
    type: words,
    subject: fc.option(words),
    ext: fc.option(fc.oneof(words, fc.constant(1), fc.boolean())),
    data: fc.oneof(
      fc.record({ x: fc.oneof(scalar, fc.array(scalar, { maxLength: 3 })) }),
      words,
      fc.constant(null),
    ),
  })
  .map((attributes) =>
    parseJsonEvent({ specversion: '1.0', id: '1', source: '/s', ...attributes }),
  );

const test = fc.constantFrom('exact', 'prefix', 'suffix');
const leaf: fc.Arbitrary<Expression> = fc.oneof(
  fc
    .tuple(test, fc.dictionary(fc.constantFrom('type', 'subject', 'ext'), words, { minKeys: 1 }))
    .map(([dialect, attributes]) => ({ [dialect]: { ...attributes } })),
  fc.tuple(test, words).map(([kind, value]) => ({ data: { [kind]: { x: value } } })),
  list.map((values) => ({ exact: { ext: values } })),
  fc
    .tuple(fc.constantFrom('exact', 'arrayContains'), list)
    .map(([kind, values]) => ({ data: { [kind]: { x: values } } })),
  fc
    .tuple(fc.constantFrom('gt', 'gte', 'lt', 'lte'), number)
    .map(([kind, value]) => ({ data: { [kind]: { x: value } } })),
  fc.boolean().map((there) => ({ data: { exists: { x: there } } })),
);

/** Nested filters of all dialects. */
export const { tree: anyFilter } = fc.letrec<{ tree: Expression }>((tie) => ({
  tree: fc.oneof(
    { depthSize: 'small', maxDepth: 4 },
    leaf,
    fc.array(tie('tree'), { minLength: 1, maxLength: 3 }).map((all) => ({ all })),
    fc.array(tie('tree'), { minLength: 1, maxLength: 3 }).map((any) => ({ any })),
    tie('tree').map((not) => ({ not })),
  ),
}));
