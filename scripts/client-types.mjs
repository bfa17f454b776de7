/** A part of `npm run generate`: it starts a Millrace, and writes the client's types from its OpenAPI document. */
import { createHash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import generate, { astToString } from 'openapi-typescript';
import { readDocument } from './openapi-document.mjs';

const TARGET = join(import.meta.dirname, '../packages/client/src/openapi.generated.ts');

const document = await readDocument();
// test/e2e/openapi.test.ts compares this hash with the document of the present code.
const source = JSON.stringify([document.paths, document.components]);
const header = `/**
 * \`npm run generate\` generates this file from the OpenAPI document. Do not edit it.
 * Source: ${createHash('sha256').update(source).digest('hex')}
 */
`;
const types = await generate(document, { defaultNonNullable: false, emptyObjectsUnknown: true });
await writeFile(TARGET, header + astToString(types));
