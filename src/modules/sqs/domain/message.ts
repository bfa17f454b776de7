/** Turns SQS's messages into events, and events into SQS's messages. */
import { hash } from 'node:crypto';

import { checkingEventOf } from '#kits/publishing/attached-events.js';
import type { LeasedJob } from '#model/deliveries/lease-shapes.js';
import type { CloudEvent, ExtensionValue, PlainEvent } from '#model/events/cloud-event.js';
import { DEAD_LETTER_DELIVERIES, DEAD_LETTER_SOURCE } from '#model/events/dead-letter.js';
import { EventData } from '#model/events/event-data.js';
import { compileFilter } from '#model/events/filter/compile-filter.js';
import { isReservedSource } from '#model/events/reserved-sources.js';
import type { StoreEntry } from '#model/publishing/published-event.js';
import {
  checkMessageAttributes,
  decodeAttributes,
  encodeAttributes,
  hasValidCharacters,
  md5OfAttributes,
  selectMessageAttributes,
  SHOWN_OF_EVENT,
  sizeOfAttributes,
  textIn,
  TRANSFER_ENCODING,
  type MessageAttributes,
} from './message-attributes.js';
import { MAX_MESSAGE_BYTES, maxMessageSizeOf, selectAttributes } from './queue-attributes.js';
import { ACCOUNT, idOf, type Queue } from './queue.js';
import { MESSAGE_ID, type MessageInput } from './requests.js';
import { invalid, invalidValue, missing, SqsError } from './sqs.errors.js';

const SOURCE_PREFIX = '/sqs/';
const CONTENT_TYPE = 'text/plain';
const ATTRIBUTES = 'sqsattributes';
const DEDUPLICATION_ID = 'sqsdeduplicationid';
const TRACE_HEADER = 'awstraceheader';
const FIFO_WINDOW_SECONDS = 300;
/** Kafka may hand a request to `ingest` again after a crash. That must not bring a message back. */
const REPLAY_WINDOW_SECONDS = 60;
/** A valid MessageGroupId or MessageDeduplicationId. */
const TOKEN = /^[!-~]{1,128}$/;

/** A checked message, ready to publish. */
export interface OutgoingMessage {
  readonly event: PlainEvent;
  readonly deduplication: StoreEntry['deduplication'];
  /** The members of the response by which clients check what has arrived. */
  readonly sums: Readonly<Record<`MD5Of${string}`, string | undefined>>;
}

const sizeOf = ({ MessageBody, MessageAttributes: attributes }: MessageInput): number =>
  Buffer.byteLength(MessageBody) + sizeOfAttributes(attributes);

function requireToken(name: string, value: string | undefined): void {
  if (value !== undefined && !TOKEN.test(value))
    throw invalidValue(
      name,
      value,
      `${name} can only include alphanumeric and punctuation characters. 1 to 128 in length.`,
    );
}

/** @throws SqsError if a parameter is missing or forbidden for the queue's type */
function requireFitsType({ isFifo, metadata }: Queue, input: MessageInput): void {
  const { DelaySeconds, MessageGroupId, MessageDeduplicationId: id } = input;
  const reason = 'The request include parameter that is not valid for this queue type.';
  if (!isFifo) {
    if (id !== undefined) throw invalidValue('MessageDeduplicationId', id, reason);
    return;
  }
  if (MessageGroupId === undefined) throw missing('MessageGroupId');
  if (DelaySeconds) throw invalidValue('DelaySeconds', DelaySeconds, reason);
  if (id === undefined && metadata?.attributes['ContentBasedDeduplication'] !== 'true')
    throw invalid(
      'The queue should either have ContentBasedDeduplication enabled or MessageDeduplicationId provided explicitly',
    );
}

/** @throws SqsError for the faults with which SQS refuses a whole batch */
export function requireSendableBatch(queue: Queue, entries: readonly MessageInput[]): void {
  const bytes = entries.reduce((sum, entry) => sum + sizeOf(entry), 0);
  if (bytes > MAX_MESSAGE_BYTES)
    throw new SqsError(
      'BatchRequestTooLong',
      `Batch requests cannot be longer than ${MAX_MESSAGE_BYTES} bytes. You have sent ${bytes} bytes.`,
    );
  if (!queue.isFifo) return;
  for (const entry of entries) {
    if (entry.MessageGroupId === undefined) throw invalid(missing('MessageGroupId').message);
    requireFitsType(queue, entry);
  }
}

