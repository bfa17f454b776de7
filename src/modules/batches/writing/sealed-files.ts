/** The steps that put each event in exactly one file: seal, write, commit (ADR 88). */
import { randomBytes } from 'node:crypto';

import { SubscriptionMatcher } from '../../../delivery/subscription-matcher.js';
import type { Gap } from '../../../kafka/log/position.js';
import { fileNameOf, folderOf } from '../domain/layout.js';
import type { Draft, LocalFile } from '../domain/ports.js';
import { contentOf, withContent, type Place, type Seal } from '../domain/progress.js';
import { readRange } from '../reading/read-range.js';
import { matchingEvents } from './matching-events.js';
import type { OwnedPartition } from './owned-partition.js';

const SEAL_BYTES = 6;
const REREAD_TURN_MS = 10_000;

/** Events that were collected for one file. */
export interface Batch {
  readonly draft: Draft;
  readonly firstOffset: number;
  /** Unix milliseconds. */
  readonly hour: number;
  readonly events: number;
}

/**
 * Seals, writes and commits a batch.
 * @param end the place after its range
 * @throws Fenced, or an error of the store, the spool or the destination
 */
export async function writeBatch(owned: OwnedPartition, batch: Batch, end: Place): Promise<void> {
  const { partition, progress } = owned;
  const { settings, filters, recordHeaders = [] } = owned.services.subscription;
  const { format, compression, partitionBy } = settings.files;
  const range = { partition, from: progress.rangeFrom, to: end.offset };
  const file = await batch.draft.finish();
  const seal: Seal = {
    folder: folderOf(partitionBy, batch.hour),
    name: fileNameOf(range, randomBytes(SEAL_BYTES).toString('hex'), format),
    from: range.from,
    readFrom: batch.firstOffset,
    end,
    format,
    compression,
    filters: filters.map((each) => ({ ...each, from: { [partition]: each.from[partition] ?? 0 } })),
    recordHeaders,
    contents: [{ events: batch.events, bytes: file.bytes, gaps: [] }],
  };
  await owned.advance({
    place: end,
    rangeFrom: end.offset,
    hour: batch.hour,
    openedAt: null,
    seal,
  });
  await writeAndCommit(owned, seal, file);
}

/**
 * Reads a range that was sealed earlier, and writes it under the same name. If the log has lost all
 * of it, the file has no events: it keeps a former owner from using the name later.
 * @throws like `writeBatch`, and LogUnavailable
 */
export async function writeAgain(owned: OwnedPartition, sealed: Seal): Promise<void> {
  const { format, compression, recordHeaders } = sealed;
  const { spool, turns, subscription } = owned.services;
  const turn = await turns.take(REREAD_TURN_MS, owned.stopped);
  const draft = spool.open({
    owner: subscription.uid,
    format,
    compression,
    recordHeaders,
    signal: owned.stopped,
  });
  try {
    const { events, gaps } = await readAgain(owned, sealed, draft);
    const file = await draft.finish();
    turn?.end();
    const seal = withContent(sealed, { events, gaps, bytes: file.bytes });
    await owned.save({ seal });
    await writeAndCommit(owned, seal, file);
  } finally {
    turn?.end();
    await draft.discard();
  }
}

async function readAgain(
  { services, partition, stopped }: OwnedPartition,
  { readFrom: from, end, filters }: Seal,
  draft: Draft,
): Promise<{ readonly events: number; readonly gaps: readonly Gap[] }> {
  const { subscription, eventLog, nameOf } = services;
  const matcher = new SubscriptionMatcher({ ...subscription, filters });
  const range = { ...end, topic: subscription.topic, partition, from, to: end.offset };
  const gaps: Gap[] = [];
  let events = 0;
  for await (const { records, gap } of readRange(eventLog, range, stopped)) {
    if (gap !== undefined) gaps.push(gap);
    events += await draft.append(matchingEvents(records, matcher, nameOf));
  }
  return { events, gaps };
}

async function writeAndCommit(owned: OwnedPartition, seal: Seal, local: LocalFile): Promise<void> {
  const { destination } = owned.services;
  const { folder, from: fromOffset, end } = seal;
  const name = folder.path + seal.name;
  const size = await destination.write(name, local, owned.abandoned);
  const { events, bytes, gaps } = contentOf(seal, size);
  const range = { partition: owned.partition, fromOffset, toOffset: end.offset };
  const file = { url: destination.urlOf(name), ...range, events, sizeBytes: size ?? bytes, folder };
  await owned.save({ seal: null }, { file, gaps });
}
