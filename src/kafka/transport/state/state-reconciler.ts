import { randomInt } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { DataSource, EntityManager } from 'typeorm';

import { forEachYielding } from '#lib/async/for-each-yielding.js';
import { within } from '#lib/async/wait.js';
import { chunksOf } from '#lib/collections/chunks-of.js';
import type { Standing } from '#lib/database/failover/heartbeat.js';
import {
  appendToOutbox,
  lockOutboxForReconciliation,
  pendingKeys,
} from '../outbox/outbox-store.js';
import type { OutgoingMessage, OutgoingMessages } from '../outbox/outgoing-messages.js';
import type { UnitOfWork } from '../outbox/unit-of-work.js';
import { TransportUnavailable } from '../transport.errors.js';
import type { TopicNames } from '../wire/topic-names.js';
import type { FollowedTable } from './followed-table.js';
import type { StateChange } from './state-record.js';
import type { StateTable } from './state-table.js';
import type { LostChange, StateRow, StateSource } from './table-source.js';

/** A record that a state topic lacks. */
interface Difference<State> extends StateChange<State> {
  /** The entity's row has a lower version, which must be raised to this one. */
  readonly raisesRow?: true;
}

/**
 * The records to publish so that the topic matches the owner's database. The database also wins if
 * the topic is newer: then a backup was restored, or the row was read too early.
 * @param rows the owner's entities
 * @param table the topic's content
 * @param skip uids to ignore, because their messages are still in the outbox
 * @param among the uids that `rows` was limited to; default: all
 */
export async function differences<State>(
  rows: AsyncIterable<StateRow<State>>,
  table: StateTable<State>,
  skip: ReadonlySet<string>,
  among?: readonly string[],
): Promise<readonly Difference<State>[]> {
  const found: Difference<State>[] = [];
  const existing = new Set<string>();
  for await (const row of rows) {
    existing.add(row.uid);
    if (!skip.has(row.uid)) found.push(...differenceOf(row, table));
  }
  for (const uid of among ?? new Set([...table.uids(), ...table.displaced])) {
    if (existing.has(uid) || skip.has(uid)) continue;
    const version = table.versionOf(uid) ?? 1;
    if (table.get(uid) !== undefined) found.push({ uid, version: version + 1, state: null });
    else if (table.displaced.has(uid)) found.push({ uid, version, state: null });
  }
  return found;
}

function differenceOf<State>(
  row: StateRow<State>,
  table: StateTable<State>,
): readonly Difference<State>[] {
  const { uid, version, state } = row;
  const published = table.versionOf(uid);
  if (published === undefined || published < version) return [row];
  const inTopic = table.get(uid);
  // Only a higher version replaces a newer state or revives a deleted entity.
  if (published > version || inTopic === undefined)
    return [{ uid, version: published + 1, state, raisesRow: true }];
  return table.displaced.has(uid) || !isSameState(inTopic, state) ? [row] : [];
}

const isSameState = (inTopic: unknown, ofRow: unknown): boolean =>
  isDeepStrictEqual(inTopic, JSON.parse(JSON.stringify(ofRow)));

/** The differences in which the topic is ahead of the rows, or has forgotten one of them. */
export function lostChanges<State>(
  found: readonly Difference<State>[],
  table: StateTable<State>,
): readonly LostChange<State>[] {
  return found.flatMap(({ uid, state, raisesRow }): LostChange<State>[] => {
    const inTopic = table.get(uid);
    if (state === null) return inTopic === undefined ? [] : [{ kind: 'created', state: inTopic }];
    if (table.versionOf(uid) === undefined) return [{ kind: 'missing', state }];
    if (!raisesRow || isSameState(inTopic, state)) return [];
    return [
      inTopic === undefined
        ? { kind: 'deleted', state }
        : { kind: 'changed', state, lost: inTopic },
    ];
  });
}

/** A state topic has a change that the restarted Postgres lacks. No process has recorded that yet. */
export class TopicAhead extends Error {}

/** Dependencies of a reconciliation. */
export interface ReconcilerParts<State> {
  readonly table: FollowedTable<State>;
  readonly source: StateSource<State>;
  readonly dataSource: DataSource;
  readonly names: TopicNames;
  readonly messages: OutgoingMessages;
  readonly unitOfWork: UnitOfWork;
  readonly standing: () => Standing;
}

const READ_WITHIN_MS = 2_000;
const CORRECTED_AT_ONCE = 250;

const nothing: ReadonlySet<string> = new Set();

/** A regular check compares the content of about so many entities. */
const COMPARED_PER_CHECK = 2_000;

/**
 * The uids that may differ. It compares all versions, but only one share of a large table's content.
 * A difference there, as after an upgrade, makes it compare everything.
 * @param turn selects the share; successive turns cover the table
 */
export async function suspectsOf<State>(
  source: StateSource<State>,
  table: StateTable<State>,
  turn: number,
): Promise<readonly string[]> {
  const shares = Math.max(1, Math.ceil(table.size / COMPARED_PER_CHECK));
  const suspects = new Set<string>();
  await forEachYielding(table.uids(), (uid) => suspects.add(uid));
  const share: string[] = [];
  let place = turn;
  for await (const { uid, version } of source.versions()) {
    if (table.versionOf(uid) !== version || table.get(uid) === undefined) suspects.add(uid);
    else if (suspects.delete(uid) && (place += 1) % shares === 0) share.push(uid);
  }
  for (const uids of chunksOf(share, CORRECTED_AT_ONCE)) {
    const found = await differences(source.rows(undefined, uids), table, table.displaced, uids);
    // Another version means that the entity has changed during this check.
    if (found.some(({ uid, version }) => version === table.versionOf(uid)))
      return allSuspectsOf(source, table);
  }
  for (const uid of table.displaced) suspects.add(uid);
  return [...suspects];
}

