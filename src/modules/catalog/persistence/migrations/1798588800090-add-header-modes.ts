import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A topic's `cloudEventsHeaders`, and the record that has raised its warning. */
export class AddHeaderModes1798588800090 implements MigrationInterface {
  readonly name = 'AddHeaderModes1798588800090';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      ALTER TABLE topics
        ADD cloud_events_headers text NOT NULL DEFAULT 'check',
        ADD copied_headers json`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE topics DROP cloud_events_headers, DROP copied_headers`);
  }
}
