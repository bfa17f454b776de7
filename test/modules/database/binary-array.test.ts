import { binaryArray, type ArrayItems } from '#lib/database/binary-array.js';
import { withSession } from '#lib/database/session.js';
import { createScratchDatabase, type ScratchDatabase } from './scratch-database.js';

let database: ScratchDatabase;

beforeAll(async () => {
  database = await createScratchDatabase();
});
afterAll(() => database.drop());

it.each<{ type: keyof ArrayItems; sent: (string | Buffer | number | null)[]; read?: unknown[] }>([
  { type: 'text', sent: [] },
  { type: 'text', sent: ['', null, 'NULL', '{"a", \\}', 'é€😀'] },
  { type: 'text', sent: ['\ud800', 'after'], read: ['\ufffd', 'after'] },
  { type: 'json', sent: ['{"a":"\\u0000"}', null], read: [{ a: '\0' }, null] },
  { type: 'bytea', sent: [Buffer.alloc(0), null, Buffer.from([0, 255])] },
  { type: 'float8', sent: [0, null, -1.5, Number.MAX_SAFE_INTEGER, Infinity] },
])('Postgres reads the binary array $# of $type', async ({ type, sent, read = sent }) => {
  const rows = await withSession(database.url, (session) =>
    session.query<{ item: unknown }[]>(`SELECT unnest($1::${type}[]) AS item`, [
      binaryArray(type, sent),
    ]),
  );
  expect(rows.map(({ item }) => item)).toEqual(read);
});
