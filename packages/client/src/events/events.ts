import { messageOf, MillraceError } from '../errors.js';
import { stringify } from '../json.js';
import {
  asExtension,
  PRIORITIES,
  QUEUE_OPTIONS,
  unknownField,
  type QueueOptions,
} from './job-options.js';

/** A delivered message, as the cause of further events. */
export interface Cause {
  readonly messageId: string;
  readonly event: Pick<CloudEvent, 'tenant' | 'correlationid'>;
  /** The id of the subscription that has delivered it. */
  readonly subscription?: string;
}

/** An event to publish. */
export interface NewEvent<Data = unknown> extends QueueOptions {
  /** Default: the topic's name. */
  readonly type?: string;
  /** A JSON value, which may have a `bigint`, or bytes in a `Uint8Array`. */
  readonly data?: Data;
  /** Events with the same key stay in order. */
  readonly key?: string;
  /** Replaces `key` if the key is not text. */
  readonly keyBase64?: string;
  /** Says that the key is deleted. Such an event has no data. */
  readonly tombstone?: boolean;
  /** Default: a random UUID. The same topic, tenant, source and id give the same message id. */
  readonly id?: string;
  /** Default: `/topics/{topic}`. */
  readonly source?: string;
  readonly subject?: string;
  /** Default: the time when Millrace receives the event. */
  readonly time?: string | Date;
  readonly tenant?: string;
  /** Default: the message whose handler is running. Null begins a new chain. */
  readonly cause?: Cause | null;
  /** Names the chain. Default: that of the cause, or else this event's message id. */
  readonly correlationId?: string;
  /** Further attributes, such as `traceparent` or `datacontenttype`. */
  readonly extensions?: Readonly<Record<string, string | number | boolean>>;
}

/** A CloudEvent in JSON format. */
export interface CloudEvent<Data = unknown> {
  readonly specversion: string;
  readonly id: string;
  readonly source: string;
  readonly type: string;
  readonly subject?: string;
  readonly time?: string;
  /** The `key` of the publisher. */
  readonly partitionkey?: string;
  /** Replaces `partitionkey` if the key is not text. */
  readonly partitionkeybase64?: string;
  /** Set if the key is deleted. */
  readonly millracetombstone?: boolean | string;
  readonly tenant?: string;
  /** Names the chain. Its first event may have none: then that is its message id. */
  readonly correlationid?: string;
  /** The message id of the event that has caused this one. */
  readonly causationid?: string;
  readonly datacontenttype?: string;
  readonly data: Data;
  readonly data_base64?: string;
  readonly [extension: string]: unknown;
}

/** The position of a stored event. */
export interface EventPosition {
  /** The same for every delivery of an event. Use it to detect duplicates. */
  readonly messageId: string;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

/** The result of publishing an event. */
export interface Published extends EventPosition {
  readonly id: string;
  /** An earlier request has stored the event. The other fields describe that event. */
  readonly duplicate?: true;
}

/** The key of a delivered event. */
export interface MessageKey {
  /** The key, if it is text. */
  readonly key?: string;
  /** Replaces `key` if the key is not text, or is empty. */
  readonly keyBase64?: string;
  /** The key is deleted, and the event has no data. */
  readonly tombstone?: true;
}

/** A delivered event. */
export interface Message<Data = unknown> extends EventPosition, MessageKey {
  readonly event: CloudEvent<Data>;
  /** Headers of the Kafka record. */
  readonly headers?: readonly { name: string; value?: string; valueBase64?: string }[];
}

/** Events that were gone before they were read. */
export interface Gap {
  readonly partition: number;
  readonly fromOffset: number;
  readonly toOffset: number;
  readonly reason: 'expired' | 'truncated' | 'deleted' | 'unreadable' | 'withheld';
}

/** The characters that CloudEvents allows in no attribute: controls, surrogates and noncharacters. */
export const NOT_TEXT = /[\p{Cc}\p{Cs}\p{Noncharacter_Code_Point}]/u;

/** The error for an event that cannot be published. */
export const eventInvalid = (reason: string, cause?: unknown) =>
  new MillraceError('CLIENT.EVENT_INVALID', `The event is invalid: ${reason}.`, { cause });

/**
 * The class of a value that JSON would turn into `{}` or into an object of indexes: a typed array,
 * an ArrayBuffer, a Map or a promise. `instanceof` would miss those of a sandbox, such as Jest's.
 */
const classOf = (data: unknown): string | undefined =>
  (data as Uint8Array | undefined)?.[Symbol.toStringTag];

const base64 = (bytes: Uint8Array): string =>
  globalThis.Buffer?.from(bytes).toString('base64') ??
  btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));

