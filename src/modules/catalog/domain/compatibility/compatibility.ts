import type { CompatibilityMode } from '#model/topics/topic-state.js';
import { CompatibilityUndecidable, SchemaIncompatible } from '../catalog.errors.js';
import type { SchemaDocument } from '../event-schema.js';
import { Inclusion, type Fits, type InclusionFault } from './inclusion.js';
import { decidedKeywords, firstUndecided } from './keywords.js';

/** A violation of a compatibility mode by a new schema. */
export interface CompatibilityFault extends InclusionFault {
  /** `BACKWARD`: an old document may not match the new schema; `FORWARD`: the reverse. */
  readonly direction: 'BACKWARD' | 'FORWARD';
}

/**
 * Requires that the mode can check a schema, also against later versions.
 * @throws CompatibilityUndecidable with the unsupported keyword
 */
export const requireDecidable = (mode: CompatibilityMode, schema: SchemaDocument): void => {
  const undecided = mode === 'NONE' ? undefined : firstUndecided(schema);
  if (undecided !== undefined)
    throw new CompatibilityUndecidable(
      `The mode ${mode} does not support the keyword "${undecided.keyword}" at ${undecided.path}. Remove the keyword, or set the mode NONE.`,
      { ...undecided, mode, decidedKeywords },
    );
};

/** All violations of a mode by a new schema. */
export const compatibilityFaults = (
  mode: CompatibilityMode,
  before: SchemaDocument,
  after: SchemaDocument,
  fits: Fits,
): readonly CompatibilityFault[] => {
  const lenient = mode === 'BACKWARD_LENIENT';
  const inclusion = new Inclusion(fits, lenient);
  const backward = lenient || mode === 'BACKWARD' || mode === 'FULL';
  const forward = mode === 'FORWARD' || mode === 'FULL';
  const inDirection =
    (direction: CompatibilityFault['direction']) =>
    (fault: InclusionFault): CompatibilityFault => ({ direction, ...fault });
  return [
    ...(backward ? inclusion.faults(before, after).map(inDirection('BACKWARD')) : []),
    ...(forward ? inclusion.faults(after, before).map(inDirection('FORWARD')) : []),
  ];
};

const REQUIRED = 'required/';

/** Explains a fault as a clause. */
const reasonOf = ({ direction, path, keyword }: CompatibilityFault): string => {
  const [events, schema] =
    direction === 'BACKWARD' ? ['old events', 'the new schema'] : ['new events', 'the old schema'];
  const value = path === '' ? 'data' : `a value at ${path}`;
  if (keyword.startsWith(REQUIRED))
    return `${events} may lack ${path}/${keyword.slice(REQUIRED.length)}, which ${schema} requires`;
  if (keyword === 'false') return `${events} may have ${value}, which ${schema} forbids`;
  return `${events} may have ${value} that violates "${keyword}" in ${schema}`;
};

const LENIENT_ADVICE =
  ' If no old event uses the new names, send "compatibility": "BACKWARD_LENIENT".';

/**
 * Checks a new schema. BACKWARD: documents of the old schema match the new one. FORWARD: the
 * reverse. FULL: both. BACKWARD_LENIENT: BACKWARD, but open objects may gain optional members.
 * @throws CompatibilityUndecidable, SchemaIncompatible
 */
export const requireCompatible = (
  mode: CompatibilityMode,
  before: SchemaDocument,
  after: SchemaDocument,
  fits: Fits,
): void => {
  if (mode === 'NONE') return;
  requireDecidable(mode, before);
  requireDecidable(mode, after);
  const faults = compatibilityFaults(mode, before, after, fits);
  const [first] = faults;
  if (first === undefined) return;
  const lenientHelps =
    mode === 'BACKWARD' &&
    compatibilityFaults('BACKWARD_LENIENT', before, after, fits).length === 0;
  throw new SchemaIncompatible(
    `The schema is not ${mode} compatible, because ${reasonOf(first)}.${lenientHelps ? LENIENT_ADVICE : ''}`,
    { mode, faults: faults.slice(0, 100) },
  );
};
