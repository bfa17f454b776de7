import {
  errorClass,
  MillraceError,
  type ErrorDetails,
  type ErrorKind,
} from '#common/errors/millrace-error.js';

/** Base of the errors in one event. Subclasses must keep MillraceError's constructor. */
export abstract class EventError extends MillraceError {
  /** The same error for the event at `index` (from 0) of a batch. */
  inBatch(index: number): EventError {
    const SameError = this.constructor as new (
      message: string,
      details: ErrorDetails,
    ) => EventError;
    return new SameError(`Event ${index} of the batch: ${this.message}`, {
      ...this.details,
      index,
    });
  }
}

/** Maps the events of a batch. An EventError of one of them contains its index. */
export const mapBatch = <Item, Result>(
  items: readonly Item[],
  map: (item: Item, index: number) => Result,
): Result[] =>
  items.map((item, index) => {
    try {
      return map(item, index);
    } catch (error) {
      throw error instanceof EventError ? error.inBatch(index) : error;
    }
  });

/** The base of a class of errors in one event, with its code and kind. */
export const eventErrorClass = (code: string, kind: ErrorKind) =>
  class extends EventError {
    readonly code = code;
    readonly kind = kind;
  };

/** The body or the event's JSON data is not valid JSON. */
export class MalformedJson extends eventErrorClass('REQUEST.MALFORMED_JSON', 'invalid') {}

/** Bytes that must be text are not valid UTF-8. */
export class InvalidUtf8 extends eventErrorClass('REQUEST.INVALID_UTF8', 'invalid') {}

/** The JSON is neither an event nor a batch. */
export class NotAnEvent extends eventErrorClass('EVENTS.NOT_AN_EVENT', 'invalid') {}

/** A required attribute (id, source, type, specversion) is missing. */
export class AttributeMissing extends eventErrorClass('EVENTS.ATTRIBUTE_MISSING', 'invalid') {}

/** An attribute's name breaks CloudEvents' naming rule. */
export class AttributeNameInvalid extends eventErrorClass(
  'EVENTS.ATTRIBUTE_NAME_INVALID',
  'invalid',
) {}

/** An attribute's value breaks the rule of its type. */
export class AttributeInvalid extends eventErrorClass('EVENTS.ATTRIBUTE_INVALID', 'invalid') {}

/** The event has a CloudEvents version other than 1.0. */
export class SpecversionUnsupported extends eventErrorClass(
  'EVENTS.SPECVERSION_UNSUPPORTED',
  'invalid',
) {}

/** The event has both `data` and `data_base64`, or their value does not match the content type. */
export class DataInvalid extends eventErrorClass('EVENTS.DATA_INVALID', 'invalid') {}

/** The batch contains no event. */
export class BatchEmpty extends eventErrorClass('EVENTS.BATCH_EMPTY', 'invalid') {}

/** The query has a parameter that this publish format does not support. */
export class ParameterUnknown extends eventErrorClass('REQUEST.UNKNOWN_FIELD', 'invalid') {}

/** No publish format has this content type. */
export class ContentTypeUnsupported extends eventErrorClass(
  'REQUEST.UNSUPPORTED_CONTENT_TYPE',
  'unsupported-media-type',
) {}

/** A JSON Schema is invalid, has an unsupported draft or refers to another schema. */
export class SchemaInvalid extends errorClass('SCHEMAS.INVALID', 'invalid') {}