function requireSendable(queue: Queue, input: MessageInput): void {
  if (input.MessageBody === '') throw missing('MessageBody');
  const most = maxMessageSizeOf(queue);
  if (sizeOf(input) > most)
    throw invalid(
      `One or more parameters are invalid. Reason: Message must be shorter than ${most} bytes.`,
    );
  if (!hasValidCharacters(input.MessageBody))
    throw new SqsError(
      'InvalidMessageContents',
      'Invalid characters found. Valid unicode characters are #x9 | #xA | #xD | #x20 to #xD7FF | #xE000 to #xFFFD | #x10000 to #x10FFFF',
    );
  const { DelaySeconds = 0 } = input;
  if (DelaySeconds < 0 || DelaySeconds > 900)
    throw invalidValue('DelaySeconds', DelaySeconds, 'DelaySeconds must be >= 0 and <= 900.');
  requireToken('MessageGroupId', input.MessageGroupId);
  requireToken('MessageDeduplicationId', input.MessageDeduplicationId);
  requireFitsType(queue, input);
  for (const [name, { DataType, StringValue = '' }] of Object.entries(
    input.MessageSystemAttributes ?? {},
  ))
    if (name !== 'AWSTraceHeader' || DataType !== 'String' || StringValue.length > 1_024)
      throw invalid(
        'The only message system attribute is AWSTraceHeader, a String of at most 1024 characters.',
      );
}

/** @throws SqsError if the topic would take an event, but this queue would never get it */
function requireArrival({ name, subscription }: Queue, event: CloudEvent): void {
  const { tenant, filters } = subscription;
  const { filter } = filters.at(-1)!;
  if (tenant !== null && event.tenant !== tenant)
    throw invalid(`The queue ${name} belongs to another tenant than the message.`);
  if (filter !== null && !compileFilter(filter)(event))
    throw invalid(
      `The filter of the queue ${name} does not match the message. The message attribute ce-type sets its type.`,
    );
}

/** Undoes percent-encoding (RFC 3986), which gocloud.dev applies to every attribute's value. */
const percentDecoded = (text: string): string =>
  text.replaceAll(/(?:%[\da-f]{2})+/gi, (run) =>
    Buffer.from(run.replaceAll('%', ''), 'hex').toString(),
  );

/** A message's tenant. @throws SqsError if its ce-tenant can mean two tenants */
function tenantOf({ subscription: { tenant } }: Queue, attributes: MessageAttributes | undefined) {
  const given = textIn(attributes, 'ce-tenant');
  if (given === undefined || percentDecoded(given) === tenant) return tenant ?? undefined;
  if (tenant !== null || percentDecoded(given) === given) return given;
  throw invalid(
    'The message attribute ce-tenant looks percent-encoded, so it can mean two tenants. Send it unencoded, or to a queue of its tenant.',
  );
}

/** A message's payload and its type. @throws SqsError if a receive would return another body */
function contentOf(body: Buffer, attributes: MessageAttributes | undefined) {
  const given = textIn(attributes, 'ce-datacontenttype');
  if (given === undefined)
    return { type: CONTENT_TYPE, data: EventData.received(body, CONTENT_TYPE) };
  const type = given.includes('/') ? given : percentDecoded(given);
  const base64 = textIn(attributes, TRANSFER_ENCODING) === 'base64' && body.toString();
  const data = EventData.received(base64 ? Buffer.from(base64, 'base64') : body, type);
  const fits = data.kind === 'bytes' ? data.bytes.toString('base64') === base64 : !base64;
  if (fits) return { type, data };
  throw invalid(
    `The body does not fit its ce-datacontenttype. Send valid JSON or text as it is, and other data in base64 with the message attribute ${TRANSFER_ENCODING}: base64.`,
  );
}

/**
 * Checks a message, and makes its event.
 * @param id a new UUID, which becomes the MessageId
 * @throws SqsError
 */
