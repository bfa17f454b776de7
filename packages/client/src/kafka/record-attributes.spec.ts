import { attributesByRules, type AttributeRule } from './record-attributes.js';

function tenantOf(rule: Partial<AttributeRule>, value: string | null, ...pairs: string[][]) {
  const record = {
    offset: 5,
    leaderEpoch: 2,
    timestamp: 100,
    value: value === null ? null : Buffer.from(value),
  };
  const headers = pairs.map(([name, text]) => ({ name: name!, value: Buffer.from(text!) }));
  const found = attributesByRules({ tenant: { offset: 0, ...rule } }, record, headers);
  return found === undefined ? 'no rule' : found['tenant'];
}

describe("a plain record's tenant", () => {
  it.each([
    ['{"a":{"id":"acme"}}', 'acme'],
    ['\0\0\0\0\x07{"a":{"id":"acme"}}', 'acme'],
    ['{"a":{"id":9007199254740993}}', '9007199254740993'],
    ...['1.5', '""', '"a\\n"', 'null', 'true', '["acme"]', `"${'a'.repeat(257)}"`].map((id) => [
      `{"a":{"id":${id}}}`,
      undefined,
    ]),
    ['{"a":', undefined],
    [null, undefined],
  ])('in the field of %j is %j', (value, tenant) =>
    expect(tenantOf({ field: 'a.id' }, value!)).toBe(tenant),
  );

  it('is in a header only if its values agree', () => {
    expect(tenantOf({ header: 't' }, null, ['t', 'a'], ['t', 'a'])).toBe('a');
    expect(tenantOf({ header: 't' }, null, ['t', 'a'], ['t', 'b'])).toBeUndefined();
  });

  it('is not sought in a CloudEvent', () => {
    expect(tenantOf({ header: 't' }, null, ['t', 'a'], ['ce_id', '1'])).toBe('no rule');
    const structured = ['Content-Type', 'application/cloudevents+json'];
    expect(tenantOf({ header: 't' }, null, ['t', 'a'], structured)).toBe('no rule');
  });

  it('is not sought before the rule, unless a later leader has written there', () => {
    expect(tenantOf({ header: 't', offset: 6, leaderEpoch: 2 }, null, ['t', 'a'])).toBe('no rule');
    expect(tenantOf({ header: 't', offset: 6, leaderEpoch: 1 }, null, ['t', 'a'])).toBe('a');
  });
});
