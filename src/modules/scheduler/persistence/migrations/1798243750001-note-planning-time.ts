import type { MigrationInterface, QueryRunner } from 'typeorm';

/** `planned_at` is when the next run was computed. In the future, it reveals a wrong clock. */
export class NotePlanningTime1798243750001 implements MigrationInterface {
  readonly name = 'NotePlanningTime1798243750001';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      ALTER TABLE schedules ADD planned_at timestamptz NOT NULL DEFAULT clock_timestamp(),
        ADD rewound_from timestamptz;
      UPDATE schedules
      SET planned_at = greatest(updated_at, last_run_at, (last_skipped ->> 'until')::timestamptz);
      CREATE INDEX schedules_by_planning ON schedules (planned_at)`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE schedules DROP planned_at, DROP rewound_from`);
  }
}
