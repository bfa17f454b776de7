import { Inject, Injectable, type Provider } from '@nestjs/common';
import { getDataSourceToken } from '@nestjs/typeorm';
import { DataSource, type EntityManager, type MigrationInterface, type QueryRunner } from 'typeorm';
import type { StateRow, StateSource } from '#kafka/transport/state/table-source.js';
import { stateSourceOf } from '#kafka/transport/tokens.js';
import type { ToyApp } from './toy-app.js';
import { alpha, widgets, type Widget } from './toy-contracts.js';

/** Tables of the test modules: alpha's entities, and the effects of beta's handlers. */
export class CreateToyTables1780000000002 implements MigrationInterface {
  readonly name = 'CreateToyTables1780000000002';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(
      `CREATE TABLE widgets (uid text PRIMARY KEY, version int NOT NULL, state jsonb NOT NULL)`,
    );
    await runner.query(`CREATE TABLE effects (id bigserial PRIMARY KEY, what text NOT NULL)`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP TABLE widgets, effects`);
  }
}

/** Alpha's database rows of widgets. */
@Injectable()
export class WidgetSource implements StateSource<Widget> {
  readonly versions = () => this.rows();
  readonly tableName = 'widgets';
  readonly onLost = () => {};

  constructor(@Inject(getDataSourceToken(alpha)) private readonly dataSource: DataSource) {}

  async *rows(
    manager: EntityManager = this.dataSource.manager,
    uids?: readonly string[],
  ): AsyncIterable<StateRow<Widget>> {
    const rows = await manager.query<StateRow<Widget>[]>(`SELECT uid, version, state FROM widgets`);
    yield* rows.filter(({ uid }) => uids?.includes(uid) ?? true);
  }
}

export const widgetSourceProvider: Provider = {
  provide: stateSourceOf(widgets),
  useExisting: WidgetSource,
};

/** Saves a widget like alpha's use cases: row and state in one transaction. */
export const saveWidget = (
  owner: ToyApp,
  uid: string,
  version: number,
  state: Widget,
): Promise<void> =>
  owner.unitOfWork(alpha).run(async (tx) => {
    await tx.manager.query(
      `INSERT INTO widgets VALUES ($1, $2, $3)
       ON CONFLICT (uid) DO UPDATE SET version = excluded.version, state = excluded.state`,
      [uid, version, JSON.stringify(state)],
    );
    tx.publishState(widgets, uid, version, state);
  });

/** Deletes a widget in the same way. */
export const removeWidget = (owner: ToyApp, uid: string, version: number): Promise<void> =>
  owner.unitOfWork(alpha).run(async (tx) => {
    await tx.manager.query(`DELETE FROM widgets WHERE uid = $1`, [uid]);
    tx.publishState(widgets, uid, version, null);
  });