const FIELDS: readonly string[] = [
  'id',
  'type',
  'source',
  'data',
  'key',
  'keyBase64',
  'tombstone',
  'subject',
  'time',
  'tenant',
  'cause',
  'correlationId',
  'extensions',
  ...QUEUE_OPTIONS,
] satisfies (keyof NewEvent)[];

const EXTENSION_NAME = /^(?!data$)[a-z\d]+$/;

/** The options of a call that travel with its event. They are no attributes. */
export interface EventOptions {
  readonly idempotencyKey?: string;
  /** Tells the repeats of this call from other calls with the same `id`. */
  readonly callId?: string;
  readonly recordHeaders?: readonly object[];
  readonly publishAt?: string;
  readonly delaySeconds?: number;
  readonly replace?: true;
}

/**
 * Writes an event in the JSON format of CloudEvents.
 * @param options given only for a request to Millrace, which may have members beside attributes
 * @throws MillraceError CLIENT.EVENT_INVALID
 */
export function encodeEvent(
  topic: string,
  event: NewEvent,
  id: string | undefined,
  options?: EventOptions,
): string {
  const {
    type,
    source,
    data,
    uniqueKey,
    key = uniqueKey ?? undefined,
    subject,
    time,
    tenant,
    extensions,
  } = event;
  for (const name of Object.keys(event))
    if (!FIELDS.includes(name)) throw eventInvalid(unknownField(name));
  if (
    uniqueKey != null &&
    (!key || typeof key !== 'string' || key !== uniqueKey || event.keyBase64 !== undefined)
  )
    throw eventInvalid('"uniqueKey" must be a non-empty string, with no other key set');
  if (!PRIORITIES.includes(event.priority ?? 'normal'))
    throw eventInvalid('"priority" must be "high", "normal" or "low"');
  // Millrace checks this too, but the caller of an outbox would never hear of it.
  if (event.onDuplicate != null && (!uniqueKey || !['replace', 'join'].includes(event.onDuplicate)))
    throw eventInvalid('"onDuplicate" must be "replace" or "join", and needs a "uniqueKey"');
  if (typeof (key ?? '') !== 'string') throw eventInvalid('"key" must be a string');
  try {
    const own: Record<string, unknown> = {
      specversion: '1.0',
      id,
      source: source ?? `/topics/${topic}`,
      type: type ?? topic,
      subject,
      time: time instanceof Date ? time.toISOString() : time,
      tenant,
      partitionkey: key,
    };
    const kind = classOf(data);
    if (kind === 'Uint8Array') own['data_base64'] = base64(data as Uint8Array);
    else if (kind && !(data as Partial<Date>).toJSON) throw new Error(`JSON has no ${kind}`);
    else own['data'] = data;
    for (const [name, value] of Object.entries(extensions ?? {})) {
      if (Object.hasOwn(own, name))
        throw new Error(`"${name}" has its own field and cannot be an extension`);
      // Millrace would take a name such as `publishAt` for an option.
      if (value !== undefined && !EXTENSION_NAME.test(name))
        throw new Error(
          `"${name}" is no name for an extension. Use its own field if it has one, or only lower-case a-z and 0-9`,
        );
    }
    own['partitionkeybase64'] = event.keyBase64;
    own['millracetombstone'] = event.tombstone || undefined;
    Object.assign(own, extensions, options);
    for (const option of QUEUE_OPTIONS) {
      const name = option.toLowerCase();
      own[name] = asExtension(event[option] ?? own[name]);
    }
    return stringify(own);
  } catch (error) {
    throw eventInvalid(messageOf(error), error);
  }
}

/** Call it before you copy an event: the copy of a list is an object. @throws MillraceError */
export function refuseList(event: NewEvent): void {
  if (Array.isArray(event)) throw eventInvalid('it is a list. Make one call for each event');
}
