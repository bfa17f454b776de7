import type { CompatibilityMode } from '#model/topics/topic-state.js';
import { SchemaVersionConflict } from './catalog.errors.js';
import { requireCompatible, requireDecidable } from './compatibility/compatibility.js';
import type { Fits } from './compatibility/inclusion.js';
import type { SchemaDocument, SchemaSubject, TypeDocumentation } from './event-schema.js';
import { jsonEqual } from './json-equal.js';
import { changedDocumentation, undocumented } from './type-documentation.js';

/** A request to create or change an event type. A missing field keeps its value. */
export interface SchemaRequest extends Partial<TypeDocumentation> {
  readonly schema?: SchemaDocument;
  /** Default: the current mode, or NONE for the first schema. */
  readonly compatibility?: CompatibilityMode;
  /** The version that the schema must have or get. */
  readonly version?: number;
}

export const versionConflict = (version: number, newest: number): SchemaVersionConflict =>
  new SchemaVersionConflict(
    `Version ${version} is not the next version (${newest + 1}), and does not contain this schema.`,
    { version, newest },
  );

/** A subject before its first revision. It is never stored. */
export const blankSubject = (
  identity: Pick<SchemaSubject, 'uid' | 'topicUid' | 'topic' | 'type' | 'createdAt'>,
): SchemaSubject => ({
  ...identity,
  ...undocumented,
  compatibility: 'NONE',
  newest: 0,
  schema: null,
  version: 0,
});

/**
 * A subject's next state. Only another schema gets a new number. Returns the same object if nothing
 * changes in a stored subject.
 * @throws SchemaVersionConflict, CompatibilityUndecidable, SchemaIncompatible
 */
export const nextRevision = (
  subject: SchemaSubject,
  request: SchemaRequest,
  fits: Fits,
): SchemaSubject => {
  const { schema = subject.schema, compatibility = subject.compatibility, version } = request;
  const unchanged = jsonEqual(subject.schema, schema);
  const number = unchanged ? subject.newest : subject.newest + 1;
  if (version !== undefined && version !== number) throw versionConflict(version, subject.newest);
  const isSame =
    unchanged &&
    compatibility === subject.compatibility &&
    changedDocumentation(subject, request).length === 0;
  if (isSame && subject.version > 0) return subject;
  if (schema !== null) {
    if (unchanged || subject.schema === null) requireDecidable(compatibility, schema);
    else requireCompatible(compatibility, subject.schema, schema, fits);
  }
  return {
    ...subject,
    compatibility,
    schema: unchanged ? subject.schema : schema,
    newest: number,
    description: request.description ?? subject.description,
    examples: request.examples ?? subject.examples,
    deprecated: request.deprecated ?? subject.deprecated,
    version: subject.version + 1,
  };
};
