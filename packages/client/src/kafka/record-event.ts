/** The event that Millrace makes of a Kafka record, without its data, and its message id. Pure. */
import { isUtf8 } from 'node:buffer';
import { hash } from 'node:crypto';

import { NOT_TEXT, type CloudEvent } from '../events/events.js';
import type { Naming } from './handover.js';
import { attributesByRules, EVENT_FORMAT, FRAME_BYTES } from './record-attributes.js';
import type { KafkaMessage, TopicPartition } from './session.js';

const BASE32 = 'abcdefghijklmnopqrstuvwxyz234567';
const NOT_IN_URI = /[^\w\-.~!$&'()*+,;=%:@/?#[\]]|%(?![\da-f]{2})/i;
const JSON_FORMAT = /^\s*[^;]*[/+]json\s*(;|$)/i;
const CAUSE_HEADER = /^millrace-(correlationid|causationid|causationsubscription)$/;

type Attributes = Record<string, unknown>;

/**
 * The message id that Millrace gives an event. A record does not carry it.
 * @internal
 */
export function messageIdOf(
  topic: string,
  { tenant = '', source, id }: Pick<CloudEvent, 'tenant' | 'source' | 'id'>,
): string {
  const scope = [topic, tenant, source].map((part) => `${part.length}:${part}`).join('');
  const first130Bits = BigInt(`0x${hash('sha256', scope + id)}`) >> 126n;
  const digits = first130Bits.toString(32).padStart(26, '0');
  return `msg_${digits.replaceAll(/./g, (digit) => BASE32[Number.parseInt(digit, 32)]!)}`;
}

/** Millrace leaves out an attribute that breaks a rule of CloudEvents. */
function isValid(name: string, value: unknown): boolean {
  if (!/^[a-z\d]+$/.test(name) || name === 'data') return false;
  const needsText = /^(id|source|type|subject|tenant|partitionkey)$/.test(name);
  if (typeof value !== 'string') return !needsText && typeof value !== 'object';
  if (NOT_TEXT.test(value) || (needsText && value === '')) return false;
  return name !== 'source' || !NOT_IN_URI.test(value);
}

/** The attributes of an event that the value holds as a whole. */
function envelopeOf(value: Buffer, contentType = ''): Attributes | undefined {
  const mayBeFramed = contentType === '' || JSON_FORMAT.test(contentType);
  const json = value.subarray(value[0] === 0 && mayBeFramed ? FRAME_BYTES : 0);
  if (!(EVENT_FORMAT.test(contentType) || json.includes('"specversion"')) || !isUtf8(json))
    return undefined;
  let event: Attributes | null;
  try {
    event = JSON.parse(json.toString()) as Attributes | null;
  } catch {
    // Then it is plain data.
    return undefined;
  }
  const hasNames = ['id', 'source', 'type'].every((name) => typeof event?.[name] === 'string');
  if (!hasNames || event!['specversion'] !== '1.0') return undefined;
  return Object.fromEntries(Object.entries(event!).filter((each) => isValid(...each)));
}

/**
 * @param naming unknown if no member has ever reached Millrace. The id of a record that has none of
 *   its own then differs from the one that Millrace gives it, but is just as unique.
 */
export function eventOf(
  { topic, partition }: TopicPartition,
  message: KafkaMessage,
  naming: Naming | undefined,
): CloudEvent {
  const { key, value, offset, timestamp, headers = {} } = message;
  const [own, cause, trace]: [Attributes, Attributes, Attributes] = [{}, {}, {}];
  let [isBinary, contentType]: [boolean, string | undefined] = [false, undefined];
  const all = Object.entries(headers).flatMap(([name, given]) =>
    [given].flat().map((each) => ({ name, value: Buffer.from(each ?? '') })),
  );
  for (const { name: header, value: bytes } of all) {
    if (!isUtf8(bytes)) continue;
    const [text, lower] = [bytes.toString(), header.toLowerCase()];
    const link = CAUSE_HEADER.exec(lower)?.[1];
    if (lower === 'content-type') contentType = text;
    else if (lower === 'traceparent' || lower === 'tracestate') trace[lower] = text;
    else if (link && isValid(link, text)) cause[link] = text;
    if (!header.startsWith('ce_') || naming?.ignoresHeaders) continue;
    isBinary = true;
    if (isValid(header.slice(3), text)) own[header.slice(3)] = text;
  }
  const leaderEpoch = message.batchContext?.partitionLeaderEpoch ?? message.leaderEpoch ?? -1;
  const record = { offset: Number(offset), leaderEpoch, timestamp: Number(timestamp), value };
  const mayBeWhole = value && (!isBinary || EVENT_FORMAT.test(contentType ?? ''));
  const byRules = naming?.rules && attributesByRules(naming.rules, record, all);
  const attributes = byRules ?? { ...(mayBeWhole && envelopeOf(value, contentType)), ...own };
  const keyText = key && isUtf8(key) && key.toString();
  const time = new Date(Number(timestamp));
  return {
    id: `${naming?.topicId ?? timestamp}-${partition}-${leaderEpoch}-${offset}`,
    source: `/topics/${topic}`,
    type: topic,
    ...(!attributes['specversion'] && time.getTime() >= 0 && { time: time.toISOString() }),
    ...(key &&
      (isValid('partitionkey', keyText)
        ? { partitionkey: keyText as string }
        : { partitionkeybase64: key.toString('base64') })),
    ...trace,
    // An event's own cause wins as a whole.
    ...(!('correlationid' in attributes || 'causationid' in attributes) && cause),
    ...attributes,
    specversion: '1.0',
  } as CloudEvent;
}
