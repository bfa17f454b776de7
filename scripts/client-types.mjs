/** `npm run client:types` starts a Millrace, and writes the client's types from its OpenAPI document. */
import { fork } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import generate, { astToString } from 'openapi-typescript';
import { getReadyToRun, programPath } from './ready-to-run.mjs';

const TARGET = join(import.meta.dirname, '../packages/client/src/openapi.generated.ts');

async function readDocument() {
  const dataDir = await mkdtemp(join(tmpdir(), 'millrace-types-'));
  const key = `mr_${randomBytes(32).toString('base64url')}`;
  const isSetting = (name) => /^(MILLRACE|KAFKA|DATABASE)_/.test(name);
  const env = {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !isSetting(name))),
    MILLRACE_DATA_DIR: dataDir,
    MILLRACE_ADMIN_KEY: key,
    MILLRACE_HTTP_PORT: '0',
    MILLRACE_KAFKA_PORT: '0',
    MILLRACE_LOG_LEVEL: 'error',
  };
  const child = fork(programPath('main'), { env, cwd: dataDir });
  const exited = once(child, 'exit');
  try {
    const [started] = await Promise.race([once(child, 'message'), exited]);
    if (!started?.url) throw new Error('Millrace did not start.');
    const headers = { authorization: `Bearer ${key}` };
    return await (await fetch(`${started.url}/openapi.json`, { headers })).json();
  } finally {
    child.kill();
    await exited;
    await rm(dataDir, { recursive: true, force: true });
  }
}

await getReadyToRun();
const document = await readDocument();
// test/e2e/openapi.test.ts compares this hash with the document of the present code.
const source = JSON.stringify([document.paths, document.components]);
const header = `/**
 * Long because \`npm run client:types\` generates it from the OpenAPI document. Do not edit it.
 * Source: ${createHash('sha256').update(source).digest('hex')}
 */
`;
const types = await generate(document, { defaultNonNullable: false, emptyObjectsUnknown: true });
await writeFile(TARGET, header + astToString(types));
