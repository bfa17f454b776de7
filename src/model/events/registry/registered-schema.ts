/** Turns a registry's schema into a function that decodes its records: docs/reference/topics.md#avro-and-protobuf-decoding. */
import { messageOf } from '#lib/errors/message-of.js';
import { QUOTE, SPACE } from '#lib/json/json-bytes.js';
import { checkJson, spaceEnd, stringEnd } from '#lib/json/json-check.js';
import { JsonWriter } from '#lib/json/json-writer.js';
import { SchemaUnusable, RecordDoesNotFit } from './decoding.errors.js';
import { LIMITS } from './limits.js';

/**
 * Decodes the payload of a JSON Schema serializer. It removes white space, so that a key has the
 * same text from each producer. It does not validate: the schema is not needed to read JSON.
 * @throws RecordDoesNotFit if the payload is not JSON
 */
function decodeJson(payload: Buffer): Buffer {
  if (checkJson(payload) === 'invalid') throw new RecordDoesNotFit('The payload is not JSON.');
  const end = payload.length;
  const json = new JsonWriter();
  let copied = 0;
  for (let at = 0; at < end;) {
    const byte = payload[at]!;
    if (byte === QUOTE) at = stringEnd(payload, at, end);
    else if (byte > SPACE) at += 1;
    else {
      json.raw(payload, copied, at);
      copied = at = spaceEnd(payload, at, end);
    }
  }
  // A copy, because the payload would keep Kafka's whole response in memory.
  if (copied === 0) return Buffer.from(payload);
  json.raw(payload, copied, end);
  return json.take();
}

/** A schema as a registry returns it, with the schemas that it refers to. */
export interface RegisteredSchema {
  readonly type: 'AVRO' | 'PROTOBUF' | 'JSON';
  readonly text: string;
  readonly references: readonly { readonly name: string; readonly schema: RegisteredSchema }[];
}

/**
 * Converts the payload of a frame to compact JSON in UTF-8. The result may share its memory.
 * @throws RecordDoesNotFit
 */
export type Decode = (payload: Buffer) => Buffer;

/** The texts of a schema and of all its references, each once and after those that it needs. */
function textsOf(root: RegisteredSchema): string[] {
  const seen = new Set<RegisteredSchema>();
  const texts = new Set<string>();
  const visit = (schema: RegisteredSchema): void => {
    if (seen.has(schema)) return;
    seen.add(schema);
    for (const reference of schema.references) visit(reference.schema);
    texts.add(schema.text);
  };
  visit(root);
  texts.delete(root.text);
  const all = [...texts, root.text];
  if (all.reduce((sum, text) => sum + Buffer.byteLength(text), 0) > LIMITS.schemaBytes)
    throw new SchemaUnusable(`It has more than ${LIMITS.schemaBytes} bytes with its references.`);
  return all;
}

/** Only a process that meets a format loads its library. */
const compilers = {
  AVRO: async () => (await import('./avro-decoder.js')).compileAvro,
  PROTOBUF: async () => (await import('./protobuf-decoder.js')).compileProtobuf,
};

/** A parser's message may quote the whole schema. */
const MAX_MESSAGE_LENGTH = 300;

/**
 * Compiles a schema. That takes about a millisecond, so keep the result.
 * @throws SchemaUnusable
 */
export async function compileRegistered(schema: RegisteredSchema): Promise<Decode> {
  if (schema.type === 'JSON') return decodeJson;
  if (!Object.hasOwn(compilers, schema.type))
    throw new SchemaUnusable('The schema is neither Avro, Protobuf nor JSON Schema.');
  const compile = await compilers[schema.type]();
  try {
    return compile(textsOf(schema));
  } catch (cause) {
    // Both libraries throw plain errors.
    const reason = messageOf(cause).slice(0, MAX_MESSAGE_LENGTH);
    throw new SchemaUnusable(`Millrace cannot use the schema: ${reason}`, { cause });
  }
}
