import { etagOf, PreconditionFailed, requireIfMatch } from './etag.js';

describe('If-Match', () => {
  const current = { uid: 'u', version: 3 };

  it.each([undefined, '"u-3"', '*', '"u-2", "u-3"'])('allows a write with %s', (header) => {
    expect(() => requireIfMatch(header, current)).not.toThrow();
  });

  it.each(['"u-2"', '"v-3"', 'u-3', 'W/"u-3"', ''])('rejects a write with %j', (header) => {
    expect(() => requireIfMatch(header, current)).toThrow(PreconditionFailed);
  });

  it('prevents the creation of a new entity', () => {
    expect(() => requireIfMatch('*', undefined)).toThrow(PreconditionFailed);
    expect(() => requireIfMatch(undefined, undefined)).not.toThrow();
  });

  it('needs a new tag for every version and for a new entity with the same id', () => {
    expect(etagOf(current)).not.toBe(etagOf({ uid: 'u', version: 4 }));
    expect(etagOf(current)).not.toBe(etagOf({ uid: 'v', version: 3 }));
  });
});
