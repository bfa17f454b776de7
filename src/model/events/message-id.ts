import { hash } from 'node:crypto';
import type { CloudEvent } from './cloud-event.js';
import { EventView, indexOf, type StoredText } from './codec/event-view.js';

/** The attributes that identify an event. */
type Identity = Pick<CloudEvent, 'tenant' | 'source' | 'id'>;

const PREFIX = 'msg_';
const CHARACTERS = 26;
const alphabet = Buffer.from('abcdefghijklmnopqrstuvwxyz234567');
const result = Buffer.from(PREFIX.padEnd(PREFIX.length + CHARACTERS));

/** Writes the first 130 bits of latin1 text in base32 (RFC 4648, lower case) into `result`. */
function base32(latin1: string): Buffer {
  let bits = 0;
  let held = 0;
  for (let at = PREFIX.length, index = 0; at < result.length; at += 1) {
    if (bits < 5) {
      held = ((held << 8) | latin1.charCodeAt(index++)) & 0xfff;
      bits += 8;
    }
    bits -= 5;
    result[at] = alphabet[(held >>> bits) & 31]!;
  }
  return result;
}

/** The input of the hash. Slicing costs a tenth of the hash, so each length is sliced once. */
const input = Buffer.alloc(1024);
const slices = Array.from<Buffer | undefined>({ length: input.length });

/** `input` starts with these parts. Neighbouring events mostly share them. */
let scope = { topic: '', tenant: '', source: '', bytes: Buffer.from('0:0:0:') };
scope.bytes.copy(input);

function scopeBytes(topic: string, tenant: string, source: string): Buffer {
  if (topic !== scope.topic || tenant !== scope.tenant || source !== scope.source) {
    const text = `${topic.length}:${topic}${tenant.length}:${tenant}${source.length}:${source}`;
    scope = { topic, tenant, source, bytes: Buffer.from(text) };
    scope.bytes.copy(input);
  }
  return scope.bytes;
}

function hashInput(head: Buffer, id: StoredText): Buffer {
  const length = head.length + (typeof id === 'string' ? Buffer.byteLength(id) : id.length);
  if (length >= input.length) return Buffer.concat([head, Buffer.from(id.toString())]);
  if (typeof id === 'string') input.write(id, head.length);
  else {
    const { buffer, start } = id;
    for (let to = head.length, from = start; to < length; to += 1) input[to] = buffer[from++]!;
  }
  return (slices[length] ??= input.subarray(0, length));
}

/** The bytes of `messageId`. The next call overwrites them. */
export function messageIdBytes(topic: string, event: Identity): Buffer {
  const head = scopeBytes(topic, event.tenant ?? '', event.source);
  const id = event instanceof EventView ? event.stored[indexOf.id]! : event.id;
  // Latin1 text, because creating a Buffer costs more than the hash.
  return base32(hash('sha256', hashInput(head, id), 'binary'));
}

/**
 * The id that every delivery of an event carries, including automatic and manual retries, replays
 * and events that the publisher repeats. CloudEvents ids alone are unique only per source, and
 * tenants choose their sources and ids independently. No tenant has an empty name.
 * @returns `msg_` and 26 characters a-z2-7: 130 bits of SHA-256 over topic, tenant and source, each
 *   after its length in UTF-16 code units, and the id
 */
export const messageId = (topic: string, event: Identity): string =>
  messageIdBytes(topic, event).toString('latin1');

/** Whether a text has the form of a message id. */
export const isMessageId = (text: string): boolean => /^msg_[a-z2-7]{26}$/.test(text);

/** The end of a message id. It tells an event from another one that took its offset in a truncated log. */
export const markOf = (event: { readonly messageId: string }): string => event.messageId.slice(-8);
