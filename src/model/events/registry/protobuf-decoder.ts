/**
 * Compiles Protobuf schemas. protobufjs only parses them: it generates code when it first encodes,
 * decodes or converts a message, and we ask for none of that.
 */
import protobuf, { type Enum, type FieldBase, type NamespaceBase, type Type } from 'protobufjs';
import { Fragment } from '#lib/json/json-writer.js';
import { RecordDoesNotFit, SchemaUnusable } from './decoding.errors.js';
import { BUILT_IN_FILES } from './protobuf-built-in.js';
import {
  enumOf,
  Message,
  SCALARS,
  writeMessage,
  type Field,
  type Scalar,
} from './protobuf-message.js';
import { Outliner, unescapeNames } from './protobuf-outline.js';
import { anyOf, WELL_KNOWN } from './protobuf-well-known.js';
import { Transcoder } from './transcoder.js';

const isMessage = (type: unknown): type is Type => type instanceof protobuf.Type;
const messagesIn = (scope: NamespaceBase): Type[] => scope.nestedArray.filter(isMessage);
const nameOf = (type: NamespaceBase | Enum): string => unescapeNames(type.fullName.slice(1));

const ANY = 'google.protobuf.Any';
const MAP_KEY = /^(?:string|bool|(?:[us]?int|s?fixed)(?:32|64))$/;

/** Registries may show a map as protoc expands it: a list of nested messages, named after it. */
function isExpandedMap(field: FieldBase, entry: Type): boolean {
  const camelCase = unescapeNames(field.name).replaceAll(/(?:^|_)_*(.?)/g, (_, first: string) =>
    first.toUpperCase(),
  );
  const [key, value, ...more] = entry.fieldsArray;
  return (
    entry.parent === field.parent &&
    entry.name === `${camelCase}Entry` &&
    more.length === 0 &&
    key?.name === 'key' &&
    key.id === 1 &&
    MAP_KEY.test(key.type) &&
    value?.name === 'value' &&
    value.id === 2 &&
    !key.repeated &&
    !value.repeated
  );
}

function linkEnum(type: Enum): Scalar {
  const isNull = nameOf(type) === 'google.protobuf.NullValue';
  const symbols = Object.entries(type.valuesById).map(([number, symbol]): [number, string] => [
    Number(number),
    isNull ? 'null' : JSON.stringify(unescapeNames(symbol)),
  ]);
  return enumOf(new Map(symbols));
}

/** @param source undefined for a scalar and an enum */
function linkField(
  field: FieldBase,
  index: number,
  type: Field['type'],
  source: Type | undefined,
  presence: string,
): Field {
  // protoc names the field of a group in lower case.
  const isGroup = source !== undefined && 'group' in source && source.group === true;
  const name = isGroup ? unescapeNames(source.name).toLowerCase() : unescapeNames(field.name);
  const label = new Fragment(`${JSON.stringify(name)}:`);
  const linked = (rule: Field['rule'], more?: Partial<Field>): Field => ({
    number: field.id,
    index,
    label,
    type,
    rule,
    oneof: undefined,
    ...more,
  });
  if (field instanceof protobuf.MapField) {
    const entry = new Message();
    entry.add(linked('implicit', { number: 1, index: 0, type: SCALARS.get(field.keyType)! }));
    entry.add(linked('implicit', { number: 2, index: 1 }));
    return linked('map', { type: entry });
  }
  if (field.repeated) return linked(source && isExpandedMap(field, source) ? 'map' : 'list');
  // protobufjs gives an `optional` field of proto3 a oneof of its own.
  const { partOf } = field;
  if (partOf) return linked('explicit', partOf.oneof.length > 1 ? { oneof: partOf } : {});
  const isImplicit = (field.getOption('presence') ?? presence) === 'IMPLICIT';
  return linked(isImplicit && !(type instanceof Message) ? 'implicit' : 'explicit');
}

/** A message or an enum, ready to decode. */
interface Linked {
  readonly type: Field['type'];
  /** A message's type, as protobufjs parsed it. */
  readonly source?: Type;
}

/** The types of some files by full name, each after the files that it needs. */
class Types {
  private readonly outliner = new Outliner();
  private readonly own = new Map<string, Linked>();

  constructor(private readonly builtIn?: Types) {
    // Each schema has its own Any, which can contain the types of that schema.
    const any = builtIn?.message(ANY);
    if (any === undefined) return;
    const type = new Message(anyOf((name) => this.message(name)));
    for (const field of any.byNumber.values()) type.add(field);
    this.own.set(ANY, { type });
  }

  message(name: string): Message | undefined {
    const type = this.find(name)?.type;
    return type instanceof Message ? type : undefined;
  }

