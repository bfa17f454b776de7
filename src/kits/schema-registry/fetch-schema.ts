/** Reads a schema with its references: by Confluent's API, and global ids by Apicurio's (v2). */
import { isJsonObject, jsonOf, type JsonObject } from '#lib/json/json-object.js';
import type { SchemaId } from '#model/events/registry/frame.js';
import type { RegisteredSchema } from '#model/events/registry/registered-schema.js';
import { MAX_RESPONSE_BYTES, type RegistryConnection } from './registry-connection.js';
import { RegistryUnavailable } from './registry.errors.js';

/** Limits the requests for one schema. */
export const MAX_REFERENCES = 200;

const APICURIO_PATH = /\/apis\/ccompat\/v\d+$/;
/** The start of a subject outside the default context, as in `:.staging:orders-value`. */
const CONTEXT = /^:\.[^:]*:/;
const TYPES = ['AVRO', 'PROTOBUF', 'JSON'] as const;

/** The registry has answered, but without a schema that Millrace can use. */
export interface NoSchema {
  readonly error: 'unknown-schema' | 'unusable-schema';
  /** For the log. */
  readonly reason: string;
  /** Set if the answer can never change. It is then cached like a schema of this size. */
  readonly size?: number;
}

/** A complete schema. */
export interface FetchedSchema {
  readonly schema: RegisteredSchema;
  /** The characters of its responses. */
  readonly size: number;
}

/** A schema whose references are not read yet. */
interface Document {
  readonly type: unknown;
  readonly text: string;
  readonly references: readonly { readonly name: string; readonly url: string }[];
}

/** Ends the reading of a schema. It does not leave this file. */
class Unusable extends Error {
  constructor(
    message: string,
    readonly isFinal = true,
  ) {
    super(message);
  }
}

const strange = (): RegistryUnavailable =>
  new RegistryUnavailable('answers with something that is no schema. Check SCHEMA_REGISTRY_URL.');

const segment = (value: unknown): string =>
  encodeURIComponent(Buffer.from(String(value)).toString());

function referencesOf(list: unknown, urlOf: (reference: JsonObject) => string) {
  if (!Array.isArray(list) || !list.every(isJsonObject)) throw strange();
  return list.map((reference) => ({ name: String(reference['name']), url: urlOf(reference) }));
}

/** Apicurio's API returns a schema without its type. */
function typeOf(text: string): RegisteredSchema['type'] {
  const json = jsonOf(text);
  if (json === undefined) return 'PROTOBUF';
  if (!isJsonObject(json)) return 'AVRO';
  const isAvro = 'type' in json && json['type'] !== 'object' && !('$schema' in json);
  return isAvro ? 'AVRO' : 'JSON';
}

/** The requests for one schema. Each reference is read once, however many schemas have it. */
class SchemaReading {
  size = 0;
  /** By URL; undefined while its own references are read. */
  private readonly schemas = new Map<string, RegisteredSchema | undefined>();

  constructor(
    private readonly connection: RegistryConnection,
    private readonly api: string,
    private readonly isApicurio: boolean,
  ) {}

  /** @returns undefined if the registry does not have it */
  async read(url: string): Promise<RegisteredSchema | undefined> {
    if (this.schemas.size > MAX_REFERENCES)
      throw new Unusable(`It has more than ${MAX_REFERENCES} references.`);
    this.schemas.set(url, undefined);
    const document = await (this.isApicurio ? this.fromApicurio(url) : this.fromConfluent(url));
    if (document === undefined) return undefined;
    const type = TYPES.find((each) => each === document.type);
    if (type === undefined) throw new Unusable('It is not Avro, Protobuf or JSON Schema.');
    const references = [];
    // JSON is readable without them, and they may form cycles.
    for (const { name, url: next } of type === 'JSON' ? [] : document.references)
      references.push({ name, schema: await this.reference(name, next) });
    const schema = { type, text: document.text, references };
    this.schemas.set(url, schema);
    return schema;
  }

  private async reference(name: string, url: string): Promise<RegisteredSchema> {
    const isSeen = this.schemas.has(url);
    const schema = isSeen ? this.schemas.get(url) : await this.read(url);
    if (schema !== undefined) return schema;
    const fault = isSeen ? 'refers to itself' : 'does not exist';
    throw new Unusable(`Its reference ${name.slice(0, 200)} ${fault}.`, isSeen);
  }

  private async fromConfluent(url: string): Promise<Document | undefined> {
    const body = await this.get(url);
    if (body === undefined) return undefined;
    const json = jsonOf(body);
    if (!isJsonObject(json) || typeof json['schema'] !== 'string') throw strange();
    // A reference without a context of its own belongs to that of its schema.
    const context = CONTEXT.exec(String(json['subject']))?.[0] ?? '';
    const qualified = (subject: string) => (CONTEXT.test(subject) ? subject : context + subject);
    // Old records still need a version that somebody has deleted softly.
    const references = referencesOf(
      json['references'] ?? [],
      ({ subject, version }) =>
        `${this.api}/subjects/${segment(qualified(String(subject)))}/versions/${segment(version)}?deleted=true`,
    );
    return { type: json['schemaType'] ?? 'AVRO', text: json['schema'], references };
  }

  private async fromApicurio(url: string): Promise<Document | undefined> {
    const text = await this.get(url);
    if (text === undefined) return undefined;
    const references = referencesOf(
      jsonOf((await this.get(`${url}/references`)) ?? '[]'),
      ({ groupId, artifactId, version }) =>
        `${this.api}/groups/${segment(groupId ?? 'default')}/artifacts/${segment(artifactId)}/versions/${segment(version)}`,
    );
    return { type: typeOf(text), text, references };
  }

  private async get(url: string): Promise<string | undefined> {
    const answer = await this.connection.get(url);
    if (answer === 'not-found') return undefined;
    this.size += answer === 'too-large' ? Infinity : answer.body.length;
    if (answer !== 'too-large' && this.size <= MAX_RESPONSE_BYTES) return answer.body;
    throw new Unusable(`With its references, it has more than ${MAX_RESPONSE_BYTES} bytes.`);
  }
}

/** Reads a schema and all its references. @throws RegistryUnavailable */
export async function fetchSchema(
  connection: RegistryConnection,
  { kind, id, subject }: SchemaId,
): Promise<FetchedSchema | NoSchema> {
  const { url } = connection.settings;
  const isGlobal = kind === 'globalId';
  if (isGlobal && !APICURIO_PATH.test(url)) {
    const reason =
      "Apicurio's global ids need a SCHEMA_REGISTRY_URL that ends in /apis/ccompat/v7.";
    return { error: 'unknown-schema', reason };
  }
  const api = isGlobal ? url.replace(APICURIO_PATH, '/apis/registry/v2') : url;
  const path = { id: 'schemas/ids', guid: 'schemas/guids', globalId: 'ids/globalIds' }[kind];
  const reading = new SchemaReading(connection, api, isGlobal);
  try {
    const byId = `${api}/${path}/${id}`;
    const inSubject = subject
      ? await reading.read(`${byId}?subject=${segment(subject)}`)
      : undefined;
    // A producer may name its subjects otherwise, for example after the record's type.
    const schema = inSubject ?? (await reading.read(byId));
    if (schema !== undefined) return { schema, size: reading.size };
    return { error: 'unknown-schema', reason: 'The registry does not have it.' };
  } catch (error) {
    if (!(error instanceof Unusable)) throw error;
    return { error: 'unusable-schema', reason: error.message, ...(error.isFinal && { size: 0 }) };
  }
}
