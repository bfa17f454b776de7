import type { PendingFacts } from '#kits/subscriptions/domain/undelivered.js';
import { type CheckpointStore, type PendingRecord, OF_LANE } from '../../core/checkpoint.js';
import { dueUnder } from '../../core/retry-schedule.js';
import { lineOf, PARTITION, StoreModel } from '../../core/testing/store-model.js';
import type { DelayedRows } from '../ports.js';

/** The store's only subscription. */
export const UID = 'queue';

/** What becomes of writes. `lost`: they are stored, but the response does not arrive. */
export type WriteOutcome = 'stored' | 'failed' | 'lost';

/** A store for engines, with one lane. It fences former owners. */
export class MemoryStore implements CheckpointStore, DelayedRows {
  readonly model = new StoreModel();
  /** Writes wait for it. */
  outcome: WriteOutcome | Promise<WriteOutcome> = 'stored';
  /** Searches for due rows read at once, but respond only after this. */
  searching: Promise<void> | undefined;
  private ownerEpoch = 0;
  /** Called before each checkpoint gets its answer. */
  whileWriting: (() => void) | undefined;

  /** Called before each query for a queue's rows gets its answer. */
  whileReading: (() => void) | undefined;

  get pendingFacts(): PendingFacts {
    const { lane, partition, readsFrom: offset } = this.model;
    const all = [...this.model.rows.values()];
    const events = all.filter(({ state }) => state !== 'dead' && state !== 'done').length;
    const rows = { events, isExact: true };
    if (lane === undefined || partition === undefined) return { rows, lanes: {} };
    const { topicId } = partition;
    const offsets = all.filter((row) => row.topicId === topicId).map((row) => row.offset);
    const leftInLog = lane.overflow?.all ?? [];
    return {
      rows,
      lanes: { 0: { topicId, offset, settled: lane.settled, leftInLog, rows: offsets } },
    };
  }

  /** Rejects the writes of all owners so far, as the store does after a failover. */
  fence(): void {
    this.ownerEpoch = -1;
  }

  acquire: CheckpointStore['acquire'] = async () => {
    const acquired = this.model.acquire();
    this.ownerEpoch = acquired.ownerEpoch;
    return [acquired];
  };

  /** It has one partition, so there is nothing to free. */
  forget(): void {}

  write: CheckpointStore['write'] = async ([checkpoint]) => {
    const outcome = await this.outcome;
    this.whileWriting?.();
    if (checkpoint?.ownerEpoch !== this.ownerEpoch) return [PARTITION];
    if (this.model.sequence < (checkpoint.buildsOn ?? 0)) return [PARTITION];
    if (outcome !== 'failed') this.model.write(checkpoint);
    if (outcome !== 'stored') throw new Error('The store does not respond.');
    return [];
  };

  isOutage = async () => true;

  records: CheckpointStore['records'] = async (_, names) =>
    names.map(({ topicId, offset }) => {
      const record = this.model.row(topicId, offset)?.record ?? undefined;
      // Like a row, it has only the record's own fields, and none of its decoded form.
      return (
        record && {
          key: record.key,
          value: record.value,
          headers: record.headers,
          timestamp: record.timestamp,
        }
      );
    });

  seeks: CheckpointStore['seeks'] = async () => {
    const { wanted } = this.model;
    return wanted ? [{ ...wanted, ...PARTITION, subscriptionUid: UID, filterRevision: 0 }] : [];
  };

  seek: CheckpointStore['seek'] = async ({ ownerEpoch, row }) =>
    ownerEpoch === this.ownerEpoch ? this.model.seek(row) : undefined;

  move: CheckpointStore['move'] = async ({ ownerEpoch, row }) =>
    ownerEpoch === this.ownerEpoch ? this.model.move(row) : undefined;

