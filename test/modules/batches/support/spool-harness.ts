import { createHash } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import zlib from 'node:zlib';

import { Logger } from '@nestjs/common';

import { Quota } from '#lib/quota/quota.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { DraftOptions, FileEvent, LocalFile } from '#modules/batches/domain/ports.js';
import { DiskSpool } from '#modules/batches/pipeline/spool/disk-spool.js';
import type { Encoder } from '#modules/batches/pipeline/spool/encoder.js';
import { parquetRowsOf } from '../../../support/file-rows.js';
import { place, readForeign } from '../../../support/foreign-record.js';

/** The event of a record; the parts that are not given are empty. */
export function eventOf(parts: Partial<LogRecord>): FileEvent {
  const record = { ...place, key: null, value: null, headers: [], bytes: 0, detach() {}, ...parts };
  return { record, event: readForeign(record) };
}

/** The numbers below `length`. */
export const upTo = (length: number): number[] => Array.from({ length }, (_, index) => index);

/** Bytes that do not compress, the same in each run. */
export const noise = (seed: number, outputLength: number): Buffer =>
  createHash('shake128', { outputLength }).update(String(seed)).digest();

/** Events from offset 0 on. */
export const eventsOf = (count: number, bytes = 300): FileEvent[] =>
  upTo(count).map((offset) => eventOf({ offset, value: noise(offset, bytes) }));

/** By default: NDJSON without a limit. */
export const optionsOf = (more: Partial<DraftOptions> = {}): DraftOptions => ({
  holder: ['lake'],
  format: 'ndjson',
  compression: 'gzip',
  recordHeaders: [],
  signal: new AbortController().signal,
  ...more,
});

/** Checks a file's size and hash. @returns its rows in the form of NDJSON */
export async function rowsIn({
  path,
  bytes,
  sha256,
}: LocalFile): Promise<Record<string, unknown>[]> {
  const content = await readFile(path);
  expect([content.length, createHash('sha256').update(content).digest('hex')]).toEqual([
    bytes,
    sha256,
  ]);
  if (content.toString('latin1', 0, 4) !== 'PAR1') {
    const text = zlib.gunzipSync(content);
    // The last member's length is the whole length only if there is one member.
    expect(content.readUInt32LE(bytes - 4)).toBe(text.length);
    return text
      .toString()
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line));
  }
  return parquetRowsOf(content);
}

/** The offsets of a file's rows. */
export const offsetsIn = async (file: LocalFile) =>
  (await rowsIn(file)).map((row) => row['offset']);

/** Gives each test a directory, and closes the spools that it opens there. */
export function useSpools() {
  const spools: DiskSpool[] = [];
  const harness = {
    root: '',
    spool(maxBytes?: number, encoder?: Encoder): DiskSpool {
      spools.push(new DiskSpool(harness.root, new Quota(maxBytes ?? 1024 ** 3), encoder));
      return spools.at(-1)!;
    },
    async files(): Promise<string[]> {
      const entries = await readdir(harness.root, { recursive: true, withFileTypes: true });
      return entries
        .filter((each) => each.isFile())
        .map((each) => join(each.parentPath, each.name))
        .toSorted();
    },
  };
  beforeEach(async () => {
    Logger.overrideLogger(false);
    harness.root = await mkdtemp(join(tmpdir(), 'spool-'));
  });
  afterEach(async () => {
    for (const spool of spools.splice(0)) await spool.onApplicationShutdown();
    await rm(harness.root, { recursive: true });
  });
  return harness;
}
