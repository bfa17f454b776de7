/**
 * Three steps put each event in exactly one file (docs/design/files.md). The writer first stores
 * the file's range and name in Postgres: that record is the seal. It then writes the file, and
 * commits it. After a crash, the next owner finds the seal and writes that range under that name.
 */
import { randomBytes } from 'node:crypto';

import { LogError } from '#kafka/client/log.errors.js';
import { FRESH_MS } from '#kafka/client/read/chunk-cache.js';
import { readRange } from '#kafka/client/read-range.js';
import { SubscriptionMatcher } from '#kits/subscriptions/domain/subscription-matcher.js';
import { sleep } from '#lib/async/wait.js';
import type { Gap } from '#model/log/position.js';
import type { FilePeriod } from '../../domain/file-period.js';
import { fileNameOf, folderOf } from '../../domain/layout.js';
import type { Draft, LocalFile } from '../../domain/ports.js';
import { contentOf, withContent, type EpochPosition, type Seal } from '../../domain/progress.js';
import { spoolHolderOf } from '../../domain/store-holder.js';
import { faultOf } from '../../domain/writer.errors.js';
import { FileOffsets, matchingEvents, startFileAttempt } from './file-events.js';
import type { OwnedPartition } from './owned-partition.js';

/** When a batch got its first event, in Unix milliseconds, and that event's offset. */
interface BatchStart {
  readonly openedAt: number;
  readonly firstOffset: number;
}

/**
 * Whether compaction or DeleteRecords may have erased events since the batch collected them. Erased
 * events must not reach a file, so the caller then reads the range again. Expired events count as
 * erased, because Kafka does not say what moved the log's start. The result is false if Kafka
 * cannot answer, because the batch may be the only copy.
 */
async function mayHaveErasedEvents(
  { services, partition }: OwnedPartition,
  { openedAt, firstOffset }: BatchStart,
): Promise<boolean> {
  const now = services.clock.now().getTime();
  if (now - openedAt <= FRESH_MS) return false;
  const { admin } = services.eventLog;
  const { topic } = services.subscription;
  try {
    const configs = await admin.topicConfigs(topic);
    if (configs['cleanup.policy']?.includes('compact')) return true;
    const starts = await admin.knownOffsets(topic, 'earliest', [partition]);
    return (starts.get(partition) ?? 0) > firstOffset;
  } catch (error) {
    if (error instanceof LogError) return false;
    throw error;
  }
}

const NAME_SUFFIX_BYTES = 6;
/** A permit to read a range again expires after this time, so a stuck reader blocks no others. */
const REREAD_PERMIT_MS = 10_000;

/** Events that were collected for one file. */
export interface Batch extends BatchStart {
  readonly draft: Draft;
  readonly period: FilePeriod;
  readonly offsets: FileOffsets;
}

/**
 * Seals, writes and commits a batch.
 * @param end the position after its range
 * @throws Fenced, or an error of the store, the spool or the destination
 */
export async function writeBatch(
  owned: OwnedPartition,
  batch: Batch,
  end: EpochPosition,
): Promise<void> {
  const { partition, progress } = owned;
  const { settings, filters, recordHeaders } = owned.services.subscription;
  const { format, compression, partitionBy } = settings.files;
  const range = { partition, from: progress.rangeFrom, to: end.offset };
  const file = await batch.draft.finish();
  const seal: Seal = {
    folder: folderOf(partitionBy, batch.period.hour),
    name: fileNameOf(range, randomBytes(NAME_SUFFIX_BYTES).toString('hex'), format),
    from: range.from,
    readFrom: batch.firstOffset,
    end,
    format,
    compression,
    filters: filters.map((each) => ({ ...each, from: { [partition]: each.from[partition] ?? 0 } })),
    recordHeaders,
    decodes: owned.services.decodes,
    contents: [{ events: batch.offsets.count, bytes: file.bytes, gaps: [] }],
  };
  await owned.advance({
    position: end,
    rangeFrom: end.offset,
    hour: batch.period.hour,
    openedAt: null,
    seal,
  });
  if (!(await mayHaveErasedEvents(owned, batch)))
    return writeAndCommit(owned, seal, file, batch.offsets);
  await batch.draft.discard();
  await writeAgain(owned, seal);
}

/**
 * Reads a range that was sealed earlier, and writes it under the same name. If the log has lost all
 * of it, the file has no events: it keeps a former owner from using the name later.
 * @throws like `writeBatch`, and LogUnavailable
 */
export async function writeAgain(owned: OwnedPartition, sealed: Seal): Promise<void> {
  const { format, compression, recordHeaders } = sealed;
  const { spool, semaphore, subscription } = owned.services;
  const permit = await semaphore.acquire(REREAD_PERMIT_MS, owned.stopped);
  const draft = spool.open({
    holder: spoolHolderOf(subscription),
    format,
    compression,
    recordHeaders,
    signal: owned.stopped,
  });
  try {
    const { offsets, gaps } = await readAgain(owned, sealed, draft);
    const file = await draft.finish();
    permit?.release();
    const seal = withContent(sealed, { events: offsets.count, gaps, bytes: file.bytes });
    await owned.save({ seal });
    await writeAndCommit(owned, seal, file, offsets);
  } finally {
    permit?.release();
    await draft.discard();
  }
}

async function readAgain(
  owned: OwnedPartition,
  { readFrom: from, end, filters, decodes }: Seal,
  draft: Draft,
): Promise<{ readonly offsets: FileOffsets; readonly gaps: readonly Gap[] }> {
  const { services, partition, stopped } = owned;
  const { subscription, eventLog, times } = services;
  const decoder = decodes ? owned.decoder : undefined;
  const matcher = new SubscriptionMatcher({ ...subscription, filters });
  const range = { ...end, topic: subscription.topic, partition, from, to: end.offset };
  const gaps: Gap[] = [];
  const offsets = new FileOffsets();
  for await (const { records, gap } of readRange(eventLog, range, stopped)) {
    if (gap !== undefined) gaps.push(gap);
    if (decodes)
      while ((await owned.resolve(records)).length < records.length)
        await sleep(times.registryRetryMs, stopped);
    for (const { events } of matchingEvents(owned, records, decoder, matcher))
      offsets.add(events.slice(0, await draft.append(events)));
  }
  return { offsets, gaps };
}

async function writeAndCommit(
  owned: OwnedPartition,
  seal: Seal,
  local: LocalFile,
  offsets: FileOffsets,
): Promise<void> {
  const { destination, subscription, clock, decodingReports } = owned.services;
  const { folder, from: fromOffset, end } = seal;
  const name = folder.path + seal.name;
  const url = destination.urlOf(name);
  const recordAttempt = startFileAttempt(owned, { topicId: end.topicId, file: url }, offsets);
  const size = await destination.write(name, local, owned.abandoned).catch((error: unknown) => {
    if (!owned.abandoned.aborted) recordAttempt(faultOf(error));
    throw error;
  });
  const { events, bytes, gaps } = contentOf(seal, size);
  // The destination may have an earlier version of the file, which lacks some of these events.
  if (events >= offsets.count) recordAttempt();
  const range = { partition: owned.partition, fromOffset, toOffset: end.offset };
  const file = { url, ...range, events, sizeBytes: size ?? bytes, folder };
  await owned.save({ seal: null }, { file, gaps });
  offsets.countIn(owned.services.countsOf(subscription.topic), clock.now().getTime());
  if (offsets.undecodable > 0) decodingReports.undecodable(subscription.uid, offsets.undecodable);
}
