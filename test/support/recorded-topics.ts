/**
 * Records that real serializers wrote, with Karapace's answers and what Python's deserializers
 * read. test/clients/registry/README.md says how they were recorded.
 */
import { readFileSync } from 'node:fs';

import type { ReadRecord } from '#model/events/codec/kafka-binding.js';
import { headerOf } from './foreign-record.js';
import type { RegistryReply, RegistryStandIn } from './registry-stand-in.js';

/** A record as read.py prints it. Bytes are base64. */
export interface RecordedRecord {
  readonly name: string;
  readonly key: string | null;
  readonly value: string | null;
  readonly headers: Readonly<Record<string, string>>;
  /** JSON texts, for the parts that are not null. */
  readonly read: { readonly key?: string; readonly value?: string };
}

/** The records of a topic, and the registry's replies by path. */
export interface Recording {
  readonly records: readonly RecordedRecord[];
  readonly replies: readonly (readonly [string, RegistryReply])[];
}

/** Reads a file of recorded/. */
export const recording = (name: 'confluent-kafka' | 'apicurio' | 'debezium'): Recording =>
  JSON.parse(readFileSync(new URL(`recorded/${name}.snapshot.json`, import.meta.url), 'utf8'));

/** Lets a stand-in answer as the real registry did, also to a producer that registers a schema. */
export function replay({ replies }: Recording, registry: RegistryStandIn): void {
  for (const [path, reply] of replies) registry.replies.set(path, reply);
}

const bytes = (base64: string | null) => (base64 === null ? null : Buffer.from(base64, 'base64'));

/** The parts of a record that its producer wrote. */
export const written = (record: RecordedRecord): Pick<ReadRecord, 'key' | 'value' | 'headers'> => ({
  key: bytes(record.key),
  value: bytes(record.value),
  headers: Object.entries(record.headers).map(([name, value]) => headerOf(name, bytes(value)!)),
});

const TOKEN = /"(?:[^"\\]|\\.)*"|-?\d[\d.e+-]*/gi;
const withoutZeros = (text: string): string => text.replace(/\.0+(?!\d)|(?<=\.\d+)0+(?!\d)/, '');

/**
 * Parses JSON for a comparison. A number becomes `#` and all its digits. Numbers and times lose the
 * zeros at the end of their fraction, because Python writes another number of them.
 */
export const exactly = <Value = unknown>(json: string): Value =>
  JSON.parse(
    json.replace(TOKEN, (token) => {
      if (token.startsWith('"'))
        return /^"[\dT-]+:[\d:.]+Z?"$/.test(token) ? withoutZeros(token) : token;
      return `"#${/e/i.test(token) ? Number(token) : withoutZeros(token)}"`;
    }),
  );

/** A key and a payload, as `exactly` gives them. */
export interface Content {
  readonly key: unknown;
  readonly data: unknown;
}

/** What Python read of a record. */
export const readByPython = ({ read }: RecordedRecord): Content => ({
  key: read.key && exactly(read.key),
  data: read.value && exactly(read.value),
});

/** A key that Millrace shows, as `exactly` gives it: it is JSON, or a string without its quotes. */
export const shownKey = (key: string | null | undefined): unknown =>
  key && /^[{\d]/.test(key) ? exactly(key) : (key ?? undefined);
