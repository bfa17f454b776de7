import {
  errorClass,
  MillraceError,
  type ErrorDetails,
  type ErrorKind,
} from '#lib/errors/millrace-error.js';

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

/**
 * The body, or an event's data that must be JSON, cannot be parsed.
 * @remedy Correct the JSON.
 */
export class MalformedJson extends eventErrorClass('REQUEST.MALFORMED_JSON', 'invalid') {}

/**
 * Bytes that must be text are not valid UTF-8. Millrace does not replace invalid bytes.
 * @remedy Send UTF-8, or an event's binary data as `data_base64`.
 */
export class InvalidUtf8 extends eventErrorClass('REQUEST.INVALID_UTF8', 'invalid') {}

/**
 * The JSON is not an event or a batch of events.
 * @remedy Compare it with CloudEvents' JSON format.
 */
export class NotAnEvent extends eventErrorClass('EVENTS.NOT_AN_EVENT', 'invalid') {}

/**
 * A required attribute (`id`, `source`, `type`, `specversion`) is missing.
 * @remedy Send it.
 */
export class AttributeMissing extends eventErrorClass('EVENTS.ATTRIBUTE_MISSING', 'invalid') {}

/**
 * An attribute's name contains characters other than a-z and 0-9.
 * @remedy Rename it.
 */
export class AttributeNameInvalid extends eventErrorClass(
  'EVENTS.ATTRIBUTE_NAME_INVALID',
  'invalid',
) {}

/**
 * An attribute's value is not valid for its type (CloudEvents 1.0).
 * @remedy Correct the attribute that `detail` names.
 */
export class AttributeInvalid extends eventErrorClass('EVENTS.ATTRIBUTE_INVALID', 'invalid') {}

/**
 * The event is not a CloudEvents 1.0 event.
 * @remedy Send `specversion` `1.0`.
 */
export class SpecversionUnsupported extends eventErrorClass(
  'EVENTS.SPECVERSION_UNSUPPORTED',
  'invalid',
) {}

/**
 * The event has both `data` and `data_base64`, or the value does not match the content type.
 * @remedy Send one of them, in the form that the content type requires.
 */
export class DataInvalid extends eventErrorClass('EVENTS.DATA_INVALID', 'invalid') {}

/**
 * The batch has no event.
 * @remedy Send at least one.
 */
export class BatchEmpty extends eventErrorClass('EVENTS.BATCH_EMPTY', 'invalid') {}

/**
 * The body has an unknown field, or the query an unknown parameter; `fields` lists them.
 * @remedy Remove or correct them.
 */
export class ParameterUnknown extends eventErrorClass('REQUEST.UNKNOWN_FIELD', 'invalid') {}

/**
 * The route does not accept this content type.
 * @remedy Send `application/json`. Events may also be structured, binary or batched CloudEvents.
 */
export class ContentTypeUnsupported extends eventErrorClass(
  'REQUEST.UNSUPPORTED_CONTENT_TYPE',
  'unsupported-media-type',
) {}

/**
 * The JSON Schema is not valid in its draft, uses an unsupported draft, or refers to another
 * document.
 * @remedy Correct the schema; `detail` says where.
 */
export class SchemaInvalid extends errorClass('SCHEMAS.INVALID', 'invalid') {}
