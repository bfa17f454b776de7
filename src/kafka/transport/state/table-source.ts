import type { Provider } from '@nestjs/common';
import { getDataSourceToken } from '@nestjs/typeorm';
import { isUUID } from 'class-validator';
import type { DataSource, EntityManager } from 'typeorm';

import type { StateContract } from '#kafka/contracts/contract.js';
import { ROWS_PER_STATEMENT } from '#lib/collections/chunks-of.js';
import { allRows, type RowSelection } from '#lib/database/all-rows.js';
import type { UnitOfWorkTransaction } from '../outbox/transaction.js';
import { stateSourceOf } from '../tokens.js';

/** An entity in its owner's database. */
export interface StateRow<State> {
  readonly uid: string;
  readonly version: number;
  readonly state: State;
}

/** A change that the state topic has, and that a failover of Postgres has taken from the rows. */
export interface LostChange<State> {
  /** `missing`: the topic has no record of the row. Kafka forgets a deletion after a day. */
  readonly kind: 'created' | 'changed' | 'deleted' | 'missing';
  /** The row's state. For `created` it is the topic's, because there is no row. */
  readonly state: State;
  /** Only for `changed`: the topic's state, which is not signed. */
  readonly lost?: State;
}

/**
 * Names a lost change. It may also change or delete the row, and publish events. Afterwards, the
 * row's state replaces the topic's.
 */
export type OnLostChange<State> = (
  transaction: UnitOfWorkTransaction,
  change: LostChange<State>,
) => void | Promise<void>;

/**
 * Suspends rows that a restore has brought back, and raises their versions. It must be repeatable.
 * @param uids those whose deletion Kafka knows or may have forgotten; undefined: all
 */
export type OnRestore = (manager: EntityManager, uids?: readonly string[]) => Promise<unknown>;

/**
 * The owner's data behind a state topic. The transport regularly compares it with the topic,
 * publishes differences, and writes tombstones for deleted entities.
 */
export interface StateSource<State> {
  /** A table of the module's schema with an entity in each row, and columns `uid` and `version`. */
  readonly tableName: string;
  readonly onLost: OnLostChange<State>;
  readonly onRestore?: OnRestore | undefined;

  /**
   * All committed entities, or those among `uids`.
   * If `manager` is given, read them with it: the second comparison uses
   * the connection of its transaction.
   */
  rows(manager?: EntityManager, uids?: readonly string[]): AsyncIterable<StateRow<State>>;

  /** The versions of all committed entities, sorted by uid. They cost far less than the rows. */
  versions(): AsyncIterable<Omit<StateRow<State>, 'state'>>;
}

/** Provides the StateSource of a contract from the table of an entity. */
export function tableSource<State, Row extends Omit<StateRow<State>, 'state'>>(
  contract: StateContract<State>,
  entity: new () => Row,
  stateOf: (row: Row) => State,
  onLost: OnLostChange<State>,
  { onRestore, ...selection }: RowSelection<Row> & { readonly onRestore?: OnRestore } = {},
): Provider {
  async function* rows(
    manager: EntityManager,
    keys?: readonly string[],
  ): AsyncIterable<StateRow<State>> {
    // A foreign record in the topic may have any key.
    const uids = keys?.filter((key) => isUUID(key, 'loose'));
    for await (const row of allRows(manager, entity, { ...selection, uids }))
      yield { uid: row.uid, version: row.version, state: stateOf(row) };
  }
  return {
    provide: stateSourceOf(contract),
    useFactory: (dataSource: DataSource): StateSource<State> => ({
      tableName: dataSource.getMetadata(entity).tableName,
      onLost,
      onRestore,
      rows: (manager = dataSource.manager, uids) => rows(manager, uids),
      versions: () =>
        allRows(dataSource.manager, entity, {
          ...selection,
          select: { uid: true, version: true } as RowSelection<Row>['select'],
          pageSize: ROWS_PER_STATEMENT,
        }),
    }),
    inject: [getDataSourceToken(contract.owner)],
  };
}
