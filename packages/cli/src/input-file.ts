import { readFile } from 'node:fs/promises';
import { addAbortSignal } from 'node:stream';
import { text } from 'node:stream/consumers';

import type { Host } from './host.js';

/** The text of a file that an option names. `-` is standard input, which can be read only once. */
export const readInput = ({ stdin, signal }: Host, file: string): Promise<string> =>
  file === '-' ? text(addAbortSignal(signal, stdin)) : readFile(file, 'utf8');