  /**
   * Adds the types of a file.
   * @param isReference it may then use types that nothing defines, as files of options do
   * @returns its package
   */
  add(file: string, isReference = false): NamespaceBase {
    const { text, presence } = this.outliner.outline(file);
    const { root, package: name } = protobuf.parse(text, { keepCase: true });
    const scope = name ? root.define(name) : root;
    for (const [message, { fieldsArray }] of this.declare(scope))
      for (const [index, field] of fieldsArray.entries()) {
        const { type, source } = this.resolve(field) ?? undefinedType(field, isReference);
        message.add(linkField(field, index, type, source, presence));
      }
    return scope;
  }

  /** Makes the types known, the messages without their fields: they may refer to each other. */
  private declare(scope: NamespaceBase): [Message, Type][] {
    return scope.nestedArray.flatMap((source): [Message, Type][] => {
      if (source instanceof protobuf.Enum) this.own.set(nameOf(source), { type: linkEnum(source) });
      if (!isMessage(source)) return [];
      const name = nameOf(source);
      // A schema cannot change the fields of a type that has a JSON form of its own.
      if (this.builtIn && (WELL_KNOWN.has(name) || name === ANY)) return this.declare(source);
      const type = new Message(WELL_KNOWN.get(name));
      this.own.set(name, { type, source });
      return [[type, source], ...this.declare(source)];
    });
  }

  private find(name: string): Linked | undefined {
    return this.own.get(name) ?? this.builtIn?.find(name);
  }

  /** Searches from the innermost scope outwards. protobufjs's lookup also enters other messages. */
  private resolve(field: FieldBase): Linked | undefined {
    const scalar = SCALARS.get(field.type);
    if (scalar) return { type: scalar };
    const name = unescapeNames(field.type);
    if (name.startsWith('.')) return this.find(name.slice(1));
    for (
      let scope = nameOf(field.parent!);
      scope !== '';
      scope = scope.slice(0, Math.max(0, scope.lastIndexOf('.')))
    ) {
      const found = this.find(`${scope}.${name}`);
      if (found) return found;
    }
    return this.find(name);
  }
}

/** In a reference, an undefined type fails only the records that use it. */
function undefinedType({ type }: FieldBase, isReference: boolean): Linked {
  const reason = `Neither the schema nor its references define the type ${type}.`;
  if (!isReference) throw new SchemaUnusable(reason);
  return {
    type: new Message(() => {
      throw new RecordDoesNotFit(reason);
    }),
  };
}

const BUILT_IN = new Types();
for (const file of BUILT_IN_FILES) BUILT_IN.add(file);

/** A message of the schema's own file, and those inside it in the order of the text. */
interface Choice {
  readonly message?: Message;
  readonly inner: readonly Choice[];
}

/** Confluent's message indexes: their count, and a path of nested messages. 0 stands for [0]. */
function byIndexes(io: Transcoder, file: Choice): Message {
  const count = io.zigzag32();
  let choice = count === 0 ? file.inner[0] : file;
  for (let left = count; left > 0 && choice; left -= 1) choice = choice.inner[io.zigzag32()];
  if (choice?.message) return choice.message;
  throw new RecordDoesNotFit('The message indexes name no message of the schema.');
}

const NAME_TAG = 0x0a;

/** In place of indexes, Apicurio writes a length, and a message with the type's simple name. */
function byName(io: Transcoder, names: ReadonlyMap<string, Message>): Message | undefined {
  const { input } = io;
  const end = input[0]! + 1;
  if (input[1] !== NAME_TAG || input[2] !== end - 3 || end > input.length) return undefined;
  const message = names.get(input.toString('latin1', 3, end));
  if (message) io.at = end;
  return message;
}

/**
 * Compiles the last of some .proto files. The others are its references.
 * @throws SchemaUnusable, or the Error of protobufjs's parser
 */
export function compileProtobuf(texts: readonly string[]): (payload: Buffer) => Buffer {
  const types = new Types(BUILT_IN);
  const scope = texts.map((text, index) => types.add(text, index < texts.length - 1)).at(-1)!;
  const names = new Map<string, Message>();
  const choicesIn = (outer: NamespaceBase): Choice[] =>
    messagesIn(outer).map((type) => {
      const message = types.message(nameOf(type))!;
      const name = unescapeNames(type.name);
      if (outer === scope || !names.has(name)) names.set(name, message);
      return { message, inner: choicesIn(type) };
    });
  const file = { inner: choicesIn(scope) };
  if (file.inner.length === 0) throw new SchemaUnusable('It defines no message.');
  return (payload) =>
    Transcoder.run(payload, (io) => {
      const message = byName(io, names) ?? byIndexes(io, file);
      writeMessage(io, message, [{ start: io.at, end: payload.length }]);
      io.at = payload.length;
    });
}
