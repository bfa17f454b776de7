import type { EventData } from './event-data.js';

/** An extension attribute's value: String (also URI and Timestamp), Integer or Boolean. */
export type ExtensionValue = string | number | boolean;

/** The `extensions` of all events that have none. */
export const noExtensions: Readonly<Record<string, ExtensionValue>> = Object.freeze({});

/**
 * The common fields. An event may be a view whose fields are getters, and a spread would lose
 * them, the tenant included. TypeScript knows this of a class's getters, so it rejects `{...event}`
 * wherever an event is needed. Use `plainEvent`.
 */
declare abstract class RequiredFields {
  get specversion(): '1.0';
  get id(): string;
  /** URI-reference; (source, id) identifies the event within its tenant. */
  get source(): string;
  get type(): string;
  get extensions(): Readonly<Record<string, ExtensionValue>>;
}

/**
 * A CloudEvents 1.0 event. Millrace uses the extension attributes `partitionkey` and `tenant`; it
 * passes on all others in `extensions`.
 */
export interface CloudEvent extends RequiredFields {
  readonly subject?: string;
  /** RFC 3339, exactly as the producer wrote it, with its precision and offset. */
  readonly time?: string;
  /** As the sender set it; use `contentTypeOf` for the type of any data. */
  readonly datacontenttype?: string;
  /** Absolute URI. */
  readonly dataschema?: string;
  /** Events with the same key stay in order; it is the record's key in Kafka. */
  readonly partitionkey?: string;
  /** The event's owner, if it has one. */
  readonly tenant?: string;
  readonly data?: EventData;
}

/** An event that is a plain object, so it may be spread. Never give a view this type. */
export type PlainEvent = { readonly [Field in keyof CloudEvent]: CloudEvent[Field] };

/** A copy of any event as a plain object. It shares the data. */
export const plainEvent = (event: CloudEvent): PlainEvent => ({
  specversion: event.specversion,
  id: event.id,
  source: event.source,
  type: event.type,
  subject: event.subject,
  time: event.time,
  datacontenttype: event.datacontenttype,
  dataschema: event.dataschema,
  partitionkey: event.partitionkey,
  tenant: event.tenant,
  extensions: event.extensions,
  data: event.data,
});

/** Attributes that are fields of CloudEvent, in the order in which the formats write them. */
export const knownAttributes = [
  'specversion',
  'id',
  'source',
  'type',
  'subject',
  'time',
  'datacontenttype',
  'dataschema',
  'partitionkey',
  'tenant',
] as const;

/** An attribute that is a field of CloudEvent. */
export type KnownAttribute = (typeof knownAttributes)[number];

const known: ReadonlySet<string> = new Set(knownAttributes);

/** Whether an attribute is a field of CloudEvent rather than one of its `extensions`. */
export const isKnownAttribute = (name: string): name is KnownAttribute => known.has(name);

/** The media type of an event's data: the sender's, or else the type that the data implies. */
export const contentTypeOf = ({ datacontenttype, data }: CloudEvent): string | undefined =>
  datacontenttype ?? data?.impliedType;

/** An attribute's value in CloudEvents' canonical string form; undefined if it is not set. */
export const attributeOf = (event: CloudEvent, name: string): string | undefined => {
  if (name === 'datacontenttype') return contentTypeOf(event);
  if (isKnownAttribute(name)) return event[name];
  const value = Object.hasOwn(event.extensions, name) ? event.extensions[name] : undefined;
  return value === undefined ? undefined : String(value);
};
