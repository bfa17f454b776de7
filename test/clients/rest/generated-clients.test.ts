import { execFile } from 'node:child_process';
import { copyFile, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { RealMillrace } from '../../crash/support/real-millrace.js';
import { pythonGenerator, typescriptGenerator } from '../../kafka/cached-tools.mjs';

const run = promisify(execFile);
const programs = join(import.meta.dirname, '../generated');
const STARTS = ['earliest', { time: '2026-01-01T00:00:00+00:00' }, { offsets: { '0': 0 } }];

describe('a client made from the OpenAPI document', () => {
  let millrace: RealMillrace;
  let folder: string;
  let document: string;

  beforeAll(async () => {
    millrace = await RealMillrace.create();
    folder = await mkdtemp(join(tmpdir(), 'millrace-generated-'));
    document = join(folder, 'openapi.json');
    const headers = { authorization: `Bearer ${millrace.adminKey}` };
    const answer = await fetch(`${millrace.url}/openapi.json`, { headers });
    await writeFile(document, await answer.text());
  });
  afterAll(async () => {
    await millrace.remove();
    await rm(folder, { recursive: true });
  });

  /** Runs a program that prints how subscriptions begin, as it read them. */
  const readBy = async (program: string, script: string): Promise<unknown> => {
    const { stdout } = await run(program, [script, millrace.url!, millrace.adminKey], {
      cwd: folder,
    });
    return JSON.parse(stdout);
  };

  it('by openapi-typescript compiles, and reads subscriptions of every start', async () => {
    const bin = join(await typescriptGenerator(), 'node_modules/.bin');
    await run(join(bin, 'openapi-typescript'), [document, '-o', join(folder, 'api.d.ts')]);
    await copyFile(join(programs, 'use.ts'), join(folder, 'use.mts'));
    const types = join(import.meta.dirname, '../../../node_modules/@types');
    const options = ['--strict', '--module', 'nodenext', '--target', 'es2023'];
    await run(join(bin, 'tsc'), [...options, '--typeRoots', types, '--types', 'node', 'use.mts'], {
      cwd: folder,
    });
    expect(await readBy(process.execPath, 'use.mjs')).toEqual(STARTS);
  });

  it('by openapi-python-client is whole, and reads subscriptions of every start', async () => {
    const bin = join(await pythonGenerator(), 'bin');
    const args = ['generate', '--path', document, '--output-path', join(folder, 'client')];
    const { stdout, stderr } = await run(join(bin, 'openapi-python-client'), [
      ...args,
      '--meta',
      'none',
    ]);
    expect(stdout + stderr).not.toMatch(/parsing|Unable to process/);
    await copyFile(join(programs, 'use.py'), join(folder, 'use.py'));
    expect(await readBy(join(bin, 'python'), 'use.py')).toEqual(STARTS);
  });
});
