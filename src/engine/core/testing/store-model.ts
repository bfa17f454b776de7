import type { Gap } from '#model/log/position.js';
import type {
  AcquiredPartition,
  CountedOnce,
  EarlyCause,
  PendingEnd,
  PendingName,
  PendingWrite,
  LaneRow,
  PartitionCheckpoint,
  PendingRecord,
  ResultWrite,
  StoredSeek,
} from '../checkpoint.js';
import { isPassedBy, runsAgainFrom } from '../move.js';
import { HashCounts } from '../delays/hash-counts.js';
import { postpone } from '../retry-schedule.js';
import { coveredRow } from '../sleeping-lane.js';
import { isIn } from '../stored-states.js';
import { keyHashOf } from '../order-key.js';

/** A stored pending record with all its fields. */
export type ModelRow = Omit<PendingWrite, 'state'> & {
  readonly state: PendingRecord['state'];
  /** False: it became `requested`, and its owner does not know that yet. */
  readonly taken: boolean;
  /** Whether a `deferred` row waits for its key. */
  readonly blocked?: boolean;
};

const nameOf = ({ topicId, offset }: Omit<PendingName, 'subscriptionUid'>): string =>
  `${topicId}/${offset}`;

/** Does what the docs of src/engine/core/checkpoint.ts say, for one lane. */
export class StoreModel {
  readonly rows = new Map<string, ModelRow>();
  /** By offset. */
  readonly results = new Map<number, ResultWrite>();
  /** The texts of the outcomes since the last seek. */
  readonly outcomes: string[] = [];
  readonly gaps: Gap[] = [];
  readonly earlyEnds = new Map<number, EarlyCause>();
  /** Finished deliveries per operation. */
  readonly ended = new Map<string, number>();
  /** Requested retries by offset, with their operations. */
  readonly asked = new Map<string, string>();
  lane: LaneRow | undefined;
  partition: AcquiredPartition['stored'];
  /** The requested seek. */
  wanted: Pick<StoredSeek, 'topicId' | 'offset' | 'number' | 'keptUntil' | 'handled'> | undefined;
  private ownerEpoch = 0;
  sequence = 0;

  /** Rows that count against the limit. */
  get counted(): number {
    return [...this.rows.values()].filter(
      ({ state }) => !['done', 'dead', 'deferred'].includes(state),
    ).length;
  }

  /** After a crash, everything from this offset on is read again. */
  get readsFrom(): number {
    return this.lane?.fromOffset ?? this.partition?.floor ?? 0;
  }

  /** The `deferred` rows that do not wait for their key, by due time. */
  get delayed(): readonly PendingRecord[] {
    return this.allDelayed
      .filter(({ blocked }) => !blocked)
      .sort((one, other) => one.due! - other.due!);
  }

  /** By offset. */
  get allDelayed(): readonly (PendingRecord & { readonly blocked: boolean })[] {
    return [...this.rows.values()]
      .filter(({ state }) => state === 'deferred')
      .sort((one, other) => one.offset - other.offset)
      .map((row) =>
        Object.assign(stored(row), {
          blocked: row.blocked === true,
          hasRecord: row.record !== null,
          requestedBy: this.asked.get(nameOf(row)),
        }),
      );
  }

  get keyHashes(): HashCounts {
    const hashes = new HashCounts();
    for (const { keyHash } of this.rows.values()) if (keyHash !== undefined) hashes.add(keyHash, 1);
    return hashes;
  }

  /** See `DelayedRows.lineUp`. */
  lineUp(): HashCounts {
    const unordered = [...this.rows.values()].filter(
      ({ state, orderKey, keyHash }) => state === 'deferred' && orderKey && keyHash === undefined,
    );
    for (const row of unordered)
      this.rows.set(nameOf(row), { ...row, keyHash: keyHashOf(lineOf(row)), blocked: true });
    this.unblockFirst(unordered, true);
    return this.keyHashes;
  }

