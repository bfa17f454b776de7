/**
 * Parses Avro schemas with avsc. avsc generates code from a schema's names and defaults, so it gets
 * a stand-in: the same structure, with names of our making, and no other text of the schema.
 */
import avsc, { type Schema, type Type } from 'avsc';
import { messageOf } from '#lib/errors/message-of.js';
import { isJsonObject, type JsonObject } from '#lib/json/json-object.js';
import { SchemaUnusable } from './decoding.errors.js';
import { LIMITS } from './limits.js';

const PRIMITIVES = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'];

function listIn(value: unknown): unknown[] {
  if (Array.isArray(value)) return value;
  throw new SchemaUnusable('A record needs a list of fields, and an enum a list of symbols.');
}

/** The types of a schema and its references. */
export class AvroSchema {
  /** The names of the schema, and the number of each in the stand-in. */
  private readonly names: string[] = [];
  private readonly numbers = new Map<string, number>();
  /** The schema's own definition where avsc has a stand-in, and later the type made from that. */
  private readonly originals = new Map<unknown, JsonObject>();
  private readonly registry: Record<string, Type> = {};
  private namedTypes = 0;
  private members = 0;

  /**
   * Parses one text. It may use the named types of earlier ones.
   * @throws SchemaUnusable, SyntaxError
   */
  parse(text: string): Type {
    const standIn = this.standIn(JSON.parse(text), 0) as Schema;
    try {
      const { registry } = this;
      const typeHook = this.typeHook.bind(this);
      return avsc.Type.forSchema(standIn, { registry, typeHook, wrapUnions: true });
    } catch (cause) {
      const message = messageOf(cause).replaceAll(/\bname\d+\b/g, (name) => this.nameOf(name));
      throw new SchemaUnusable(message, { cause });
    }
  }

  /** The real name of a field or a symbol. */
  nameOf(standIn: string): string {
    return this.names[Number(standIn.slice('name'.length))]!;
  }

  /** A type's attributes, such as `logicalType`. avsc keeps none of them. */
  attributesOf(type: Type): JsonObject {
    return this.originals.get(type) ?? {};
  }

  private typeHook(schema: Schema, options: { namespace?: string }): Type | undefined {
    // As in Java, a name that its namespace lacks may be a name without a namespace.
    if (typeof schema === 'string')
      return this.registry[`${options.namespace}.${schema}`] ?? this.registry[schema];
    const original = this.originals.get(schema);
    if (original === undefined) return undefined;
    this.originals.delete(schema);
    const type = avsc.Type.forSchema(schema, options);
    this.originals.set(type, original);
    return type;
  }

  private rename(name: unknown): string {
    if (typeof name !== 'string') throw new SchemaUnusable('A name is missing, or is no string.');
    return `name${this.numbers.getOrInsertComputed(name, () => this.names.push(name) - 1)}`;
  }

  /** Keeps the dots, by which avsc resolves names. */
  private renameParts(name: unknown): string {
    const parts = typeof name === 'string' ? name.split('.') : [name];
    if (parts.length > LIMITS.depth) throw new SchemaUnusable('A name has too many parts.');
    return parts.map((part) => (part === '' ? '' : this.rename(part))).join('.');
  }

  private named({ name, namespace }: JsonObject): object {
    if (++this.namedTypes > LIMITS.namedTypes)
      throw new SchemaUnusable(`It has more than ${LIMITS.namedTypes} named types.`);
    const renamed = this.renameParts(name);
    // The specification ignores the namespace beside a full name.
    const hasNamespace = typeof namespace === 'string' && !renamed.includes('.');
    return { name: renamed, namespace: hasNamespace ? this.renameParts(namespace) : undefined };
  }

  private counted(members: unknown[]): unknown[] {
    this.members += members.length;
    if (this.members <= LIMITS.members) return members;
    throw new SchemaUnusable(`It has more than ${LIMITS.members} fields, branches and symbols.`);
  }

  private standIn(schema: unknown, depth: number): unknown {
    if (depth > LIMITS.depth) throw new SchemaUnusable(`It has more than ${LIMITS.depth} levels.`);
    const inner = (part: unknown) => this.standIn(part, depth + 1);
    if (Array.isArray(schema)) return this.counted(schema).map(inner);
    if (!isJsonObject(schema))
      return PRIMITIVES.find((name) => name === schema) ?? this.renameParts(schema);
    const standIn = this.definition(schema, inner);
    if (standIn === undefined) return inner(schema['type']);
    this.originals.set(standIn, schema);
    return standIn;
  }

  /** @returns undefined if the object only wraps another type */
  private definition(schema: JsonObject, inner: (part: unknown) => unknown): object | undefined {
    const { type, size } = schema;
    switch (type) {
      case 'record':
      case 'error': {
        const fields = this.counted(listIn(schema['fields'])).map((field) => {
          if (!isJsonObject(field)) throw new SchemaUnusable('A field is no object.');
          return { name: this.rename(field['name']), type: inner(field['type']) };
        });
        return { type: 'record', ...this.named(schema), fields };
      }
      case 'enum': {
        const symbols = this.counted(listIn(schema['symbols'])).map((name) => this.rename(name));
        return { type, ...this.named(schema), symbols };
      }
      case 'fixed':
        return { type, ...this.named(schema), size: typeof size === 'number' ? size : -1 };
      case 'array':
        return { type, items: inner(schema['items']) };
      case 'map':
        return { type, values: inner(schema['values']) };
      default:
        return PRIMITIVES.some((name) => name === type) ? { type } : undefined;
    }
  }
}
