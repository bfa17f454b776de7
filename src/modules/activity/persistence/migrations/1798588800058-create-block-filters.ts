import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The filters of the topics that somebody searches (ADR 281). */
export class CreateBlockFilters1798588800058 implements MigrationInterface {
  readonly name = 'CreateBlockFilters1798588800058';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE searched_topics (
        topic_id text COLLATE "C" PRIMARY KEY,
        searched_at timestamptz NOT NULL DEFAULT now(),
        -- When its filters were last deleted, and whether the topic decoded its keys then.
        reset_at timestamptz NOT NULL DEFAULT now(),
        decodes boolean NOT NULL DEFAULT false,
        builder uuid,
        leased_until timestamptz NOT NULL DEFAULT '-infinity'
      );

      CREATE TABLE block_filters (
        topic_id text COLLATE "C" REFERENCES searched_topics ON DELETE CASCADE,
        partition integer,
        from_offset bigint,
        to_offset bigint NOT NULL,
        leader_epoch integer NOT NULL,
        bytes integer NOT NULL,
        has_decoded_keys boolean NOT NULL,
        set_bits integer NOT NULL,
        filter bytea NOT NULL,
        PRIMARY KEY (topic_id, partition, from_offset)
      ) WITH (toast_tuple_target = 8160, autovacuum_vacuum_scale_factor = 0.02);
      -- A query then tests a bit without copying the filter.
      ALTER TABLE block_filters ALTER filter SET STORAGE PLAIN`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP TABLE block_filters, searched_topics`);
  }
}