  /** @returns a function that makes the store forget all that it stores from now on */
  replicate(): () => void {
    const copyOf = (value: unknown) =>
      value instanceof Map ? new Map(value) : Array.isArray(value) ? [...value] : value;
    const fieldsOf = (from: object) =>
      Object.entries(from).map(([name, value]) => [name, copyOf(value)]);
    const replica = Object.fromEntries(fieldsOf(this));
    // A failover gives no owner epoch out again.
    return () =>
      void Object.assign(this, Object.fromEntries(fieldsOf(replica)), {
        ownerEpoch: this.ownerEpoch,
      });
  }

  row(topicId: string, offset: number): ModelRow | undefined {
    return this.rows.get(nameOf({ topicId, offset }));
  }

  write(checkpoint: PartitionCheckpoint): void {
    const { topicId, floor, leaderEpoch, retire } = checkpoint;
    const before = this.sequence;
    const isNew = ({ since }: CountedOnce): boolean => since > before;
    this.sequence = checkpoint.sequence;
    this.partition = { topicId, floor, leaderEpoch };
    if (retire !== null) this.retire(topicId, retire);
    this.lane = checkpoint.lanes.at(-1) ?? this.lane;
    const [proof] = checkpoint.covered ?? [];
    if (proof && (this.rows.size === 0 || !this.lane || this.lane.isImplied))
      this.lane = coveredRow(proof.subscriptionUid, proof.filterRevision);
    this.gaps.push(...checkpoint.gaps.map(({ gap }) => gap));
    for (const { byMs } of checkpoint.shifts.filter(isNew)) this.shift(byMs);
    for (const write of checkpoint.writes) this.store(write);
    for (const result of checkpoint.results ?? []) this.results.set(result.offset, result);
    for (const { offset, cause } of checkpoint.earlyEnds ?? []) this.earlyEnds.set(offset, cause);
    for (const { text, since } of checkpoint.outcomes ?? [])
      if (since! > before) this.outcomes.push(text);
    for (const end of checkpoint.ends) this.end(end);
    const deferred = checkpoint.writes.filter(({ keyHash }) => keyHash !== undefined);
    this.unblockFirst(checkpoint.freedKeys ?? [], true);
    this.unblockFirst(deferred, false);
    for (const { operationId, delivered, failed } of checkpoint.operations.filter(isNew)) {
      this.step(operationId, delivered + failed);
    }
    const over = [...checkpoint.ends, ...checkpoint.writes.filter(({ state }) => state === 'dead')];
    for (const one of over) this.endAsked(one);
    for (const one of checkpoint.failedRetries) this.endAsked(one, one.operationId);
  }

  /** Requests retries of waiting rows that have no request yet. @returns how many */
  ask(which: (row: ModelRow) => boolean, operationId: string): number {
    const waiting = [...this.rows.values()].filter(
      (row) => !['dead', 'done'].includes(row.state) && !this.asked.has(nameOf(row)) && which(row),
    );
    for (const row of waiting) this.asked.set(nameOf(row), operationId);
    return waiting.length;
  }

  acquire(): AcquiredPartition {
    this.ownerEpoch += 1;
    this.sequence = 0;
    return this.load();
  }

  private load(): AcquiredPartition {
    const readsFrom = Math.min(this.readsFrom, this.partition?.floor ?? 0);
    const isReadAgain = ({ topicId, offset }: ModelRow): boolean =>
      topicId === (this.partition?.topicId ?? topicId) && offset >= readsFrom;
    this.take((row) => row.due === null);
    const rows = [...this.rows.values()];
    const hashes = this.keyHashes;
    return {
      ...PARTITION,
      ownerEpoch: this.ownerEpoch,
      stored: this.partition,
      covered: this.lane?.isImplied ? [{ ...this.lane, uids: [this.lane.subscriptionUid] }] : [],
      lanes:
        this.lane === undefined || this.lane.isImplied
          ? []
          : [
              {
                ...this.lane,
                keyHashes: hashes.isEmpty ? undefined : hashes,
                hasDelayed: this.allDelayed.length > 0 || undefined,
              },
            ],
      pending: rows
        .filter(
          (row) => (row.taken && !['dead', 'deferred'].includes(row.state)) || isReadAgain(row),
        )
        .map((row) => stored(row.taken ? row : { ...row, state: 'dead' })),
    };
  }

