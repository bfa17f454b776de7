/** Avro's logical types (specification 1.12), and those that Kafka Connect and Debezium name. */
import type { Type, types } from 'avsc';
import { isJsonObject, type JsonObject } from '#lib/json/json-object.js';
import { RecordDoesNotFit } from './decoding.errors.js';
import type { Step, Transcoder } from './transcoder.js';
import {
  dateText,
  decimalJson,
  timestampText,
  timeText,
  uuidText,
  type Digits,
} from './value-text.js';

/** @returns undefined if the logical type does not suit the type */
type Logical = (type: Type, attributes: JsonObject) => Step | undefined;

const sizeOf = (type: Type): number | undefined => (type as Partial<types.FixedType>).size;

const ofInteger =
  (text: (io: Transcoder) => string): Logical =>
  ({ typeName }) =>
    typeName === 'int' || typeName === 'long' ? (io) => io.writeQuoted(text(io)) : undefined;

const date: Logical = ({ typeName }) =>
  typeName === 'int' ? (io) => io.writeQuoted(dateText(io.zigzag32())) : undefined;
const time = (digits: Digits) => ofInteger((io) => timeText(io.zigzag(), digits));
const timestamp = (digits: Digits, offset = 'Z') =>
  ofInteger((io) => timestampText(io.zigzag(), digits) + offset);

const decimal: Logical = (type, attributes) => {
  const parameters = attributes['connect.parameters'];
  const ofConnect = isJsonObject(parameters) ? parameters['scale'] : undefined;
  const given = attributes['scale'] ?? ofConnect ?? 0;
  const scale = typeof given === 'string' || typeof given === 'number' ? Number(given) : NaN;
  const size = sizeOf(type);
  if ((scale | 0) !== scale || (type.typeName !== 'bytes' && size === undefined)) return undefined;
  return (io) => io.json.ascii(decimalJson(io.bytes(size ?? io.zigzag32()), scale));
};

/** Bytes that contain the unscaled value as Avro's bytes, and then the scale. */
const bigDecimal: Logical = ({ typeName }) => {
  if (typeName !== 'bytes') return undefined;
  return (io) => {
    const end = io.zigzag32() + io.at;
    io.json.ascii(decimalJson(io.bytes(io.zigzag32()), io.zigzag32()));
    if (io.at !== end) throw new RecordDoesNotFit('A big-decimal has a wrong length.');
  };
};

/** A record of the scale and the unscaled value. */
const variableScaleDecimal: Logical = (type) => {
  const { fields } = type as Partial<types.RecordType>;
  if (fields?.map((field) => field.type.typeName).join() !== 'int,bytes') return undefined;
  return (io) => {
    const scale = io.zigzag32();
    io.json.ascii(decimalJson(io.bytes(io.zigzag32()), scale));
  };
};

const uuid: Logical = (type) =>
  sizeOf(type) === 16 ? (io) => io.writeQuoted(uuidText(io.bytes(16))) : undefined;

const duration: Logical = (type) => {
  if (sizeOf(type) !== 12) return undefined;
  return (io) => {
    const next = () => io.input.readUInt32LE(io.skip(4));
    io.json.ascii(`{"months":${next()},"days":${next()},"milliseconds":${next()}}`);
  };
};

/** By `logicalType`, `connect.name` or the name of a record. */
const LOGICAL = new Map<unknown, Logical>([
  ['decimal', decimal],
  ['big-decimal', bigDecimal],
  ['uuid', uuid],
  ['duration', duration],
  ['date', date],
  ['time-millis', time(3)],
  ['time-micros', time(6)],
  ['timestamp-millis', timestamp(3)],
  ['timestamp-micros', timestamp(6)],
  ['timestamp-nanos', timestamp(9)],
  ['local-timestamp-millis', timestamp(3, '')],
  ['local-timestamp-micros', timestamp(6, '')],
  ['local-timestamp-nanos', timestamp(9, '')],
  ['org.apache.kafka.connect.data.Decimal', decimal],
  ['org.apache.kafka.connect.data.Date', date],
  ['org.apache.kafka.connect.data.Time', time(3)],
  ['org.apache.kafka.connect.data.Timestamp', timestamp(3)],
  ['io.debezium.data.VariableScaleDecimal', variableScaleDecimal],
  ['io.debezium.time.Date', date],
  ['io.debezium.time.Time', time(3)],
  ['io.debezium.time.MicroTime', time(6)],
  ['io.debezium.time.NanoTime', time(9)],
  ['io.debezium.time.Timestamp', timestamp(3)],
  ['io.debezium.time.MicroTimestamp', timestamp(6)],
  ['io.debezium.time.NanoTimestamp', timestamp(9)],
]);

/**
 * The step for a type's logical type.
 * @returns undefined if it has none, an unknown one or an invalid one: the specification then asks
 *   for the underlying type
 */
export function logicalStep(type: Type, attributes: JsonObject): Step | undefined {
  const { logicalType, name, namespace } = attributes;
  const fullName =
    typeof name === 'string' && typeof namespace === 'string' && `${namespace}.${name}`;
  const logical =
    LOGICAL.get(logicalType) ?? LOGICAL.get(attributes['connect.name']) ?? LOGICAL.get(fullName);
  return logical?.(type, attributes);
}
