/** Converts Avro's binary encoding to JSON, by the writer's schema. */
import type { Type, types } from 'avsc';
import {
  CLOSE_BRACE,
  CLOSE_BRACKET,
  COLON,
  COMMA,
  OPEN_BRACE,
  OPEN_BRACKET,
} from '#lib/json/json-bytes.js';
import { Fragment } from '#lib/json/json-writer.js';
import { logicalStep } from './avro-logical-types.js';
import { AvroSchema } from './avro-schema.js';
import { RecordDoesNotFit } from './decoding.errors.js';
import { Transcoder, type Step } from './transcoder.js';
import { doubleJson, floatJson } from './value-text.js';

const NULL = new Fragment('null');
const BOOLEANS = [new Fragment('false'), new Fragment('true')];

function chosen<Choice>(choices: readonly Choice[], index: number, what: string): Choice {
  const choice = choices[index];
  if (choice === undefined) throw new RecordDoesNotFit(`The schema has no such ${what}.`);
  return choice;
}

const PRIMITIVES: Readonly<Record<string, Step>> = {
  null: (io) => io.json.fragment(NULL),
  boolean: (io) => io.json.fragment(chosen(BOOLEANS, io.input[io.skip(1)]!, 'boolean')),
  int: (io) => io.json.integer(io.zigzag32()),
  long: (io) => io.writeLong(io.zigzag()),
  float: (io) => io.json.ascii(floatJson(io.float())),
  double: (io) => io.json.ascii(doubleJson(io.double())),
  bytes: (io) => io.copyBase64(io.zigzag32()),
  string: (io) => io.copyString(io.zigzag32()),
};

/** Arrays and maps come in blocks, each with its count. A negative count is followed by a size. */
const blocks =
  (open: number, item: Step, close: number): Step =>
  (io) => {
    io.enter();
    io.json.byte(open);
    let isFirst = true;
    for (let count = io.zigzag32(); count !== 0; count = io.zigzag32()) {
      if (count < 0) io.zigzag();
      for (let left = Math.abs(count); left > 0; left -= 1) {
        if (!isFirst) io.json.byte(COMMA);
        isFirst = false;
        item(io);
        io.checkSize();
      }
    }
    io.json.byte(close);
    io.leave();
  };

/** Builds the steps of one schema's types. */
class Steps {
  private readonly known = new Map<Type, Step>();

  constructor(private readonly schema: AvroSchema) {}

  of(type: Type): Step {
    const step =
      this.known.get(type) ?? logicalStep(type, this.schema.attributesOf(type)) ?? this.plain(type);
    this.known.set(type, step);
    return step;
  }

  private plain(type: Type): Step {
    switch (type.typeName) {
      case 'record':
        return this.record(type as types.RecordType);
      case 'union:wrapped': {
        const branches = (type as types.WrappedUnionType).types.map((branch) => this.of(branch));
        return (io) => chosen(branches, io.zigzag32(), 'branch')(io);
      }
      case 'enum': {
        const symbols = (type as types.EnumType).symbols.map(
          (name) => new Fragment(this.quoted(name)),
        );
        return (io) => io.json.fragment(chosen(symbols, io.zigzag32(), 'symbol'));
      }
      case 'fixed': {
        const { size } = type as types.FixedType;
        return (io) => io.copyBase64(size);
      }
      case 'array':
        return blocks(OPEN_BRACKET, this.of((type as types.ArrayType).itemsType), CLOSE_BRACKET);
      case 'map': {
        const value = this.of((type as types.MapType).valuesType as Type);
        const entry: Step = (io) => {
          io.copyString(io.zigzag32());
          io.json.byte(COLON);
          value(io);
        };
        return blocks(OPEN_BRACE, entry, CLOSE_BRACE);
      }
      default:
        return PRIMITIVES[type.typeName]!;
    }
  }

  private record(type: types.RecordType): Step {
    const fields: { label: Fragment; value: Step }[] = [];
    const step: Step = (io) => {
      io.enter();
      io.json.byte(OPEN_BRACE);
      for (const { label, value } of fields) {
        io.json.fragment(label);
        value(io);
        io.checkSize();
      }
      io.json.byte(CLOSE_BRACE);
      io.leave();
    };
    // A field may refer to its own record.
    this.known.set(type, step);
    for (const field of type.fields) {
      const label = new Fragment(`${fields.length > 0 ? ',' : ''}${this.quoted(field.name)}:`);
      fields.push({ label, value: this.of(field.type) });
    }
    return step;
  }

  private quoted(standIn: string): string {
    return JSON.stringify(this.schema.nameOf(standIn));
  }
}

/** Confluent's serializers write a schema of only `bytes` without the length. This puts it back. */
function withLength(payload: Buffer): Buffer {
  const length: number[] = [];
  let rest = 2 * payload.length;
  for (; rest >= 0x80; rest >>>= 7) length.push((rest & 0x7f) | 0x80);
  return Buffer.concat([Buffer.from([...length, rest]), payload]);
}

/**
 * Compiles the last of some Avro schemas. The others are its references.
 * @throws SchemaUnusable, SyntaxError
 */
export function compileAvro(texts: readonly string[]): (payload: Buffer) => Buffer {
  const schema = new AvroSchema();
  const steps = new Steps(schema);
  const parsed = texts.map((text) => schema.parse(text));
  const step = parsed.map((type) => steps.of(type)).at(-1)!;
  return parsed.at(-1)!.typeName === 'bytes'
    ? (payload) => Transcoder.run(withLength(payload), step)
    : (payload) => Transcoder.run(payload, step);
}
