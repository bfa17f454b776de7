import { MAX_FIELDS, schemaFields } from './schema-fields';

const paths = (schema: unknown) => schemaFields(schema).map(({ path }) => path);

describe('the fields of a schema', () => {
  it('have their path, type, description and values', () => {
    const fields = schemaFields({
      required: ['lines'],
      properties: {
        at: { type: ['string', 'null'], format: 'date-time' },
        lines: { type: 'array', items: { $ref: '#/$defs/a~1line' } },
      },
      $defs: {
        'a/line': {
          required: ['unit'],
          properties: { unit: { enum: ['kg', 1], description: 'Of the amount.' } },
        },
      },
    });
    expect(fields.map((field) => Object.values(field))).toEqual([
      ['at', 'string or null (date-time)', false, '', []],
      ['lines', 'array', true, '', []],
      ['lines[].unit', '', true, 'Of the amount.', ['"kg"', '1']],
    ]);
  });

  it('end where a schema refers to itself', () => {
    expect(paths({ properties: { id: true, parent: { $ref: '#' } } })).toEqual(['id', 'parent']);
  });

  it('are limited in number', () => {
    const level = (next: number) => ({
      properties: Object.fromEntries(
        [...'abcdefghij'].map((n) => [n, { $ref: `#/$defs/${next}` }]),
      ),
    });
    const $defs = Object.fromEntries([1, 2, 3, 4, 5, 6].map((n) => [n, level(n + 1)]));
    expect(paths({ ...level(1), $defs })).toHaveLength(MAX_FIELDS);
  });

  it.each([true, null, {}, { $ref: '#/missing' }, { type: 'string' }])('of %j are none', (schema) =>
    expect(paths(schema)).toEqual([]),
  );
});