  /** Marks a dead letter to be sent again. */
  retryDead(row: ModelRow, operationId: string, now: number): void {
    const anew = { ...row, attempts: 0, due: now, operationId };
    this.rows.set(nameOf(row), { ...anew, state: 'requested', taken: false });
  }

  /** Marks an event to be sent again. @returns false if it was going to be sent anyway */
  resend(event: Omit<ModelRow, 'state' | 'taken'>): boolean {
    const present = this.row(event.topicId, event.offset);
    if (present !== undefined && !['dead', 'done'].includes(present.state)) return false;
    this.rows.set(nameOf(event), { ...event, due: null, state: 'requested', taken: false });
    return true;
  }

  /** Carries out the requested seek. @returns what is still to be sent on request */
  seek(lane: LaneRow): readonly PendingRecord[] {
    const { topicId, offset, number } = this.wanted!;
    this.wanted = undefined;
    this.lane = lane;
    this.earlyEnds.clear();
    this.outcomes.length = 0;
    for (const row of this.rows.values()) {
      const isRead = row.topicId === topicId && row.offset >= offset;
      if (row.state === 'dead' && isRead) this.rename(row, `${topicId}#seek${number}`);
      if ((row.state === 'deferred' && row.operationId !== null) || !row.taken) {
        const unordered = { ...row, keyHash: undefined, blocked: false };
        this.rows.set(nameOf(row), { ...unordered, state: 'requested', taken: true });
        this.endAsked(row);
      }
      if (!['active', 'queued', 'done', 'deferred'].includes(row.state) || row.operationId !== null)
        continue;
      this.delete(row);
      this.endAsked(row);
    }
    const kept = [...this.rows.values()].filter(({ state, taken }) => state !== 'dead' && taken);
    return kept.map(stored).toSorted((one, other) => one.offset - other.offset);
  }

  /** Carries out the requested move. */
  move(lane: LaneRow): { row: LaneRow; pending: readonly PendingRecord[] } {
    const move = this.wanted!;
    this.wanted = undefined;
    this.lane = lane;
    const until = runsAgainFrom(move, lane);
    const ends = (row: ModelRow): boolean =>
      row.state === 'done'
        ? row.offset >= until && this.earlyEnds.get(row.offset) !== 'cancelled'
        : row.state !== 'dead' && row.operationId === null && isPassedBy(move, row.offset);
    const ended = [...this.rows.values()].filter(ends);
    for (const row of ended) {
      this.delete(row);
      this.endAsked(row);
    }
    const loaded = [...this.rows.values()].filter((row) => isIn('waiting', row.state) && row.taken);
    const inMemory = new Set(loaded.map(({ orderKey }) => orderKey?.toString('latin1')));
    const isFree = (row: ModelRow) =>
      row.state !== 'done' && row.orderKey && !inMemory.has(lineOf(row));
    this.unblockFirst(ended.filter(isFree), true);
    const { lanes, pending } = this.load();
    return { row: lanes[0]!, pending };
  }

  delete(row: ModelRow): void {
    this.rows.delete(nameOf(row));
  }

  takeManualRetries(room = Infinity): readonly PendingRecord[] {
    return this.take(({ due }) => due === null || (room -= 1) >= 0);
  }

  private take(isWanted: (row: ModelRow) => boolean): readonly PendingRecord[] {
    const untaken = [...this.rows.values()].filter(({ taken }) => !taken);
    const found = untaken.sort((one, other) => one.offset - other.offset).filter(isWanted);
    for (const row of found) this.rows.set(nameOf(row), { ...row, taken: true });
    return found.map(stored);
  }

