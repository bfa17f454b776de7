import { compileSchema } from './compile-schema.js';

const draft07 = 'http://json-schema.org/draft-07/schema#';

describe('compileSchema', () => {
  it('reports where a document does not match', () => {
    const validate = compileSchema({
      properties: { a: { type: 'integer' } },
      additionalProperties: false,
    });
    expect(validate({ a: 1 })).toEqual([]);
    expect(validate({ a: 'x' })).toEqual([{ path: '/a', message: 'must be integer' }]);
    expect(validate({ b: 1 })[0]?.message).toContain('"b"');
  });

  it('takes each price for a multiple of 0.01, and no fraction of a cent', () => {
    const validate = compileSchema({ multipleOf: 0.01 });
    for (let cents = 0; cents < 100; cents += 1)
      expect(validate(Number(`19.${String(cents).padStart(2, '0')}`))).toEqual([]);
    expect(validate(19.011)).toEqual([{ path: '', message: 'must be multiple of 0.01' }]);
  });

  const text = { $id: '/fragment/text', $ref: '#/$defs/it', $defs: { it: { type: 'string' } } };
  it.each([
    [{ $schema: 'https://json-schema.org/draft-07/schema#', type: 'string' }, 'a', 1],
    [{ properties: { a: text, b: text } }, { a: '', b: '' }, { a: '', b: 1 }],
    [{ nullable: true, allOf: [{ type: 'string' }] }, 'a', 1],
    [{ required: ['constructor'] }, { constructor: 1 }, {}],
    [{ nullable: true, type: 'string' }, null, 1],
    [{ id: 'order', properties: { nullable: { $async: true, const: 1 } } }, {}, { nullable: 2 }],
  ])('reads %j', (schema, good, bad) => {
    const validate = compileSchema(schema);
    expect([validate(good).length, validate(bad).length]).toEqual([0, 1]);
  });

  it('refuses two different fragments with one $id', () => {
    const properties = { a: text, b: { $id: text.$id, type: 'number' } };
    expect(() => compileSchema({ properties })).toThrow('/fragment/text');
  });

  it('applies the rules of each draft', () => {
    const tuple = { items: [{ type: 'string' }] };
    expect(compileSchema({ $schema: draft07, ...tuple })([1])).toHaveLength(1);
    expect(() => compileSchema(tuple)).toThrow(
      expect.objectContaining({ code: 'SCHEMAS.INVALID' }),
    );
    const unevaluated = { properties: { a: true }, unevaluatedProperties: false };
    expect(compileSchema(unevaluated)({ b: 1 })).toHaveLength(1);
  });

  it.each([
    [{ pattern: '^(a+)+$' }, `${'a'.repeat(200)}!`],
    [
      { patternProperties: { '^(a+)+$': true }, additionalProperties: false },
      { [`${'a'.repeat(200)}!`]: 1 },
    ],
    [{ pattern: '^(?=a)(a+)+$' }, `${'a'.repeat(200)}!`],
    [{ uniqueItems: true }, Array.from({ length: 50_000 }, (_, n) => ({ n: Math.max(n, 1) }))],
    [{ format: 'url' }, `http://${'a:@a.bc/'.repeat(2_000)} `],
    [{ $async: true, type: 'object' }, 1],
  ])('ends its check of %j, and refuses the document', (schema, document) => {
    expect(compileSchema(schema)(document, JSON.stringify(document).length)).toHaveLength(1);
  });

  it('checks formats and ignores unknown keywords', () => {
    const validate = compileSchema({ format: 'date-time', tsAdditionalProperties: false });
    expect(validate('2026-11-23T00:00:00Z')).toEqual([]);
    expect(validate('noon')).toHaveLength(1);
  });

  it('compiles several schemas with the same $id', () => {
    const schema = { $id: 'https://example.com/a', type: 'string' };
    expect(compileSchema(schema)('x')).toEqual([]);
    expect(compileSchema({ ...schema, type: 'number' })('x')).toHaveLength(1);
  });

  it('reports a schema with infinite recursion', () => {
    expect(compileSchema({ allOf: [{ $ref: '#' }] })(1)[0]?.message).toContain('too deep');
  });

  it.each([
    [{ type: 'strin' }],
    [{ $ref: 'https://example.com/other.json' }],
    [{ $ref: '#/definitions/missing' }],
    [{ $schema: 'http://json-schema.org/draft-04/schema#' }],
    [{ $schema: 7 }],
    [{ pattern: '(' }],
  ])('rejects %j', (schema) => {
    expect(() => compileSchema(schema)).toThrow(
      expect.objectContaining({ code: 'SCHEMAS.INVALID' }),
    );
  });
});