const allSuspectsOf = async <State>(source: StateSource<State>, table: StateTable<State>) =>
  (await differences(source.rows(), table, nothing)).map(({ uid }) => uid);

/** Corrects a state topic according to its owner's database. */
export class StateReconciler<State> {
  /** It begins anywhere, so that processes with short lives also cover the table. */
  private turn = randomInt(2 ** 20);

  constructor(private readonly parts: ReconcilerParts<State>) {}

  /**
   * Publishes differences through the outbox. The first comparison takes no lock, so its
   * differences may already be on their way. The second one blocks writers of the outbox, so it
   * takes a few entities in each transaction. A failure keeps the earlier ones.
   * @returns how many records were written to the outbox
   * @throws TopicAhead, TransportUnavailable, the errors of the database
   */
  async run(): Promise<number> {
    await this.readToEnd();
    return this.correct(await allSuspectsOf(this.parts.source, this.parts.table.table));
  }

  /** Like `run`, but cheap enough for a timer: see `suspectsOf`. */
  async check(): Promise<number> {
    await this.readToEnd();
    this.turn += 1;
    return this.correct(await suspectsOf(this.parts.source, this.parts.table.table, this.turn));
  }

  private async correct(suspects: readonly string[]): Promise<number> {
    let published = 0;
    for (const uids of chunksOf(suspects, CORRECTED_AT_ONCE)) {
      published += await this.parts.dataSource.transaction((manager) =>
        this.publishDifferences(manager, uids),
      );
    }
    return published;
  }

  /**
   * Publishes everything again, followed by a note, because a process could not read a part of the
   * topic. Writers are blocked meanwhile, so all existing entities are included.
   * @returns how many records were written to the outbox; 0: it was done already, or is under way
   */
  async refresh(): Promise<number> {
    const { table, source, dataSource, names, messages } = this.parts;
    const { contract } = table;
    return dataSource.transaction(async (manager) => {
      await lockOutboxForReconciliation(manager);
      const done = (offset: number) => messages.refresh(contract, { kind: 'done', offset });
      const pending = await pendingKeys(manager, names.of(contract), [done(0).key]);
      await this.readToEnd();
      if (pending.has(done(0).key) || !table.refreshIsDue) return 0;
      if (table.isRestored) await source.onRestore?.(manager);
      const outgoing: OutgoingMessage[] = [];
      for await (const { uid, version, state } of source.rows(manager)) {
        outgoing.push(messages.state(contract, uid, version, state));
      }
      outgoing.push(done(table.nextOffset));
      for (const part of chunksOf(outgoing)) await appendToOutbox(manager, part);
      return outgoing.length;
    });
  }

  /** This read has a time limit, because the second comparison blocks all writers of the module. */
  private async readToEnd(): Promise<void> {
    const late = () => new TransportUnavailable('Kafka did not return the whole topic in time.');
    await within(READ_WITHIN_MS, this.parts.table.caughtUp(), late);
  }

  private async publishDifferences(
    manager: EntityManager,
    uids: readonly string[],
  ): Promise<number> {
    const { table, source, names, messages } = this.parts;
    await lockOutboxForReconciliation(manager);
    const pending = await pendingKeys(manager, names.of(table.contract), uids);
    await this.readToEnd();
    const compare = () => differences(source.rows(manager, uids), table.table, pending, uids);
    let found = await compare();
    if (await this.handleLosses(manager, found)) found = await compare();
    for (const { uid, version } of found.filter(({ raisesRow }) => raisesRow)) {
      const change = `UPDATE ${source.tableName} SET version = $2 WHERE uid = $1`;
      await manager.query(change, [uid, version]);
    }
    const outgoing = found.map(({ uid, version, state }) =>
      messages.state(table.contract, uid, version, state),
    );
    if (outgoing.length > 0) await appendToOutbox(manager, outgoing);
    return outgoing.length;
  }

  /** @returns whether the owner may have changed rows */
  private async handleLosses(
    manager: EntityManager,
    found: readonly Difference<State>[],
  ): Promise<boolean> {
    const { table, source, unitOfWork } = this.parts;
    const lost = lostChanges(found, table.table);
    const standing = this.parts.standing();
    // Only a higher version is proof. A Kafka that has gone back causes the other two kinds as well.
    if (
      standing === 'restarted' &&
      lost.some(({ kind }) => kind === 'changed' || kind === 'deleted')
    )
      throw new TopicAhead(`${table.contract.name} has changes that Postgres lacks.`);
    if (standing === 'restored' && source.onRestore) {
      const revived = found.filter(({ uid, state }) => state !== null && !table.table.get(uid));
      const uids = revived.map(({ uid }) => uid);
      if (uids.length > 0) await source.onRestore(manager, uids);
      return uids.length > 0;
    }
    if (standing !== 'failed-over' || lost.length === 0) return false;
    await unitOfWork.join(manager, async (transaction) => {
      for (const change of lost) await source.onLost(transaction, change);
    });
    return true;
  }
}
