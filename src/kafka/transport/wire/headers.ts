import type { RecordHeader } from '#model/log/log-record.js';

/**
 * Headers as plain text. Values that look like JSON or a number stay text. The last value of a
 * repeated header counts, as in Kafka's `lastHeader`.
 */
export const textHeaders = (headers: readonly RecordHeader[]): Readonly<Record<string, string>> =>
  Object.fromEntries(headers.map(({ name, value }) => [name, value.toString('utf8')]));

/** Text as headers of a record, without undefined values. */
export const recordHeaders = (
  headers: Readonly<Record<string, string | undefined>>,
): readonly RecordHeader[] =>
  Object.entries(headers).flatMap(([name, text]) =>
    text === undefined ? [] : [{ name, value: Buffer.from(text) }],
  );

/**
 * Names of headers between modules, and between Millrace and other programs. The `kafka_…` names
 * are those of Nest's Kafka client, so any Nest service, or a few lines of plain kafkajs, can send
 * a public command.
 */
export const headerNames = {
  /** The sender of a request chooses it, and the reply contains the same. */
  correlationId: 'kafka_correlationId',
  /** Topic for the reply. */
  replyTopic: 'kafka_replyTopic',
  /** Partition of the reply topic; optional. */
  replyPartition: 'kafka_replyPartition',
  /** In a reply: the error as JSON `{code, kind, message, details}`. */
  error: 'kafka_nest-err',
  /** In a reply: marks the last one. */
  disposed: 'kafka_nest-is-disposed',
  /** In a reply that takes several records: `0/3` is the first of three. */
  part: 'millrace-part',
  /** Unix milliseconds after which a request must not be executed. */
  deadline: 'millrace-deadline',
  /** The contract of a request in a module's shared topic. */
  contract: 'millrace-contract',
  /** `Bearer mr_…`, for public commands. */
  authorization: 'authorization',
  /** The uid of the key for which a module sends a public command. It counts only if signed. */
  onBehalfOf: 'millrace-on-behalf-of',
  /** W3C Trace Context: the span that has sent a request. */
  traceparent: 'traceparent',
  /** HMAC of a module's request, a report or an authenticated state record. */
  signature: 'millrace-signature',
  /** Unique id of an event. The inbox drops duplicates. */
  messageId: 'millrace-message-id',
  /** Version of the entity. A tombstone has no other place for it. */
  version: 'millrace-version',
} as const;
