import { FieldInvalid } from '#lib/http/request-errors.js';
import { isDeeperThan } from '#lib/json/depth.js';
import type { CompatibilityMode, SchemaState } from '#model/topics/topic-state.js';
import { SchemaTooLarge } from './catalog.errors.js';

/** A JSON Schema document. */
export type SchemaDocument = Readonly<Record<string, unknown>> | boolean;

/** The catalogue's description of an event type. It has no versions, and stays in Postgres. */
export interface TypeDocumentation {
  readonly description: string;
  /** Payloads: the `data` of events. */
  readonly examples: readonly unknown[];
  readonly deprecated: boolean;
}

/** An event type of a topic, with its newest schema. */
export interface SchemaSubject extends TypeDocumentation {
  readonly uid: string;
  readonly topicUid: string;
  readonly topic: string;
  readonly type: string;
  readonly compatibility: CompatibilityMode;
  /** Number of the newest schema. Numbers start at 1 and have no gaps; 0: there is none. */
  readonly newest: number;
  readonly schema: SchemaDocument | null;
  /** See `SchemaState`. */
  readonly since?: SchemaState['since'];
  readonly earlier?: SchemaState['earlier'] | null;
  /** Increases with every change. */
  readonly version: number;
  readonly createdAt: Date;
}

/** An event type without its large fields. */
export type SubjectSummary = Pick<
  SchemaSubject,
  'uid' | 'type' | 'compatibility' | 'newest' | 'description' | 'deprecated'
> & { readonly exampleCount: number };

/** The schema of this type applies to all types without their own. */
export const ANY_TYPE = '*';

/** One version of a subject's schema. Never changes. */
export interface SchemaVersion {
  readonly subjectUid: string;
  readonly number: number;
  readonly schema: SchemaDocument;
  readonly createdAt: Date;
}

export const schemaLimits = { bytes: 512 * 1024, depth: 64, typeLength: 256 } as const;

/** @throws SchemaTooLarge */
export const requireSchemaWithinLimits = (schema: SchemaDocument): void => {
  if (isDeeperThan(schemaLimits.depth, schema))
    throw new SchemaTooLarge(`A schema may have at most ${schemaLimits.depth} nested levels.`);
  const bytes = Buffer.byteLength(JSON.stringify(schema));
  if (bytes > schemaLimits.bytes)
    throw new SchemaTooLarge(
      `A schema may have at most ${schemaLimits.bytes} bytes; this one has ${bytes}.`,
    );
};

/**
 * Checks an event type: `*` or a valid `type` of CloudEvents.
 * @throws FieldInvalid
 */
export const requireEventType = (type: string): void => {
  const plain = [...type].every((character) => character >= ' ' && character !== '\u007f');
  if (type === '' || type.length > schemaLimits.typeLength || !plain)
    throw new FieldInvalid(
      'type',
      `An event type must have 1 to ${schemaLimits.typeLength} characters and no control characters.`,
    );
};

/** The published state of a subject that has a schema. */
export const schemaStateOf = (subject: SchemaSubject): SchemaState => ({
  uid: subject.uid,
  topicUid: subject.topicUid,
  topic: subject.topic,
  type: subject.type,
  version: subject.newest,
  compatibility: subject.compatibility,
  schema: subject.schema!,
  ...(subject.since && { since: subject.since, earlier: subject.earlier ?? [] }),
});
