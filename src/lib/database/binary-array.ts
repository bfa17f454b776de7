/** How Postgres receives a value of one type: the type's id in `pg_type`, and the value's bytes. */
interface ItemType<Value> {
  readonly oid: number;
  sizeOf(value: Value): number;
  write(target: Buffer, at: number, value: Value): void;
}

/** The values of the types that `binaryArray` can write. JSON is given as its text. */
export interface ArrayItems {
  text: string;
  json: string;
  bytea: Buffer;
  float8: number;
}

const text: ItemType<string> = {
  oid: 25,
  sizeOf: (value) => Buffer.byteLength(value),
  write: (target, at, value) => target.write(value, at),
};

const TYPES: { [Type in keyof ArrayItems]: ItemType<ArrayItems[Type]> } = {
  text,
  json: { ...text, oid: 114 },
  bytea: {
    oid: 17,
    sizeOf: (value) => value.length,
    write: (target, at, value) => target.set(value, at),
  },
  float8: {
    oid: 701,
    sizeOf: () => 8,
    write: (target, at, value) => target.writeDoubleBE(value, at),
  },
};

const NULL_SIZE = -1;

/**
 * Writes a column as a parameter in Postgres's binary format for arrays (`array_recv`). In the text
 * format, pg escapes each quote of a JSON value, and Postgres then removes the escapes again.
 * @param type the statement must cast the parameter to an array of exactly this type
 */
export function binaryArray<Type extends keyof ArrayItems>(
  type: Type,
  values: readonly (ArrayItems[Type] | null | undefined)[],
): Buffer {
  const item = TYPES[type];
  const sizes = values.map((value) => (value == null ? NULL_SIZE : item.sizeOf(value)));
  // The dimensions, whether nulls may occur, the items' type, their number, and the first index.
  const header = [1, 1, item.oid, values.length, 1];
  const bytes = sizes.reduce((sum, size) => sum + 4 + Math.max(size, 0), 4 * header.length);
  const array = Buffer.allocUnsafe(bytes);
  let at = 0;
  for (const field of header) at = array.writeInt32BE(field, at);
  values.forEach((value, index) => {
    at = array.writeInt32BE(sizes[index]!, at);
    if (value == null) return;
    item.write(array, at, value);
    at += sizes[index]!;
  });
  return array;
}
