import type { SchemaSubject } from './event-schema.js';
import { blankSubject, nextRevision, type SchemaRequest } from './schema-revision.js';

const identity = {
  uid: 'u',
  topicUid: 't',
  topic: 'orders',
  type: 'made',
  createdAt: new Date(0),
};
const string = { type: 'string', minLength: 1 };
const never = (): boolean => {
  throw new Error('not asked');
};
const firstRevision = (input: SchemaRequest) => nextRevision(blankSubject(identity), input, never);
const first = firstRevision({ schema: string, compatibility: 'BACKWARD' });
const next = (input: SchemaRequest, subject: SchemaSubject = first) =>
  nextRevision(subject, input, never);

describe('schema revisions', () => {
  it('start with version 1 and the mode NONE', () => {
    expect(firstRevision({ schema: true })).toMatchObject({
      newest: 1,
      compatibility: 'NONE',
    });
  });

  it('do not change for an equal schema with another order of members', () => {
    expect(next({ schema: { minLength: 1, type: 'string' } })).toBe(first);
    expect(next({ schema: string, version: 1 })).toBe(first);
  });

  it('add a version for another schema', () => {
    const schema = { type: ['string', 'null'] };
    expect(next({ schema })).toMatchObject({ schema, newest: 2, version: 2 });
    expect(next({ schema, version: 2 })).toMatchObject({ newest: 2 });
  });

  it('change the mode without a new version', () => {
    expect(next({ schema: string, compatibility: 'FULL' })).toMatchObject({
      compatibility: 'FULL',
      newest: 1,
      version: 2,
    });
  });

  it('change the documentation without a new version, and keep the fields that are missing', () => {
    const documentation = { description: 'Made.', examples: ['a'], deprecated: true };
    const documented = next(documentation);
    expect(documented).toEqual({ ...first, ...documentation, version: 2 });
    expect(next({ schema: string, examples: ['a'] }, documented)).toBe(documented);
    const cleared = next({ description: '', examples: [], deprecated: false }, documented);
    expect(cleared).toEqual({ ...first, version: 3 });
  });

  it('may start without a schema, which then gets the number 1 in any mode', () => {
    expect(firstRevision({})).toMatchObject({ schema: null, newest: 0, version: 1 });
    const listed = firstRevision({ compatibility: 'FULL' });
    expect(next({ schema: false }, listed)).toMatchObject({ schema: false, newest: 1 });
  });

  it('apply the mode in the request', () => {
    const schema = { type: 'number' };
    expect(() => next({ schema })).toThrow(
      expect.objectContaining({ code: 'SCHEMAS.INCOMPATIBLE' }),
    );
    expect(next({ schema, compatibility: 'NONE' })).toMatchObject({ newest: 2 });
  });

  it('never replace or skip a version', () => {
    const conflict = expect.objectContaining({ code: 'SCHEMAS.VERSION_CONFLICT' }) as Error;
    expect(() => next({ schema: true, version: 1 })).toThrow(conflict);
    expect(() => next({ schema: true, version: 3 })).toThrow(conflict);
    expect(() => next({ schema: string, version: 2 })).toThrow(conflict);
    expect(() => firstRevision({ schema: true, version: 2 })).toThrow(conflict);
  });

  it('reject a mode that cannot check the schema', () => {
    const undecidable = expect.objectContaining({
      code: 'SCHEMAS.COMPATIBILITY_UNDECIDABLE',
    }) as Error;
    const schema = { oneOf: [string] };
    const subject = firstRevision({ schema });
    expect(() => firstRevision({ schema, compatibility: 'FULL' })).toThrow(undecidable);
    expect(() => next({ schema, compatibility: 'BACKWARD' }, subject)).toThrow(undecidable);
    expect(() => next({ schema: string, compatibility: 'FORWARD' }, subject)).toThrow(undecidable);
  });
});
