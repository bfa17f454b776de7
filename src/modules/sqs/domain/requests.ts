/** The input of SQS's actions. As in AWS's JSON protocol, unknown members are ignored. */
import * as s from '#lib/json/schema.js';
import { invalidValue, SqsError } from './sqs.errors.js';

const text = s.optional(s.string());
const integer = s.optional(s.integer());
const names = s.optional(s.array(s.string(), { maxItems: 100 }));
const texts = s.optional(s.record(s.string()));
const QueueUrl = s.string();
const ReceiptHandle = s.string();
const page = { MaxResults: integer, NextToken: text };

const attributeValue = s.object({ DataType: text, StringValue: text, BinaryValue: text });
/** `BinaryValue` is base64. */
export type AttributeValue = s.Infer<typeof attributeValue>;

const message = {
  MessageBody: s.string(),
  DelaySeconds: integer,
  MessageAttributes: s.optional(s.record(attributeValue)),
  MessageSystemAttributes: s.optional(s.record(attributeValue)),
  MessageGroupId: text,
  MessageDeduplicationId: text,
};
/** A message to send. */
export type MessageInput = s.ObjectOf<typeof message>;

/** Go's SDK leaves a timeout of 0 out of a batch. */
const visibility = { ReceiptHandle, VisibilityTimeout: integer };
/** A change of one message's visibility. */
export type VisibilityInput = s.ObjectOf<typeof visibility>;

const batchOf = <Entry extends s.Fields>(entry: Entry) =>
  s.object({ QueueUrl, Entries: s.optional(s.array(s.object({ Id: s.string(), ...entry }))) });

/** The schema of each action's input. */
export const inputSchemas = {
  CreateQueue: s.object({ QueueName: s.string(), Attributes: texts, tags: texts }),
  DeleteQueue: s.object({ QueueUrl }),
  GetQueueUrl: s.object({ QueueName: s.string() }),
  ListQueues: s.object({ QueueNamePrefix: text, ...page }),
  GetQueueAttributes: s.object({ QueueUrl, AttributeNames: names }),
  SetQueueAttributes: s.object({ QueueUrl, Attributes: s.record(s.string()) }),
  PurgeQueue: s.object({ QueueUrl }),
  TagQueue: s.object({ QueueUrl, Tags: texts }),
  UntagQueue: s.object({ QueueUrl, TagKeys: names }),
  ListQueueTags: s.object({ QueueUrl }),
  SendMessage: s.object({ QueueUrl, ...message }),
  SendMessageBatch: batchOf(message),
  ReceiveMessage: s.object({
    QueueUrl,
    MaxNumberOfMessages: integer,
    VisibilityTimeout: integer,
    WaitTimeSeconds: integer,
    AttributeNames: names,
    MessageSystemAttributeNames: names,
    MessageAttributeNames: names,
  }),
  DeleteMessage: s.object({ QueueUrl, ReceiptHandle }),
  DeleteMessageBatch: batchOf({ ReceiptHandle }),
  ChangeMessageVisibility: s.object({ QueueUrl, ...visibility }),
  ChangeMessageVisibilityBatch: batchOf(visibility),
  ListDeadLetterSourceQueues: s.object({ QueueUrl, ...page }),
  StartMessageMoveTask: s.object({
    SourceArn: s.string(),
    DestinationArn: text,
    MaxNumberOfMessagesPerSecond: integer,
  }),
  ListMessageMoveTasks: s.object({ SourceArn: s.string(), MaxResults: integer }),
  CancelMessageMoveTask: s.object({ TaskHandle: s.string() }),
};

/** An action that Millrace supports. */
export type Action = keyof typeof inputSchemas;

/** The input of an action. */
export type Input<Of extends Action> = s.Infer<(typeof inputSchemas)[Of]>;

/** @returns the value @throws SqsError if it lies outside the range */
export function requireRange(name: string, value: number, least: number, most: number): number {
  if (value >= least && value <= most) return value;
  const range = least === 0 ? `>= 0 and <= ${most}` : `between ${least} and ${most}`;
  throw invalidValue(name, value, `Must be ${range}, if provided.`);
}

/** The form of a MessageId: a UUID. */
export const MESSAGE_ID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

/**
 * Clients use a MessageId as an entry's id, and may hold two deliveries with one MessageId. Unlike
 * SQS, Millrace accepts both, because all other messages of the batch would run again.
 * @throws SqsError unless a batch has 1 to 10 entries with valid and otherwise distinct ids
 */
export function requireBatch(
  action: Action,
  entries: readonly { readonly Id: string; readonly ReceiptHandle?: string }[],
): void {
  const { length } = entries;
  if (length === 0)
    throw new SqsError(
      'EmptyBatchRequest',
      `There should be at least one ${action}RequestEntry in the request.`,
    );
  if (length > 10)
    throw new SqsError(
      'TooManyEntriesInBatchRequest',
      `Maximum number of entries per request are 10. You have sent ${length}.`,
    );
  const seen = new Set<string>();
  for (const { Id, ReceiptHandle: handle } of entries) {
    if (!/^[\w-]{1,80}$/.test(Id))
      throw new SqsError(
        'InvalidBatchEntryId',
        'A batch entry id can only contain alphanumeric characters, hyphens and underscores. It can be at most 80 letters long.',
      );
    const key = action !== 'SendMessageBatch' && MESSAGE_ID.test(Id) ? `${Id} ${handle}` : Id;
    if (seen.has(key)) throw new SqsError('BatchEntryIdsNotDistinct', `Id ${Id} repeated.`);
    seen.add(key);
  }
}

/** A page of queues' names. As in SQS, only a request with MaxResults gets a token. @throws SqsError */
export function pageOf(
  all: readonly string[],
  { MaxResults, NextToken = '' }: s.ObjectOf<typeof page>,
): { readonly names: readonly string[]; readonly NextToken?: string } {
  const limit = requireRange('MaxResults', MaxResults ?? 1_000, 1, 1_000);
  const after = Buffer.from(NextToken, 'base64url').toString();
  if (Buffer.from(after).toString('base64url') !== NextToken)
    throw invalidValue('NextToken', NextToken, 'No list has returned it.');
  const rest = all.filter((name) => name > after).sort();
  const found = rest.slice(0, limit);
  if (MaxResults === undefined || rest.length <= limit) return { names: found };
  return { names: found, NextToken: Buffer.from(found.at(-1)!).toString('base64url') };
}
