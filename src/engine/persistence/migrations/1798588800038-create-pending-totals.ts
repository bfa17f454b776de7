import type { MigrationInterface, QueryRunner } from 'typeorm';

/**
 * A row and its indexes take about 400 bytes besides its texts. `pg_column_size` would be closer,
 * but it changes with compression, and a row must give back exactly what it has added.
 */
const BYTES = ['order_key', 'record_key', 'record_value']
  .concat(['record_headers', 'summary', 'error', 'debug'].map((json) => `${json}::text`))
  .reduce((sum, column) => `${sum} + coalesce(octet_length(${column}), 0)`, '400');

const CLASS = `pending_class(state, attempts > 0 OR error IS NOT NULL, blocked, due - updated_at)`;

/** A foreign producer's tenant may be too long for an index. */
const changes = (rows: string, sign: 1 | -1): string => `
  SELECT subscription_uid, topic, partition, blocked,
    CASE WHEN taken OR due IS NULL THEN ${CLASS} ELSE 'redriven' END AS class,
    CASE WHEN length(tenant) <= 2000 THEN tenant ELSE '' END AS tenant,
    ${sign} AS count, ${sign} * (${BYTES}) AS bytes
  FROM ${rows} WHERE state IN ('dead', 'delayed') OR error IS NOT NULL OR NOT (taken OR due IS NULL)`;

const append = (...parts: string[]): string => `
  WITH changed AS (${parts.join(' UNION ALL ')}), counted AS (
    INSERT INTO pending_counts SELECT subscription_uid, topic, partition, class, blocked, sum(count)
    FROM changed WHERE class <> 'loaded' GROUP BY 1, 2, 3, 4, 5 HAVING sum(count) <> 0)
  INSERT INTO failure_bytes SELECT subscription_uid, tenant, sum(bytes)
  FROM changed WHERE class <> 'delayed' GROUP BY 1, 2 HAVING sum(bytes) <> 0`;

/** Triggers keep totals of the pending records, of which there may be millions (ADR 270). */
export class CreatePendingTotals1798588800038 implements MigrationInterface {
  readonly name = 'CreatePendingTotals1798588800038';

  async up(runner: QueryRunner): Promise<void> {
    const [added, removed] = [changes('added', 1), changes('removed', -1)];
    await runner.query(`
      -- A total is the sum of its rows: one with is_sum, and changes in which that is null.
      CREATE TABLE pending_counts (
        subscription_uid uuid NOT NULL,
        topic text NOT NULL,
        partition int NOT NULL,
        class text NOT NULL,
        blocked boolean NOT NULL,
        amount bigint NOT NULL,
        is_sum boolean,
        UNIQUE (subscription_uid, topic, partition, class, blocked, is_sum)
      ) WITH (fillfactor = 70);
      CREATE INDEX pending_counts_to_fold ON pending_counts (is_sum) WHERE is_sum IS NULL;
      CREATE TABLE failure_bytes (
        subscription_uid uuid NOT NULL,
        tenant bytea NOT NULL,
        amount bigint NOT NULL,
        is_sum boolean,
        UNIQUE (subscription_uid, tenant, is_sum)
      ) WITH (fillfactor = 70);
      CREATE INDEX failure_bytes_to_fold ON failure_bytes (is_sum) WHERE is_sum IS NULL;

      -- See FailureShare. Tenants are JSON in text, because they may contain NUL.
      CREATE TABLE failure_shares (
        subscription_uid uuid PRIMARY KEY,
        level text NOT NULL,
        tenants text NOT NULL
      );

      -- A blocked row with a long delay of its own would wait without any failure too.
      CREATE FUNCTION pending_class(state text, has_failed boolean, blocked boolean, delay interval)
      RETURNS text LANGUAGE sql IMMUTABLE
      RETURN CASE WHEN state = 'dead' THEN 'dead' WHEN state <> 'delayed' THEN 'loaded'
        WHEN has_failed THEN 'retry' WHEN blocked AND delay < interval '5 minutes' THEN 'parked'
        ELSE 'delayed' END;

      -- A session keeps its first plans. After one large statement, JIT would slow each later one.
      CREATE FUNCTION count_pending() RETURNS trigger
      LANGUAGE plpgsql SET search_path FROM CURRENT SET jit = off AS $$
      BEGIN
        IF TG_OP = 'INSERT' THEN ${append(added)};
        ELSIF TG_OP = 'UPDATE' THEN ${append(added, removed)};
        ELSE ${append(removed)};
        END IF;
        RETURN NULL;
      END $$;
      CREATE TRIGGER count_inserted AFTER INSERT ON pending_records
        REFERENCING NEW TABLE added EXECUTE FUNCTION count_pending();
      CREATE TRIGGER count_updated AFTER UPDATE ON pending_records
        REFERENCING NEW TABLE added OLD TABLE removed EXECUTE FUNCTION count_pending();
      CREATE TRIGGER count_deleted AFTER DELETE ON pending_records
        REFERENCING OLD TABLE removed EXECUTE FUNCTION count_pending();
      ${append(changes('pending_records', 1))};

      CREATE INDEX pending_records_in_memory ON pending_records (subscription_uid)
        WHERE state IN ('retry', 'redrive', 'parked', 'done') AND (taken OR due IS NULL);
      CREATE INDEX pending_records_to_expire ON pending_records (topic, partition, "offset")
        WHERE state = 'delayed' AND record_headers IS NULL;
      CREATE INDEX pending_records_only_in_log
        ON pending_records (subscription_uid, topic_id, partition, ${CLASS}, "offset")
        WHERE state = 'delayed' AND record_headers IS NULL`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`
      DROP INDEX pending_records_in_memory, pending_records_to_expire;
      DROP FUNCTION count_pending, pending_class CASCADE;
      DROP TABLE pending_counts, failure_bytes, failure_shares`);
  }
}
