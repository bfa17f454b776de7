import { errorName, ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import type { AclOperation } from '../inspect/read-permissions.js';
import {
  LogForbidden,
  LogRequestInvalid,
  LogTooFewBrokers,
  LogTopicExists,
  LogTopicGone,
  LogUnavailable,
  type LogError,
} from '../log.errors.js';

const invalid: ReadonlySet<number> = new Set([
  ErrorCode.INVALID_TOPIC_EXCEPTION,
  ErrorCode.INVALID_PARTITIONS,
  ErrorCode.INVALID_REPLICA_ASSIGNMENT,
  ErrorCode.INVALID_CONFIG,
  ErrorCode.INVALID_REQUEST,
  ErrorCode.POLICY_VIOLATION,
  ErrorCode.TOPIC_DELETION_DISABLED,
]);

/** Converts an error code about a topic; undefined: success. */
export const topicErrorOf = (
  topic: string,
  code: number,
  detail?: string | null,
): LogError | undefined => {
  if (code === ErrorCode.NONE) return undefined;
  if (code === ErrorCode.TOPIC_ALREADY_EXISTS) {
    return new LogTopicExists(`Topic ${topic} already exists.`);
  }
  if (code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || code === ErrorCode.UNKNOWN_TOPIC_ID) {
    return new LogTopicGone(`Topic ${topic} does not exist.`);
  }
  // A broker may send an empty text.
  const reason = `${errorName(code)}${detail ? ` (${detail})` : ''}.`;
  const rejection = `Kafka rejected the request for topic ${topic}: ${reason}`;
  if (code === ErrorCode.INVALID_REPLICATION_FACTOR)
    return new LogTooFewBrokers(
      `${rejection} Start all brokers, or change the replication factor.`,
    );
  return invalid.has(code)
    ? new LogRequestInvalid(rejection)
    : new LogUnavailable(`Kafka cannot serve the request for topic ${topic} now: ${reason}`);
};

/**
 * @param operation the permission that the request needs
 * @throws LogError if one of the results is an error
 */
export const assertSuccess = (
  topic: string,
  operation: AclOperation,
  results: readonly { readonly errorCode: number; readonly errorMessage?: string | null }[],
): void => {
  for (const { errorCode, errorMessage } of results) {
    if (errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED)
      throw new LogForbidden(operation, topic);
    const error = topicErrorOf(topic, errorCode, errorMessage);
    if (error !== undefined) throw error;
  }
};