  delayedAt(topicId: string, offset: number): PendingRecord | undefined {
    return this.allDelayed.find((row) => row.topicId === topicId && row.offset === offset);
  }

  unblockFirst(keys: readonly Keyed[], isFreed: boolean): void {
    if (keys.length === 0) return;
    const ordered = [...this.rows.values()].filter(({ keyHash }) => keyHash !== undefined);
    const lines = Map.groupBy(ordered, lineOf);
    for (const name of new Set(keys.map(lineOf))) {
      const rows = (lines.get(name) ?? []).toSorted((one, other) => one.offset - other.offset);
      if (!isFreed && rows.every(({ blocked }) => blocked)) continue;
      for (const [at, row] of rows.entries())
        this.rows.set(nameOf(row), { ...row, blocked: at > 0 });
    }
  }

  private step(operationId: string, ended: number): void {
    this.ended.set(operationId, (this.ended.get(operationId) ?? 0) + ended);
  }

  private endAsked(name: Omit<PendingName, 'subscriptionUid'>, by?: string): void {
    const operationId = this.asked.get(nameOf(name));
    if (operationId === undefined || operationId !== (by ?? operationId)) return;
    this.asked.delete(nameOf(name));
    this.step(operationId, 1);
  }

  private retire(topicId: string, { fromOffset, as }: { fromOffset: number; as: string }): void {
    for (const row of this.rows.values()) {
      if (row.topicId !== topicId || row.offset < fromOffset) continue;
      this.rename(row, as);
      const asked = this.asked.get(nameOf(row));
      if (asked === undefined) continue;
      this.asked.delete(nameOf(row));
      this.asked.set(nameOf({ ...row, topicId: as }), asked);
    }
  }

  private rename(row: ModelRow, topicId: string): void {
    this.delete(row);
    this.rows.set(nameOf({ ...row, topicId }), { ...row, topicId });
  }

  private shift(byMs: number): void {
    for (const [name, row] of this.rows) {
      if (!['active', 'deferred'].includes(row.state) || row.backoff === null) continue;
      const backoff = postpone(row.backoff, byMs);
      const timedAt = row.timedAt && row.timedAt + byMs;
      this.rows.set(name, { ...row, timedAt, due: (row.due ?? 0) + byMs, backoff });
    }
  }

  private store(write: PendingWrite): void {
    const present = this.rows.get(nameOf(write));
    if (present?.taken === false) return;
    const record = write.record ?? present?.record ?? null;
    const summary = write.summary ?? present?.summary ?? null;
    const error = write.error ?? present?.error ?? null;
    const blocked = write.keyHash !== undefined;
    this.rows.set(nameOf(write), { ...write, record, summary, error, blocked, taken: true });
  }

  private end(end: PendingEnd): void {
    const present = this.rows.get(nameOf(end));
    if (present === undefined || !present.taken) return;
    if (end.covered) this.delete(present);
    else
      this.rows.set(nameOf(end), {
        ...present,
        state: 'done',
        keyHash: undefined,
        record: null,
        operationId: null,
      });
  }
}

/** The model's only partition. */
export const PARTITION = { topic: 'topic', partition: 0 };

const stored = ({ subscriptionUid, topicId, offset, ...row }: ModelRow): PendingRecord => ({
  ...PARTITION,
  subscriptionUid,
  topicId,
  offset,
  state: row.state,
  orderKey: row.orderKey,
  tenant: row.tenant,
  priority: row.priority,
  keyHash: row.keyHash,
  attempts: row.attempts,
  due: row.due,
  timedAt: row.timedAt,
  backoff: row.backoff,
  lease: row.lease,
  burst: row.burst,
  progress: row.progress,
  expiredLeases: row.expiredLeases,
  endedLease: row.endedLease,
  firstDeliveredAt: row.firstDeliveredAt,
  operationId: row.operationId,
});

type Keyed = Pick<PendingRecord, 'orderKey'>;

/** Names the line of an ordered row. */
export const lineOf = ({ orderKey }: Keyed): string => orderKey!.toString('latin1');
