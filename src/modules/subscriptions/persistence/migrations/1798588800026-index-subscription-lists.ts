import type { MigrationInterface, QueryRunner } from 'typeorm';

/**
 * Lists and searches read only the rows that they show. `pg_trgm` may be missing
 * (docs/design/activity.md#counters).
 */
export class IndexSubscriptionLists1798588800026 implements MigrationInterface {
  readonly name = 'IndexSubscriptionLists1798588800026';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE INDEX subscriptions_in_order ON subscriptions (id COLLATE "C");
      CREATE INDEX subscriptions_by_name ON subscriptions (name) WHERE name IS NOT NULL;
      CREATE INDEX subscriptions_by_kind ON subscriptions (kind) WHERE kind <> 'webhook';
      CREATE INDEX subscriptions_by_status ON subscriptions (status) WHERE status <> 'active';

      -- The cost keeps the planner from calling it for each row.
      CREATE FUNCTION trigrams(words text) RETURNS tsvector IMMUTABLE STRICT COST 1000 LANGUAGE plpgsql AS $$
      BEGIN
        RETURN array_to_tsvector(ARRAY(
          SELECT substr(words, place, 3) FROM generate_series(1, length(words)) place));
      END $$;

      -- Each search reads the whole list of pending entries, so it stays short.
      CREATE INDEX subscriptions_by_text ON subscriptions USING gin (trigrams(lower(
        id || ' ' || coalesce(name, '') || ' ' || coalesce(tenant, '') || ' '
        || coalesce(CAST(jsonb_path_query_array(topics, '$[*].topic') AS text), topic) || ' '
        || coalesce(settings -> 'url' ->> 'origin', settings -> 'files' ->> 'url', ''))))
        WITH (gin_pending_list_limit = 256);
      -- Otherwise each ANALYZE would call the function for 30,000 rows.
      ALTER INDEX subscriptions_by_text ALTER COLUMN 1 SET STATISTICS 0`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`
      DROP INDEX subscriptions_in_order, subscriptions_by_name, subscriptions_by_kind,
        subscriptions_by_status, subscriptions_by_text;
      DROP FUNCTION trigrams`);
  }
}
