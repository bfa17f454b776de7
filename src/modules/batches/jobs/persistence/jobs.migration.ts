import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The tables of batch jobs. Values from users are `json`, because `jsonb` rejects U+0000. */
export class CreateJobs1798700000000 implements MigrationInterface {
  readonly name = 'CreateJobs1798700000000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE jobs (
        uid uuid PRIMARY KEY,
        id text COLLATE "C" NOT NULL UNIQUE,
        topic text NOT NULL,
        topic_id text NOT NULL,
        tenant text,
        is_export boolean NOT NULL,
        definition json NOT NULL,
        status text NOT NULL DEFAULT 'running',
        trouble json,
        trouble_since timestamptz,
        due_at timestamptz NOT NULL DEFAULT now(),
        created_at timestamptz NOT NULL DEFAULT now(),
        worked_since timestamptz,
        ended_at timestamptz
      );
      CREATE INDEX jobs_running_exports ON jobs (uid) WHERE is_export AND status = 'running';
      CREATE INDEX jobs_ended ON jobs (ended_at);

      CREATE TABLE job_slices (
        job_uid uuid NOT NULL REFERENCES jobs ON DELETE CASCADE,
        number integer NOT NULL,
        partition integer NOT NULL,
        from_offset bigint NOT NULL,
        to_offset bigint NOT NULL,
        leader_epoch integer NOT NULL,
        next_offset bigint NOT NULL,
        status text NOT NULL DEFAULT 'pending',
        epoch integer NOT NULL DEFAULT 0,
        attempts integer NOT NULL DEFAULT 0,
        lease_expires_at timestamptz,
        result json,
        error json,
        gaps jsonb NOT NULL DEFAULT '[]',
        sealed jsonb,
        PRIMARY KEY (job_uid, number)
      );
      CREATE INDEX job_slices_open ON job_slices (job_uid, number)
        WHERE status IN ('pending', 'leased');

      CREATE TABLE job_files (
        job_uid uuid NOT NULL REFERENCES jobs ON DELETE CASCADE,
        id bigint GENERATED ALWAYS AS IDENTITY,
        file jsonb NOT NULL,
        PRIMARY KEY (job_uid, id)
      )`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP TABLE job_files, job_slices, jobs`);
  }
}
