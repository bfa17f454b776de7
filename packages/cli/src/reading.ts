import type { Gap, PartitionRange } from '@millrace/client';

import type { Command } from './command.js';
import { Failure } from './failure.js';
import type { Session } from './session.js';
import {
  atLeast,
  filterOf,
  filterOption,
  queryPosition,
  POSITION_FORMS,
  typeOption,
  type FilterOptions,
} from './values.js';

/** The options that select events of a topic. */
export interface Selection extends FilterOptions {
  readonly from?: string;
  readonly to?: string;
  readonly key?: string;
  readonly keyBase64?: string;
  readonly partition?: number;
  readonly raw?: boolean;
}

/** Adds the options of a selection. */
export const withSelection = (command: Command): Command =>
  command
    .option('--from <position>', `where to begin: ${POSITION_FORMS}`, queryPosition)
    .option(
      '--to <position>',
      'where to end, exclusive; then --from defaults to earliest',
      queryPosition,
    )
    .addOption(typeOption())
    .addOption(filterOption())
    .option('--key <key>', 'only events with this key')
    .option('--key-base64 <bytes>', 'the same for a key that is not text')
    .option('--partition <number>', 'only this partition', atLeast(0))
    .option('--raw', 'the bytes of records, even if the topic decodes them');

/** Reads a selection, and reports its gaps. */
export class Reading {
  readonly gaps: Gap[] = [];
  /** The offsets at the start. Empty until Millrace has answered. */
  range: readonly PartitionRange[] = [];

  constructor(
    private readonly session: Session,
    private readonly topic: string,
    private readonly selection: Selection,
  ) {}

  /** Yields whole lines of NDJSON. It ends without an error only at the end of the range. */
  async *chunks(): AsyncGenerator<Buffer, void> {
    const { client, signal } = this.session;
    const { from, to, key, keyBase64, partition } = this.selection;
    const chunks = client.tailBytes(this.topic, {
      from,
      to,
      key,
      keyBase64,
      partition,
      raw: this.selection.raw,
      filter: filterOf(this.selection),
      signal,
      onRange: (range) => this.onRange(range),
      onGap: (gap) => this.onGap(gap),
    });
    for await (const { buffer, byteOffset, length } of chunks)
      yield Buffer.from(buffer, byteOffset, length);
    signal.throwIfAborted();
  }

  /** Like `chunks`, but yields batches of lines. */
  async *lines(): AsyncGenerator<string[], void> {
    for await (const chunk of this.chunks()) yield chunk.toString().slice(0, -1).split('\n');
  }

  /** @throws Failure if there was a gap */
  requireWhole(): void {
    if (this.gaps.length > 0) throw new Failure('gap', 'Events are missing: the range has a gap.');
  }

  private onRange(range: readonly PartitionRange[]): void {
    if (this.range.length > 0) return;
    this.range = range;
    if (this.selection.to !== undefined) return;
    this.session.patience.endless = true;
    this.session.note(`Following ${this.topic}. Stop with Ctrl-C.`);
  }

  private onGap(gap: Gap): void {
    this.gaps.push(gap);
    const { partition, fromOffset, toOffset, reason } = gap;
    const last = toOffset > fromOffset ? toOffset - 1 : 'an unknown end';
    this.session.note(
      `Gap in partition ${partition}: offsets ${fromOffset} to ${last} are ${reason}.`,
    );
  }
}
