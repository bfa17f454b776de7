/** The Protobuf messages that have a JSON form of their own. An invalid one stays an object. */
import { CLOSE_BRACE } from '#lib/json/json-bytes.js';
import { WRAPPED } from './protobuf-built-in.js';
import {
  int32,
  int64,
  scan,
  seek,
  writeField,
  writeMembers,
  writeMessage,
  type Message,
  type Occurrence,
  type Special,
} from './protobuf-message.js';
import type { Transcoder } from './transcoder.js';
import { calendarText, clockText, dateTimeText, decimalJson, type Long } from './value-text.js';

const NANOS_PER_SECOND = 1e9;
const NOTHING = { start: 0, end: 0 };

const lastOf = (found: readonly Occurrence[], number: number): Occurrence | undefined =>
  found.findLast(({ field }) => field.number === number);

function bytesOf(io: Transcoder, found: readonly Occurrence[], number: number): Buffer {
  const { start, end } = lastOf(found, number) ?? NOTHING;
  return io.input.subarray(start, end);
}

function varintOf(io: Transcoder, found: readonly Occurrence[], number: number): Long {
  const value = lastOf(found, number);
  return value ? seek(io, value).varint() : 0;
}

/** A message of integers that becomes a string. */
const ofIntegers =
  (format: (int: (number: number) => number, first: Long) => string | false): Special =>
  (io, found) => {
    const int = (number: number) => int32(varintOf(io, found, number));
    const text = format(int, int64(varintOf(io, found, 1)));
    if (text !== false) io.writeQuoted(text);
    return text !== false;
  };

const isIn = (value: number, min: number, max: number): boolean => value >= min && value <= max;

/** With 0, 3, 6 or 9 digits, as in ProtoJSON. */
function fraction(nanos: number): string {
  const digits = nanos === 0 ? 0 : nanos % 1e6 === 0 ? 3 : nanos % 1e3 === 0 ? 6 : 9;
  return digits === 0 ? '' : `.${String(nanos).padStart(9, '0').slice(0, digits)}`;
}

const timestamp = ofIntegers(
  (int, seconds) =>
    isIn(int(2), 0, NANOS_PER_SECOND - 1) && `${dateTimeText(seconds)}${fraction(int(2))}Z`,
);

const duration = ofIntegers((int, seconds) => {
  const nanos = int(2);
  if (Math.abs(nanos) >= NANOS_PER_SECOND || Number(seconds) * nanos < 0) return false;
  return `${nanos < 0 && seconds === 0 ? '-' : ''}${seconds}${fraction(Math.abs(nanos))}s`;
});

/** A date may lack its year or its day, as a birthday or a card's expiry does. */
const date = ofIntegers((int) => {
  const [year, month, day] = [int(1), int(2), int(3)];
  return (
    isIn(year, 1, 9999) && isIn(month, 1, 12) && isIn(day, 1, 31) && calendarText(year, month, day)
  );
});

const timeOfDay = ofIntegers((int) => {
  const [hours, minutes, seconds, nanos] = [int(1), int(2), int(3), int(4)];
  const isValid = isIn(hours, 0, 24) && isIn(minutes, 0, 59) && isIn(seconds, 0, 59);
  return (
    isValid &&
    isIn(nanos, 0, NANOS_PER_SECOND - 1) &&
    `${clockText(hours * 3600 + minutes * 60 + seconds)}${fraction(nanos)}`
  );
});

const confluentDecimal: Special = (io, found) => {
  io.json.ascii(decimalJson(bytesOf(io, found, 1), int32(varintOf(io, found, 3))));
  return true;
};

/** Its text may have a plus, leading zeros and a bare point. JSON allows none of them. */
const googleDecimal: Special = (io, found) => {
  const text = bytesOf(io, found, 1).toString('latin1') || '0';
  const match = /^(?:\+|(-))?(?=\.?\d)(\d*)(?:\.(\d*))?([eE][+-]?\d+)?$/.exec(text);
  if (match === null) return false;
  const [, sign = '', whole = '', part, exponent = ''] = match;
  io.json.ascii(`${sign}${whole.replace(/^0+/, '') || '0'}${part ? `.${part}` : ''}${exponent}`);
  return true;
};

/** The paths as written, like the names of fields. */
const fieldMask: Special = (io, found) => {
  const paths = found.map(({ start, end }) => io.input.toString('latin1', start, end));
  io.json.stringOfBytes(Buffer.from(paths.join(), 'latin1'));
  return true;
};

const onlyField: Special = (io, found, message) => {
  writeField(io, message.byNumber.get(1)!, found);
  return true;
};

const value: Special = (io, found) => {
  if (found[0] === undefined) io.json.ascii('null');
  else writeField(io, found[0].field, found);
  return true;
};

/**
 * As in ProtoJSON. The content of a type that the schema lacks stays base64.
 * @param find returns the message with a full name
 */
export const anyOf =
  (find: (name: string) => Message | undefined): Special =>
  (io, found, message) => {
    if (found.length === 0) {
      io.json.ascii('{}');
      return true;
    }
    const url = bytesOf(io, found, 1);
    const type = find(url.toString('latin1', url.lastIndexOf('/') + 1));
    const content = [lastOf(found, 2) ?? []].flat();
    io.json.ascii('{"@type":');
    io.json.stringOfBytes(url);
    if (type && !type.special) writeMembers(io, type, scan(io, type, content), false);
    else {
      io.json.ascii(',"value":');
      if (type) writeMessage(io, type, content);
      else writeField(io, message.byNumber.get(2)!, content);
    }
    io.json.byte(CLOSE_BRACE);
    return true;
  };

/** By full name. Each expects the fields that protobuf-built-in.ts gives its message. */
export const WELL_KNOWN: ReadonlyMap<string, Special> = new Map([
  ...Object.keys(WRAPPED).map((name) => [`google.protobuf.${name}Value`, onlyField] as const),
  ['google.protobuf.Struct', onlyField],
  ['google.protobuf.ListValue', onlyField],
  ['google.protobuf.Value', value],
  ['google.protobuf.Timestamp', timestamp],
  ['google.protobuf.Duration', duration],
  ['google.protobuf.FieldMask', fieldMask],
  ['google.type.Date', date],
  ['google.type.TimeOfDay', timeOfDay],
  ['google.type.Decimal', googleDecimal],
  ['confluent.type.Decimal', confluentDecimal],
]);
