/** Turns SQS's messages into events, and events into SQS's messages. */
import { hash } from 'node:crypto';

import type { CloudEvent, ExtensionValue, PlainEvent } from '#common/events/cloud-event.js';
import { DEAD_LETTER_DELIVERIES, DEAD_LETTER_SOURCE } from '#common/events/dead-letter.js';
import { EventData } from '#common/events/event-data.js';
import { compileFilter } from '#common/events/filter/compile-filter.js';
import type { StoreEntry } from '#kafka/contracts/ingest.contracts.js';
import type { LeasedMessage } from '#kafka/contracts/lease-shapes.js';
import { eventOf } from '#shared/publishing/attached-events.js';
import {
  checkMessageAttributes,
  decodeAttributes,
  encodeAttributes,
  hasValidCharacters,
  md5OfAttributes,
  selectMessageAttributes,
  sizeOfAttributes,
  type MessageAttributes,
} from './message-attributes.js';
import { MAX_MESSAGE_BYTES, maxMessageSizeOf, selectAttributes } from './queue-attributes.js';
import { ACCOUNT, type Queue } from './queue.js';
import type { MessageInput } from './requests.js';
import { invalid, invalidValue, missing, SqsError } from './sqs.errors.js';

const SOURCE_PREFIX = '/sqs/';
const CONTENT_TYPE = 'text/plain';
const ATTRIBUTES = 'sqsattributes';
const DEDUPLICATION_ID = 'sqsdeduplicationid';
const TRACE_HEADER = 'awstraceheader';
const FIFO_WINDOW_SECONDS = 300;
/** Kafka may hand a request to `ingest` again after a crash. That must not bring a message back. */
const REPLAY_WINDOW_SECONDS = 60;
const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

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
  if (value !== undefined && !/^[!-~]{1,128}$/.test(value))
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
  const event: PlainEvent = {
    specversion: '1.0',
    id,
    source: SOURCE_PREFIX + queue.name,
    type: attributes?.['ce-type']?.StringValue ?? 'sqs.message',
    datacontenttype: CONTENT_TYPE,
    partitionkey: input.MessageGroupId,
    tenant: subscription.tenant ?? undefined,
    extensions,
    data: EventData.received(body, CONTENT_TYPE),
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

const textOf = ({ attributes }: LeasedMessage, name: string): string | undefined =>
  (attributes[name] as ExtensionValue | undefined)?.toString();

/** The id of the queue in which a message has become a dead letter, if it has. */
export const deadLetterSourceOf = (message: LeasedMessage): string | undefined =>
  textOf(message, DEAD_LETTER_SOURCE);

const isFromSqs = (message: LeasedMessage): boolean =>
  textOf(message, 'source')!.startsWith(SOURCE_PREFIX) && UUID.test(textOf(message, 'id')!);

/** Another event gets a UUID of version 8 (RFC 9562). It is the same in a dead-letter queue. */
function messageIdOf(message: LeasedMessage): string {
  const { tenant, source, id } = message.attributes;
  if (isFromSqs(message)) return id as string;
  return hash('sha256', JSON.stringify([tenant, source, id])).replace(
    /^(.{8})(.{4})(.{3})(.{3})(.{12}).*/,
    '$1-$2-8$3-8$4-$5',
  );
}

/** The body is only the payload, so another event brings its main attributes along. */
function messageAttributesOf(message: LeasedMessage): MessageAttributes {
  const own = { ...decodeAttributes(textOf(message, ATTRIBUTES)) };
  const add = (name: string, StringValue: string | undefined): void => {
    if (StringValue === undefined) delete own[name];
    else own[name] = { DataType: 'String', StringValue };
  };
  // Workers rely on the tenant, so no sender can choose it.
  add('ce-tenant', textOf(message, 'tenant'));
  if (message.encoding === 'base64') add('content-transfer-encoding', 'base64');
  if (!isFromSqs(message))
    for (const name of ['id', 'source', 'type', 'subject'])
      add(`ce-${name}`, textOf(message, name));
  return own;
}

/** The parts of messages that a receive asks for. */
export interface MessageView {
  readonly isFifo: boolean;
  readonly systemNames: readonly string[];
  readonly attributeNames: readonly string[];
  /** The ARN of the queue with an id; undefined: the caller cannot see one. */
  readonly arnOfId: (id: string) => string | undefined;
}

function systemAttributesOf(message: LeasedMessage, { isFifo, arnOfId }: MessageView) {
  const source = deadLetterSourceOf(message);
  const earlier = /^\d{1,9}$/.exec(textOf(message, DEAD_LETTER_DELIVERIES) ?? '')?.[0] ?? 0;
  // A dead letter keeps the time at which it was first sent.
  const sentAt = isFromSqs(message) && Date.parse(textOf(message, 'time') ?? '');
  return {
    SenderId: ACCOUNT,
    SentTimestamp: String(sentAt || message.timestamp),
    ApproximateReceiveCount: String(message.deliveryCount + Number(earlier)),
    ApproximateFirstReceiveTimestamp: String(message.firstDeliveredAt),
    MessageGroupId: textOf(message, 'partitionkey'),
    MessageDeduplicationId: textOf(message, DEDUPLICATION_ID),
    SequenceNumber: isFifo ? sequenceNumberOf(message.offset) : undefined,
    AWSTraceHeader: textOf(message, TRACE_HEADER),
    DeadLetterQueueSourceArn: source && arnOfId(source),
  };
}

/** A message in the response of ReceiveMessage. */
export function receivedMessage(message: LeasedMessage, view: MessageView): object {
  const { systemNames, attributeNames } = view;
  const Body = message.data ?? '';
  const attributes =
    attributeNames.length > 0
      ? selectMessageAttributes(messageAttributesOf(message), attributeNames)
      : undefined;
  return {
    MessageId: messageIdOf(message),
    ReceiptHandle: message.receipt,
    Body,
    MD5OfBody: hash('md5', Body),
    Attributes:
      systemNames.length > 0
        ? selectAttributes(systemAttributesOf(message, view), systemNames)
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
export function movedEvent(message: LeasedMessage, destination: Queue, id: string): CloudEvent {
  const attributes: Record<string, unknown> = { ...message.attributes, id };
  for (const name of [DEAD_LETTER_SOURCE, DEAD_LETTER_DELIVERIES, 'delayseconds'])
    delete attributes[name];
  if (isFromSqs(message)) delete attributes['time'];
  const { data, encoding } = message;
  const event = eventOf({ attributes }, data === undefined ? data : Buffer.from(data, encoding));
  requireArrival(destination, event);
  return event;
}
