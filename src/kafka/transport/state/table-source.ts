import type { Provider } from '@nestjs/common';
import { getDataSourceToken } from '@nestjs/typeorm';
import { isUUID } from 'class-validator';
import type { DataSource, EntityManager } from 'typeorm';

import { ROWS_PER_STATEMENT } from '#common/collections/chunks-of.js';
import { allRows, type RowSelection } from '#common/database/all-rows.js';
import type { StateContract } from '#kafka/contracts/contract.js';
import { stateSourceOf } from '../tokens.js';

/** An entity in its owner's database. */
export interface StateRow<State> {
  readonly uid: string;
  readonly version: number;
  readonly state: State;
}

/**
 * The owner's data behind a state topic. The transport regularly compares it with the topic,
 * publishes differences, and writes tombstones for deleted entities.
 */
export interface StateSource<State> {
  /** A table of the module's schema with an entity in each row, and columns `uid` and `version`. */
  readonly tableName: string;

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
  selection?: RowSelection<Row>,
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