export function outgoingMessage(queue: Queue, input: MessageInput, id: string): OutgoingMessage {
  requireSendable(queue, input);
  const { subscription, metadata } = queue;
  const body = Buffer.from(input.MessageBody);
  const attributes = checkMessageAttributes(input.MessageAttributes);
  const system = checkMessageAttributes(input.MessageSystemAttributes);
  const extensions: Record<string, ExtensionValue> = {};
  let deduplication = { key: id, windowSeconds: REPLAY_WINDOW_SECONDS };
  if (attributes) extensions[ATTRIBUTES] = encodeAttributes(attributes);
  if (system) extensions[TRACE_HEADER] = system['AWSTraceHeader']!.StringValue!;
  if (queue.isFifo) {
    const own = input.MessageDeduplicationId ?? hash('sha256', body);
    const scope =
      metadata?.attributes['DeduplicationScope'] === 'messageGroup' ? input.MessageGroupId : '';
    extensions[DEDUPLICATION_ID] = own;
    deduplication = {
      key: `${subscription.uid} ${metadata?.purges ?? 0} ${scope} ${own}`,
      windowSeconds: FIFO_WINDOW_SECONDS,
    };
  } else if (input.DelaySeconds !== undefined) extensions['delayseconds'] = input.DelaySeconds;
  const content = contentOf(body, attributes);
  const event: PlainEvent = {
    specversion: '1.0',
    id,
    source: SOURCE_PREFIX + queue.name,
    type: textIn(attributes, 'ce-type') ?? 'sqs.message',
    datacontenttype: content.type,
    partitionkey: input.MessageGroupId,
    // A tenant's key sees only its tenant's queues, and those refuse another tenant below.
    tenant: tenantOf(queue, attributes),
    extensions,
    data: content.data,
  };
  requireArrival(queue, event);
  const sums = {
    MD5OfMessageBody: hash('md5', body),
    MD5OfMessageAttributes: attributes && md5OfAttributes(attributes),
    MD5OfMessageSystemAttributes: system && md5OfAttributes(system),
  };
  return { event, deduplication, sums };
}

/** It rises within a message group. All have 20 digits, so they also compare as text. */
export const sequenceNumberOf = (offset: number): string => `1${String(offset).padStart(19, '0')}`;

const textOf = ({ attributes }: LeasedJob, name: string): string | undefined =>
  (attributes[name] as ExtensionValue | undefined)?.toString();

/** The id of the queue in which a message has become a dead letter, if it has. */
export const deadLetterSourceOf = (message: LeasedJob): string | undefined =>
  textOf(message, DEAD_LETTER_SOURCE);

const isFromSqs = (message: LeasedJob): boolean =>
  textOf(message, 'source')!.startsWith(SOURCE_PREFIX) && MESSAGE_ID.test(textOf(message, 'id')!);

/** Whether a client has sent a message to this queue or topic, or to the queue in which it failed. */
function isAsSent(message: LeasedJob, { name, subscription }: Queue): boolean {
  if (!isFromSqs(message)) return false;
  const sentTo = textOf(message, 'source')!.slice(SOURCE_PREFIX.length);
  const failedIn = deadLetterSourceOf(message);
  return sentTo === (failedIn ?? name) || idOf(sentTo) === (failedIn ?? subscription.topic);
}

/**
 * A message keeps the id that SendMessage has returned. Any other event can be stored twice, so it
 * gets a UUID of version 8 (RFC 9562) that also follows from its position.
 */
function messageIdOf(message: LeasedJob, queue: Queue): string {
  const { tenant, source, id } = message.attributes;
  if (isAsSent(message, queue)) return id as string;
  return hash(
    'sha256',
    JSON.stringify([tenant, source, id, message.partition, message.offset]),
  ).replace(/^(.{8})(.{4})(.{3})(.{3})(.{12}).*/, '$1-$2-8$3-8$4-$5');
}

