/** The client defines what both sides must agree on. The server is built without the client, so it gets copies. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '../..');

describe.each([
  ['packages/client/src/kafka/mark.ts', 'src/model/deliveries/mark.generated.ts'],
  [
    'packages/client/src/kafka/record-attributes.ts',
    'src/model/topics/record-attributes.generated.ts',
  ],
])("the server's copy of %s", (source, copy) => {
  it("equals the client's; `npm run generate` updates it", () => {
    const generated = `/** \`npm run generate\` copies this file from ${source}. Do not edit it. */\n${readFileSync(join(root, source), 'utf8')}`;
    if (process.env['UPDATE_SNAPSHOT']) writeFileSync(join(root, copy), generated);
    expect(readFileSync(join(root, copy), 'utf8')).toBe(generated);
  });
});
