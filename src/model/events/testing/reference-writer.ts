/**
 * The plainest way to write an event: with strings, `JSON.parse` and `JSON.stringify`. The writer
 * must produce the same bytes.
 */
import { isUtf8 } from 'node:buffer';
import { createHash } from 'node:crypto';
import { knownAttributes, type CloudEvent } from '../cloud-event.js';
import { contentClassOf } from '../content-type.js';
import type { DataKind } from '../event-data.js';
import type { EventPosition } from '../event-envelope.js';
import { showHeaders } from '../record-headers.js';
import { recordTime } from '../record-time.js';

const impliedTypes: Readonly<Record<DataKind, string>> = {
  json: 'application/json',
  text: 'text/plain; charset=utf-8',
  bytes: 'application/octet-stream',
};

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function kindOf({ data, datacontenttype }: CloudEvent): DataKind | undefined {
  if (data === undefined) return undefined;
  const declared = contentClassOf(datacontenttype);
  if (declared === 'binary' || !isUtf8(data.bytes)) return 'bytes';
  const text = data.bytes.toString('utf8');
  if (declared === 'text') return 'text';
  if (declared === 'json') return isJson(text) ? 'json' : 'bytes';
  if (/^\s*[[{]/.test(text) && isJson(text)) return 'json';
  // oxlint-disable-next-line no-control-regex -- the pattern searches for them
  return /[\0-\x08\x0e-\x1a\x1c-\x1f]/.test(text) ? 'bytes' : 'text';
}

function dataMember(bytes: Buffer, kind: DataKind): string {
  if (kind === 'bytes') return `,"data_base64":"${bytes.toString('base64')}"`;
  const text = bytes.toString('utf8');
  return `,"data":${kind === 'json' ? text : JSON.stringify(text)}`;
}

/** The text that `writeEvent` must write. */
export function referenceText(
  event: CloudEvent,
  { singleLine = false, messageId }: { singleLine?: boolean; messageId?: string } = {},
): string {
  const kind = kindOf(event);
  const json: Record<string, unknown> = {};
  for (const name of knownAttributes) json[name] = event[name];
  json['datacontenttype'] ??= kind && impliedTypes[kind];
  Object.assign(json, event.extensions, messageId && { millracemessageid: messageId });
  const member = kind === undefined ? '' : dataMember(event.data!.bytes, kind);
  const data = singleLine ? member.replace(/[\r\n]+/g, ' ') : member;
  return `${JSON.stringify(json).slice(0, -1)}${data}}`;
}

/** The id that `messageId` must return. */
export function referenceId(topic: string, { tenant = '', source, id }: CloudEvent): string {
  const parts = `${topic.length}:${topic}${tenant.length}:${tenant}${source.length}:${source}${id}`;
  const bits = [...createHash('sha256').update(parts).digest()]
    .map((byte) => byte.toString(2).padStart(8, '0'))
    .join('');
  const groups = bits.match(/.{5}/g)!.slice(0, 26);
  return `msg_${groups.map((five) => 'abcdefghijklmnopqrstuvwxyz234567'[parseInt(five, 2)]).join('')}`;
}

function storedMembers(event: CloudEvent, storedAtMs: number): string {
  const storedAt = `"storedAt":${JSON.stringify(recordTime(storedAtMs) ?? null)},`;
  const json = kindOf(event) === 'json' ? event.data!.bytes.toString('utf8') : '';
  return /[\r\n]/.test(json) ? `${storedAt}"dataText":${JSON.stringify(json)},` : storedAt;
}

function keyMembers({ partitionkey: key, extensions }: CloudEvent): string {
  const { partitionkeybase64: keyBase64, millracetombstone: tombstone } = extensions;
  return JSON.stringify({ key, keyBase64, tombstone }).slice(1, -1).replace(/.$/s, '$&,');
}

/** The text that `writeEnvelope` must write. */
export function referenceEnvelope(event: CloudEvent, position: EventPosition): string {
  const { topic, partition, offset, headers = [] } = position;
  const id = position.messageId ?? referenceId(topic, event);
  const text = referenceText(event, { singleLine: true });
  const more = headers.length === 0 ? '' : `"headers":${JSON.stringify(showHeaders(headers))},`;
  const stored = position.storedAtMs === undefined ? '' : storedMembers(event, position.storedAtMs);
  return `"messageId":"${id}","topic":"${topic}","partition":${partition},"offset":${offset},${keyMembers(event)}${stored}${more}"event":${text}`;
}
