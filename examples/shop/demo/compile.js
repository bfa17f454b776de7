import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { transformFile } from '@swc/core';
import { replaceFile } from '../../../scripts/build/replace-file.mjs';

const PAYMENTS = join(import.meta.dirname, '../payments');
const configFile = join(import.meta.dirname, '../../../.swcrc');

/** Compiles the Nest service to its dist/, as `nest build` would in a project of its own. */
export async function compilePayments() {
  for (const name of await readdir(join(PAYMENTS, 'src'))) {
    const { code } = await transformFile(join(PAYMENTS, 'src', name), { configFile, swcrc: false });
    await replaceFile(join(PAYMENTS, 'dist', name.replace(/\.ts$/, '.js')), code);
  }
}
