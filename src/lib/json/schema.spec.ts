import { Ajv2020 } from 'ajv/dist/2020.js';

import * as s from './schema.js';

const order = s.object({
  id: s.string(),
  state: s.nullable(s.choice(['open', 'paid'])),
  note: s.optional(s.string({ maxLength: 3 })),
});
const ajv = new Ajv2020();

describe('a schema', () => {
  it('accepts the values of its type', () => {
    const values: s.Infer<typeof order>[] = [
      { id: 'a', state: null },
      { id: 'a', state: 'paid', note: 'b' },
    ];
    for (const value of values) expect(ajv.validate(order, value)).toBe(true);
  });

  it('rejects what its type rejects', () => {
    const values: s.Infer<typeof order>[] = [
      // @ts-expect-error -- a nullable field is still required
      { id: 'a' },
      // @ts-expect-error -- an unknown word
      { id: 'a', state: 'lost' },
      // @ts-expect-error -- an optional field is not nullable
      { id: 'a', state: null, note: null },
    ];
    for (const value of values) expect(ajv.validate(order, value)).toBe(false);
  });

  it('rejects other fields only if it is closed', () => {
    const value = { id: 'a', state: null, more: 1 };
    expect(ajv.validate(order, value)).toBe(true);
    expect(ajv.validate(s.closed(order.properties), value)).toBe(false);
  });

  it('picks no field that it does not declare', () => {
    const row = { id: 'a', state: null, secret: 'b', constructor: 'c' };
    expect(s.pick(order, row)).toEqual({ id: 'a', state: null });
  });
});

describe('a default', () => {
  const fields = {
    seconds: s.defaulted(s.integer(), 30),
    limit: s.defaulted(s.nullable(s.integer()), 10),
  };

  it.each([
    ['fills a missing field', null, { seconds: 30, limit: 10 }],
    ['leaves a given value', { seconds: 0, other: 1 }, { seconds: 0, limit: 10 }],
    [
      'replaces null, unless null is a value',
      { seconds: null, limit: null },
      { seconds: 30, limit: null },
    ],
  ])('%s', (_, given, complete) => {
    expect(s.withDefaults(fields, given)).toEqual(complete);
  });

  it('does not appear in the JSON of its schema', () => {
    expect(JSON.stringify(fields.seconds)).toBe('{"type":"integer"}');
  });
});