/** The body is only the payload, so another event brings its main attributes along. */
function messageAttributesOf(message: LeasedJob, id: string): MessageAttributes {
  const own = { ...decodeAttributes(textOf(message, ATTRIBUTES)) };
  const set = (name: string, StringValue: string | undefined): void => {
    if (StringValue === undefined) delete own[name];
    else own[name] = { DataType: 'String', StringValue };
  };
  const show = (name: string): void => set(`ce-${name}`, textOf(message, name));
  // Workers rely on the tenant and on Millrace's own sources, so a sender's claim does not count.
  show('tenant');
  const claim = own['ce-source'];
  if (
    claim &&
    (claim.StringValue === undefined || isReservedSource(percentDecoded(claim.StringValue)))
  )
    show('source');
  if (message.encoding === 'base64') set(TRANSFER_ENCODING, 'base64');
  if (isFromSqs(message)) {
    if (id !== message.attributes['id'] && !own['ce-id']) show('id');
    return own;
  }
  SHOWN_OF_EVENT.forEach(show);
  if (message.data && !own['ce-datacontenttype'])
    set(
      'ce-datacontenttype',
      EventData.received(Buffer.from(message.data, message.encoding)).impliedType,
    );
  return own;
}

/** The parts of messages that a receive asks for. */
export interface MessageView {
  readonly queue: Queue;
  readonly systemNames: readonly string[];
  readonly attributeNames: readonly string[];
  /** The ARN of the queue with an id; undefined: the caller cannot see one. */
  readonly arnOfId: (id: string) => string | undefined;
}

/** An event's text as an id that a worker can send on. */
const tokenOf = (text: string | undefined): string | undefined =>
  text === undefined || TOKEN.test(text) ? text : hash('sha256', text);

function systemAttributesOf(message: LeasedJob, id: string, { queue, arnOfId }: MessageView) {
  const { name, isFifo } = queue;
  // Clients expect a group by the queue's name. An event without a key waits for no other.
  const ownGroup = name.endsWith('.fifo') ? id : undefined;
  const source = deadLetterSourceOf(message);
  const earlier = /^\d{1,9}$/.exec(textOf(message, DEAD_LETTER_DELIVERIES) ?? '')?.[0] ?? 0;
  // A dead letter keeps the time at which it was first sent.
  const sentAt = isFromSqs(message) && Date.parse(textOf(message, 'time') ?? '');
  return {
    SenderId: ACCOUNT,
    SentTimestamp: String(sentAt || message.timestamp),
    ApproximateReceiveCount: String(message.deliveryCount + Number(earlier)),
    ApproximateFirstReceiveTimestamp: String(message.firstDeliveredAt),
    MessageGroupId: tokenOf(textOf(message, 'partitionkey')) ?? ownGroup,
    MessageDeduplicationId: isFifo ? (tokenOf(textOf(message, DEDUPLICATION_ID)) ?? id) : undefined,
    SequenceNumber: isFifo ? sequenceNumberOf(message.offset) : undefined,
    AWSTraceHeader: textOf(message, TRACE_HEADER),
    DeadLetterQueueSourceArn: source && arnOfId(source),
  };
}

/** A message in the response of ReceiveMessage. */
export function receivedMessage(message: LeasedJob, view: MessageView): object {
  const { systemNames, attributeNames } = view;
  const MessageId = messageIdOf(message, view.queue);
  const Body = message.data ?? '';
  const attributes =
    attributeNames.length > 0
      ? selectMessageAttributes(messageAttributesOf(message, MessageId), attributeNames)
      : undefined;
  return {
    MessageId,
    ReceiptHandle: message.receipt,
    Body,
    MD5OfBody: hash('md5', Body),
    Attributes:
      systemNames.length > 0
        ? selectAttributes(systemAttributesOf(message, MessageId, view), systemNames)
        : undefined,
    MessageAttributes: attributes,
    MD5OfMessageAttributes: attributes && md5OfAttributes(attributes),
  };
}

/**
 * The event that a move task publishes. As in SQS, it is a new message.
 * @param id a new UUID; with the former id, a topic's deduplication would drop the event
 * @throws SqsError, EventError
 */
export function movedEvent(message: LeasedJob, destination: Queue, id: string): CloudEvent {
  const attributes: Record<string, unknown> = { ...message.attributes, id };
  for (const name of [DEAD_LETTER_SOURCE, DEAD_LETTER_DELIVERIES, 'delayseconds'])
    delete attributes[name];
  if (isFromSqs(message)) delete attributes['time'];
  const { data, encoding } = message;
  const payload = data === undefined ? data : Buffer.from(data, encoding);
  const event = checkingEventOf()({ attributes }, payload);
  requireArrival(destination, event);
  return event;
}
