/** Turns a registry's schema into a function that decodes its records: docs/schema-registry.md. */
import { messageOf } from '#common/errors/message-of.js';
import { SchemaUnusable } from './decoding.errors.js';
import { decodeJson } from './json-payload.js';
import { LIMITS } from './limits.js';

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
