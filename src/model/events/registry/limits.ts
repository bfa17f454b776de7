/** The bounds of decoding. docs/reference/topics.md#avro-and-protobuf-decoding lists them. */
export const LIMITS = {
  /** Of a schema's text, with its references. */
  schemaBytes: 1024 * 1024,
  /** Records, messages, enums and fixed types in a schema, with its references. */
  namedTypes: 1000,
  /** Fields, branches and symbols in a schema, with its references. */
  members: 10_000,
  /** Of one Protobuf message: protobufjs needs time by the square of this number. */
  fieldsOfMessage: 1000,
  /** Of a Protobuf type, with its package. Each of its fields costs time by this length. */
  fullNameLength: 300,
  /** Levels of a schema, and of a value. */
  depth: 100,
  /** Levels of Protobuf's groups. They have no length, so each level reads all inner ones again. */
  groupDepth: 10,
  /** Of a decimal's unscaled value. Debezium turns Postgres's negative scales into 2,047 digits more. */
  decimalBytes: 1280,
  /** A few bytes can stand for any amount of JSON, so a record's size limits that of its JSON. */
  jsonBytes: { atLeast: 32 * 1024, perByte: 128, atMost: 16 * 1024 * 1024 },
} as const;