  nextPage = () => Promise.reject(new Error('One lane fits into the first page.'));
  hasRequests = async () =>
    this.model.wanted !== undefined ||
    this.model.asked.size > 0 ||
    [...this.model.rows.values()].some(({ taken }) => !taken);
  takeManualRetries: CheckpointStore['takeManualRetries'] = async (partitions, roomOf) =>
    this.model.wanted || [...this.model.rows.values()].every(({ taken }) => taken)
      ? []
      : this.model.takeManualRetries(roomOf(UID, partitions)[0]);
  retryOperations = async () => [...new Set(this.model.asked.values())];
  requestedRetries = async () =>
    [...this.model.asked].flatMap(([name, operationId]) => {
      const row = this.model.rows.get(name) ?? { ...OF_LANE, state: 'active' };
      return row.state === 'deferred'
        ? []
        : { ...row, ...PARTITION, subscriptionUid: UID, operationId };
    });

  dueUntil: DelayedRows['dueUntil'] = async (_, search) => {
    const { until, limit, skipped, schedule, onlyUntried } = search;
    const delayed = this.model.delayed.filter(
      ({ tenant, orderKey, attempts, priority }) =>
        (search.priority ?? priority) === priority &&
        !(onlyUntried && attempts > 0) &&
        !skipped?.tenants.some((name) => name === tenant) &&
        !skipped?.keys.some((name) => name === orderKey?.toString('latin1')),
    );
    const timeOf = ({
      due,
      backoff,
      attempts,
      requestedBy,
      timedAt = 0,
    }: PendingRecord): number => {
      if (requestedBy || timedAt > until) return 0;
      if (!schedule || !backoff || attempts === 0) return due!;
      return Math.min(due!, dueUnder(schedule, attempts, { ...backoff, due: due! }));
    };
    const records = delayed.filter((each) => timeOf(each) <= until).slice(0, limit);
    const later = delayed.map(timeOf).filter((time) => time > until);
    if (this.searching !== undefined) await this.searching;
    this.whileReading?.();
    return { records, nextDue: later.length > 0 ? Math.min(...later) : null };
  };

  followers: DelayedRows['followers'] = async (firsts, limit) => {
    const lines = Map.groupBy(
      this.model.allDelayed.filter(({ blocked }) => blocked),
      lineOf,
    );
    return firsts.map((first) =>
      (lines.get(lineOf(first)) ?? [])
        .filter(({ offset }) => offset > first.offset)
        .slice(0, limit),
    );
  };

  linesOf: DelayedRows['linesOf'] = async (_, keys, limit) => {
    const lines = Map.groupBy(this.model.allDelayed, ({ orderKey }) =>
      orderKey?.toString('latin1'),
    );
    if (this.searching !== undefined) await this.searching;
    this.whileReading?.();
    return keys.map(({ orderKey }) => lines.get(orderKey)?.slice(0, limit) ?? []);
  };

  lineUp: DelayedRows['lineUp'] = async (_, __, ownerEpoch) =>
    ownerEpoch === this.ownerEpoch ? this.model.lineUp() : undefined;

  offsetsFrom: DelayedRows['offsetsFrom'] = async (_, from) =>
    this.model.allDelayed.map(({ offset }) => offset).filter((offset) => offset >= from.offset);

  find: DelayedRows['find'] = async (_, positions) =>
    positions.map(({ topicId, offset }) => this.model.delayedAt(topicId, offset));

  count: DelayedRows['count'] = async (_, now) => {
    const counts = { due: 0, notDue: 0, retrying: 0, blocked: 0 };
    for (const { state, due, blocked, attempts, error } of this.model.rows.values()) {
      if (state !== 'deferred') continue;
      counts[due! > now ? 'notDue' : blocked ? 'blocked' : 'due'] += 1;
      if (due! > now && (attempts > 0 || error)) counts.retrying += 1;
    }
    return counts;
  };

  async unfinishedAmong<Name extends { topicId: string; offset: number }>(
    _: string,
    names: readonly Name[],
  ): Promise<ReadonlyMap<Name, 'dead' | 'ended'>> {
    const found = new Map<Name, 'dead' | 'ended'>();
    for (const name of names) {
      const state = this.model.row(name.topicId, name.offset)?.state ?? 'done';
      if (state !== 'done') found.set(name, state === 'dead' ? state : 'ended');
    }
    this.whileReading?.();
    return found;
  }
}
