import { readFile } from 'node:fs/promises';
import { addAbortSignal } from 'node:stream';
import { buffer } from 'node:stream/consumers';

import { NotUtf8, strictText } from '../../../src/lib/files/strict-text.js';
import { Failure } from './failure.js';
import type { Host } from './host.js';

/** Decodes a file, or some of its lines. @throws Failure that names the file and the line */
export function textOf(file: string, bytes: Buffer, firstLine?: number): string {
  try {
    return strictText(file === '-' ? 'standard input' : file, bytes, firstLine);
  } catch (error) {
    throw error instanceof NotUtf8 ? new Failure('usage', `${error.message}.`) : error;
  }
}

/** The text of a file that an option names. `-` is standard input, which can be read only once. */
export const readInput = async ({ stdin, signal }: Host, file: string): Promise<string> =>
  textOf(file, await (file === '-' ? buffer(addAbortSignal(signal, stdin)) : readFile(file)));
