/** The program of the encoder's thread. Only this thread loads the formats. */
import { createHash } from 'node:crypto';
import {
  appendFileSync,
  closeSync,
  openSync,
  readFileSync,
  readSync,
  statSync,
  truncateSync,
} from 'node:fs';
import { parentPort } from 'node:worker_threads';

import { collectGarbage } from '#lib/health/garbage.js';
import { HAS_SMALL_MEMORY } from '#lib/quota/small-memory.js';
import { fittingBlock, type Format } from '../formats/format.js';
import { ndjson } from '../formats/ndjson.js';
import type { EncoderReply, EncoderResult, EncoderTask } from './encoder.js';

async function formatOf({ format, compression }: EncoderTask): Promise<Format> {
  if (format === 'ndjson') return ndjson;
  const { parquet } = await import('../formats/parquet.js');
  return parquet(compression === 'zstd' ? 'ZSTD' : 'SNAPPY');
}

const sizeOnDisk = (path: string): number => statSync(path, { throwIfNoEntry: false })?.size ?? 0;

/** An append creates a deleted file again, so only the size reveals the loss. */
function requireSize(actual: number, expected: number): void {
  if (actual !== expected)
    throw new Error(`A file of the spool has ${actual} bytes instead of ${expected}.`);
}

/** All tasks read into it. New buffers of this size would pile up between garbage collections. */
const scratch = Buffer.allocUnsafe(5 * 1024 * 1024);

/** Reads a file in parts. Each part is valid until the next one is read. */
function* partsOf(path: string): Generator<Buffer> {
  const descriptor = openSync(path, 'r');
  try {
    for (let read; (read = readSync(descriptor, scratch)) > 0;) yield scratch.subarray(0, read);
  } finally {
    closeSync(descriptor);
  }
}

function readRows({ rowsPath, rowBytes }: EncoderTask): Buffer {
  if (rowBytes >= scratch.length) return readFileSync(rowsPath);
  const [rows = Buffer.alloc(0)] = rowBytes === 0 ? [] : partsOf(rowsPath);
  return rows;
}

function sha256Of(path: string): string {
  const hash = createHash('sha256');
  for (const part of partsOf(path)) hash.update(part);
  return hash.digest('hex');
}

async function run(task: EncoderTask): Promise<EncoderResult> {
  const { path, rowBytes, before, isLast } = task;
  const format = await formatOf(task);
  const rows = readRows(task);
  requireSize(rows.length, rowBytes);
  const { content, encoded, taken } = fittingBlock(format, rows, before, task);
  const added = isLast ? Buffer.concat([content, format.footer(encoded)]) : content;
  // A thread that crashed may have done a part of this task.
  if (sizeOnDisk(path) > before.bytes) truncateSync(path, before.bytes);
  appendFileSync(path, added);
  const bytes = before.bytes + added.length;
  requireSize(sizeOnDisk(path), bytes);
  return { encoded, taken, file: isLast ? { path, bytes, sha256: sha256Of(path) } : undefined };
}

function reply(message: EncoderReply): void {
  parentPort!.postMessage(message, []);
  // A task leaves megabytes of buffers, but too few objects for V8 to collect by itself.
  if (HAS_SMALL_MEMORY) collectGarbage('all');
}

parentPort!.on('message', (task: EncoderTask) => {
  run(task).then(
    (result) => reply({ result }),
    (error: NodeJS.ErrnoException) => reply({ error, code: error.code }),
  );
});
