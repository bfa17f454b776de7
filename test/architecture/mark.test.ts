/** The client defines the mark. The server is built without the client, so it gets a copy. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const SOURCE = 'packages/client/src/kafka/mark.ts';
const root = join(import.meta.dirname, '../..');
const target = join(root, 'src/model/deliveries/mark.generated.ts');

describe("the server's format and hash of a mark", () => {
  it("are the client's; `npm run generate` updates them", () => {
    const generated = `/** \`npm run generate\` copies this file from ${SOURCE}. Do not edit it. */\n${readFileSync(join(root, SOURCE), 'utf8')}`;
    if (process.env['UPDATE_SNAPSHOT']) writeFileSync(target, generated);
    expect(readFileSync(target, 'utf8')).toBe(generated);
  });
});
