import type { LogRecord, RecordHeader } from '#model/log/log-record.js';
import type { ConsumedRecord } from '../server/consumed-record.js';
import { recordHeaders, textHeaders } from '../wire/headers.js';
import { deadLetterIdOf, isDeadLetterId, type ModuleDeadLetter } from './dead-letter.js';

const PREFIX = 'millrace-dead-letter-';

const names = {
  id: `${PREFIX}id`,
  contract: `${PREFIX}contract`,
  topic: `${PREFIX}origin-topic`,
  partition: `${PREFIX}origin-partition`,
  offset: `${PREFIX}origin-offset`,
  timestamp: `${PREFIX}origin-timestamp`,
  code: `${PREFIX}error-code`,
  message: `${PREFIX}error-message`,
  attempts: `${PREFIX}attempts`,
  at: `${PREFIX}at`,
} as const;

const LONGEST_MESSAGE = 1_000;

const isOriginal = ({ name }: RecordHeader): boolean => !name.startsWith(PREFIX);

/** The event's own headers, and those that explain its failure. */
export function toDeadLetterHeaders(
  record: ConsumedRecord,
  contract: string,
  error: { readonly code: string; readonly message: string },
  attempts: number,
): readonly RecordHeader[] {
  const own = recordHeaders({
    [names.id]: deadLetterIdOf(record),
    [names.contract]: contract,
    [names.topic]: record.topic,
    [names.partition]: String(record.partition),
    [names.offset]: String(record.offset),
    [names.timestamp]: String(record.timestamp),
    [names.code]: error.code,
    [names.message]: error.message.slice(0, LONGEST_MESSAGE),
    [names.attempts]: String(attempts),
    [names.at]: String(Date.now()),
  });
  return [...record.rawHeaders.filter(isOriginal), ...own];
}

/** Reads a record of a dead-letter topic; undefined: it is no dead letter. */
export function readDeadLetter({ key, value, headers }: LogRecord): ModuleDeadLetter | undefined {
  const text = textHeaders(headers);
  const id = text[names.id];
  const contract = text[names.contract];
  const topic = text[names.topic];
  const at = Number(text[names.at]);
  // Other programs may write to the topic too.
  const isOurs = id !== undefined && isDeadLetterId(id) && !Number.isNaN(new Date(at).getTime());
  if (!isOurs || contract === undefined || topic === undefined) return undefined;
  const origin = {
    topic,
    partition: Number(text[names.partition]),
    offset: Number(text[names.offset]),
    timestamp: Number(text[names.timestamp]),
  };
  const rawHeaders = headers.filter(isOriginal);
  return {
    id,
    contract,
    origin,
    errorCode: text[names.code] ?? '',
    errorMessage: text[names.message] ?? '',
    attempts: Number(text[names.attempts]),
    at,
    record: { ...origin, key, value, rawHeaders, headers: textHeaders(rawHeaders) },
  };
}
