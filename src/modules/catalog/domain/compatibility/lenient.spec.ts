import { compileSchema } from '#model/events/schema/compile-schema.js';
import { compatibilityFaults, requireCompatible } from './compatibility.js';
import type { Fits } from './inclusion.js';

const fits: Fits = (schema, document) => compileSchema(schema)(document).length === 0;
const open = { type: 'object' };
const withNote = { ...open, properties: { note: { type: 'string' } } };
const needsNote = { ...withNote, required: ['note'] };
const closed = { ...open, additionalProperties: false };

describe('BACKWARD_LENIENT', () => {
  it.each([
    ['a new optional member', open, withNote, []],
    ['a nested one', { items: open }, { items: withNote }, []],
    ['an explicitly open object', { ...open, additionalProperties: {} }, withNote, []],
    ['a new required member', open, needsNote, ['required/note']],
    ['a member that was required', { ...open, required: ['note'] }, withNote, ['type']],
    ['a member that was named', { ...open, properties: { note: true } }, withNote, ['type']],
    ['a map of objects', { ...open, additionalProperties: open }, withNote, ['type']],
    ['an object that closes', open, closed, ['false']],
  ])('checks %s', (_, before, after, keywords) => {
    const faults = compatibilityFaults('BACKWARD_LENIENT', before, after, fits);
    expect(faults.map(({ keyword }) => keyword)).toEqual(keywords);
  });

  it.each([
    ['BACKWARD', open, withNote, /old events may have a value at \/note .*"BACKWARD_LENIENT"\.$/],
    ['BACKWARD', open, needsNote, /old events may lack \/note, which the new schema requires\.$/],
    ['FULL', open, withNote, /violates "type" in the new schema\.$/],
    ['FORWARD', closed, withNote, /new events .* \/note, which the old schema forbids\.$/],
  ] as const)('is suggested only if it helps: %s, case %#', (mode, before, after, message) => {
    expect(() => requireCompatible(mode, before, after, fits)).toThrow(message);
  });
});
