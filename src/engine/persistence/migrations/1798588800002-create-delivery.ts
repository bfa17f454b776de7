import type { QueryRunner } from 'typeorm';

import type { Migration } from '#lib/database/data-source-options.js';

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
    CASE WHEN taken OR due IS NULL THEN ${CLASS} ELSE 'requested' END AS class,
    CASE WHEN length(tenant) <= 2000 THEN tenant ELSE '' END AS tenant,
    ${sign} AS count, ${sign} * (${BYTES}) AS bytes
  FROM ${rows} WHERE state IN ('dead', 'deferred') OR error IS NOT NULL OR NOT (taken OR due IS NULL)`;

const append = (...parts: string[]): string => `
  WITH changed AS (${parts.join(' UNION ALL ')}), counted AS (
    INSERT INTO pending_counts SELECT subscription_uid, topic, partition, class, blocked, sum(count)
    FROM changed WHERE class <> 'loaded' GROUP BY 1, 2, 3, 4, 5 HAVING sum(count) <> 0)
  INSERT INTO failure_bytes SELECT subscription_uid, tenant, sum(bytes)
  FROM changed WHERE class <> 'delayed' GROUP BY 1, 2 HAVING sum(bytes) <> 0`;

const [added, removed] = [changes('added', 1), changes('removed', -1)];

/** Triggers keep totals of the pending records, of which there may be millions (ADR 270). */
const TOTALS = `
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
  RETURN CASE WHEN state = 'dead' THEN 'dead' WHEN state <> 'deferred' THEN 'loaded'
    WHEN has_failed THEN 'retrying' WHEN blocked AND delay < interval '5 minutes' THEN 'blocked'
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

  CREATE INDEX pending_records_only_in_log
    ON pending_records (subscription_uid, topic_id, partition, ${CLASS}, "offset")
    WHERE state = 'deferred' AND record_headers IS NULL`;

/**
 * Each failed row gets the id of its failure group, and its times in that group
 * (docs/design/engine.md#failure-groups).
 */
const FAILURE_GROUPS = String.raw`
  -- The operators of json reject NUL and half a surrogate pair. One escape replaces another,
  -- so the text stays valid after an escaped backslash too.
  CREATE FUNCTION readable(value json) RETURNS json LANGUAGE sql IMMUTABLE
  RETURN CASE WHEN strpos(value::text, '\u') = 0 THEN value
    ELSE regexp_replace(value::text, '\\u[0-9a-fA-F]{4}', '\\t', 'g')::json END;

  CREATE FUNCTION group_failure() RETURNS trigger
  LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
  BEGIN
    IF NEW.error IS NULL OR NEW.summary IS NULL THEN
      NEW.failure_group := NULL;
      IF NEW.error IS NULL THEN NEW.cause := NULL; END IF;
    ELSIF OLD.failure_group IS NULL OR NEW.error::text <> OLD.error::text
      OR NEW.cause IS DISTINCT FROM OLD.cause THEN
      NEW.failure_group := left(encode(sha256(convert_to(
        concat(NEW.cause, readable(NEW.summary) ->> 'type'), 'UTF8')), 'hex'), 16);
      NEW.last_failed_at := now();
      IF NEW.failure_group IS DISTINCT FROM OLD.failure_group THEN
        NEW.first_failed_at := now();
      END IF;
    ELSIF NEW.attempts > OLD.attempts OR (NEW.state = 'dead' AND OLD.state <> 'dead') THEN
      NEW.last_failed_at := now();
    END IF;
    RETURN NEW;
  END $$;
  -- A row that is copied from another database keeps its times.
  CREATE TRIGGER group_new_failure BEFORE INSERT ON pending_records FOR EACH ROW
    WHEN (NEW.error IS NOT NULL AND NEW.failure_group IS NULL) EXECUTE FUNCTION group_failure();
  CREATE TRIGGER group_changed_failure BEFORE UPDATE OF error ON pending_records FOR EACH ROW
    WHEN (NEW.error IS NOT NULL OR OLD.error IS NOT NULL) EXECUTE FUNCTION group_failure()`;

/**
 * The engine's tables, in the schema of each module that runs it. Tables with frequent updates keep
 * room in their pages for new row versions. Pending records come and go, so autovacuum runs long
 * before a fifth of them is dead. Text from events and responses is `json`, because `jsonb` rejects
 * a NUL character.
 */
export class CreateDelivery1798588800002 implements Migration {
  readonly name = 'CreateDelivery1798588800002';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE partition_floors (
        topic text NOT NULL,
        partition int NOT NULL,
        topic_id text,
        floor bigint,
        leader_epoch int,
        -- The first owner gets the default, which a restore raises.
        owner_epoch bigint NOT NULL DEFAULT 1,
        sequence bigint NOT NULL DEFAULT 0,
        updated_at timestamptz NOT NULL DEFAULT clock_timestamp(),
        PRIMARY KEY (topic, partition)
      ) WITH (fillfactor = 70);

      -- A lane has settled all offsets before settled_until, except those in unsettled. put_at is
      -- where the newest seek, or the start, has put it; seek is the number of that seek.
      CREATE TABLE lanes (
        subscription_uid uuid NOT NULL,
        topic text NOT NULL,
        partition int NOT NULL,
        from_offset bigint,
        reason text,
        halted_at timestamptz,
        filter_revision int NOT NULL,
        settled_until bigint,
        unsettled bigint[],
        seek bigint NOT NULL,
        put_at bigint NOT NULL,
        batches json,
        updated_at timestamptz NOT NULL DEFAULT clock_timestamp(),
        put_epoch int,
        -- The young leases.
        leases text,
        -- JSON in text, because keys contain NUL. overflow_from is the lowest offset in them.
        overflow text,
        overflow_from bigint,
        -- The sum of the lane's pauses.
        paused_ms float8 NOT NULL DEFAULT 0,
        PRIMARY KEY (subscription_uid, partition, topic)
      ) WITH (fillfactor = 70);
      CREATE INDEX lanes_by_partition ON lanes (topic, partition);
      -- A new owner loads a partition in pages, in the order of its subscriptions.
      CREATE INDEX lanes_in_pages ON lanes (topic, partition, subscription_uid);
      -- The check of health finds the few lanes that do not follow their floor.
      CREATE INDEX lanes_behind ON lanes (subscription_uid)
      WHERE from_offset IS NOT NULL OR overflow_from IS NOT NULL;

      -- Lanes at their floor share one row for each subscription and topic
      -- (docs/design/engine.md#lanes-that-sleep).
      CREATE TABLE covered_lanes (
        subscription_uid uuid NOT NULL,
        topic text NOT NULL,
        -- For each covered partition, the number of the filter that its owners have applied.
        filter_revisions jsonb NOT NULL,
        updated_at timestamptz NOT NULL DEFAULT clock_timestamp(),
        PRIMARY KEY (subscription_uid, topic)
      ) WITH (fillfactor = 80);
      CREATE INDEX covered_lanes_by_topic ON covered_lanes (topic, subscription_uid);

      -- waits_since and not_before determine the time of a retry, so that a changed schedule
      -- applies to it.
      CREATE TABLE pending_records (
        id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
        subscription_uid uuid NOT NULL,
        topic text NOT NULL,
        topic_id text NOT NULL,
        partition int NOT NULL,
        "offset" bigint NOT NULL,
        state text NOT NULL,
        order_key bytea,
        attempts int NOT NULL,
        due timestamptz,
        waits_since timestamptz,
        not_before timestamptz,
        lease json,
        record_key bytea,
        record_value bytea,
        record_headers json,
        record_timestamp bigint,
        summary json,
        error json,
        operation_id text,
        taken boolean NOT NULL DEFAULT true,
        dead_at timestamptz,
        updated_at timestamptz NOT NULL DEFAULT clock_timestamp(),
        expired_leases int,
        first_delivered_at timestamptz,
        -- The lease that may still be extended.
        ended_lease json,
        -- Why the dead letter was not moved to its topic.
        move_error json,
        -- A deferred row that keeps the order of its key has a slot. It is blocked while it waits
        -- for an earlier message.
        key_slot int,
        blocked boolean NOT NULL DEFAULT false,
        tenant bytea,
        -- Since when a debounced key waits.
        burst json,
        -- The name of the worker, and the stack of the last attempt.
        debug json,
        -- The sum of the lane's pauses when a retry was deferred.
        paused_ms float8,
        -- A trigger sets these three (docs/design/engine.md#failure-groups).
        failure_group text COLLATE "C",
        first_failed_at timestamptz,
        last_failed_at timestamptz,
        -- It outlasts its lease, so that the next delivery can continue the work.
        progress text,
        -- A wait that began in the future shows that the clock has gone back. Delays have none.
        timed_at timestamptz,
        -- The writer of an error names its cause.
        cause text,
        -- While a request is in flight: since when, until which timeout, after how many failures.
        sent_at timestamptz,
        sent_until timestamptz,
        sent_attempts int,
        -- Only queues with priorities fill it.
        priority text COLLATE "C",
        UNIQUE (subscription_uid, topic_id, partition, "offset")
      ) WITH (
        fillfactor = 85,
        autovacuum_vacuum_scale_factor = 0.02,
        autovacuum_vacuum_insert_scale_factor = 0.05,
        autovacuum_analyze_scale_factor = 0.05,
        toast.autovacuum_vacuum_scale_factor = 0.02
      );
      CREATE INDEX pending_records_by_partition
      ON pending_records (topic, partition, state, "offset", subscription_uid);
      CREATE INDEX pending_records_dead ON pending_records (subscription_uid, dead_at, id)
      WHERE state = 'dead';
      -- A queue may have millions of deferred rows. This index finds those that are due.
      CREATE INDEX pending_records_due
        ON pending_records (subscription_uid, blocked, due, "offset") WHERE state = 'deferred';
      -- A key may be too long for an index.
      CREATE INDEX pending_records_deferred_keys
        ON pending_records (subscription_uid, partition, sha256(order_key), blocked, "offset")
        INCLUDE (key_slot) WHERE key_slot IS NOT NULL;
      -- Restarts, lists and operations pass by millions of retries and dead letters
      -- (docs/design/engine.md#the-indexes-of-pending-records).
      -- A pause and a new schedule apply to any number of retries, without changing them.
      CREATE INDEX pending_records_by_attempts
        ON pending_records (subscription_uid, attempts, coalesce(waits_since, due))
        WHERE state = 'deferred' AND NOT blocked;
      CREATE INDEX pending_records_in_memory ON pending_records (subscription_uid)
        WHERE state IN ('active', 'requested', 'queued', 'done') AND (taken OR due IS NULL);
      CREATE INDEX pending_records_to_expire ON pending_records (topic, partition, "offset")
        WHERE state = 'deferred' AND record_headers IS NULL;
      CREATE INDEX pending_records_in_pages ON pending_records (topic, partition, subscription_uid)
        WHERE state IN ('active', 'requested', 'queued', 'done') AND (taken OR due IS NULL);
      CREATE INDEX pending_records_to_take
        ON pending_records (topic, partition, subscription_uid, (due IS NULL), "offset")
        WHERE state = 'requested' AND NOT taken;
      CREATE INDEX pending_records_by_state
        ON pending_records (subscription_uid, state, partition, "offset") INCLUDE (topic, key_slot);
      CREATE INDEX pending_records_by_message
        ON pending_records (split_part(split_part(summary::text, '"messageId":"', 2), '"', 1) COLLATE "C",
          subscription_uid) WHERE state = 'deferred';
      CREATE INDEX pending_records_failed ON pending_records (subscription_uid, failure_group, dead_at)
        INCLUDE (state, first_failed_at, last_failed_at) WHERE failure_group IS NOT NULL;
      CREATE INDEX pending_records_by_timed_at ON pending_records (subscription_uid, timed_at)
        WHERE state = 'deferred' AND NOT blocked AND timed_at IS NOT NULL;
      -- Callers name a dead letter by its message id (ADR 314).
      CREATE INDEX pending_records_dead_by_message
        ON pending_records (split_part(split_part(summary::text, '"messageId":"', 2), '"', 1) COLLATE "C",
          subscription_uid) WHERE state = 'dead';
      CREATE INDEX pending_records_by_priority ON pending_records (subscription_uid, priority, due)
        WHERE state = 'deferred' AND NOT blocked AND priority IS NOT NULL;

      -- Requested retries: a row per event until it is delivered or its retry fails.
      CREATE TABLE requested_retries (
        subscription_uid uuid NOT NULL,
        topic text NOT NULL,
        topic_id text NOT NULL,
        partition int NOT NULL,
        "offset" bigint NOT NULL,
        operation_id text NOT NULL,
        PRIMARY KEY (subscription_uid, topic_id, partition, "offset", topic)
      );

      -- Endpoints that have failed: since when, and with which error.
      CREATE TABLE endpoints (
        subscription_uid uuid PRIMARY KEY,
        failing_since timestamptz,
        failed_at timestamptz NOT NULL,
        error json NOT NULL,
        succeeded_at timestamptz,
        -- The failures that count towards disabling it: the first, the last, and their URL.
        counted_since timestamptz,
        counted_until timestamptz,
        url_hash bytea,
        -- Until when the breaker or a Retry-After has stopped all requests.
        held_until timestamptz
      ) WITH (fillfactor = 70);
      CREATE INDEX endpoints_to_watch ON endpoints (subscription_uid)
      WHERE failing_since IS NOT NULL;

      -- Requested seeks: a row per partition until its owner has moved the subscription there.
      -- operation_ids includes the operations of the seeks that it replaced.
      CREATE TABLE seeks (
        subscription_uid uuid NOT NULL,
        topic text NOT NULL,
        topic_id text NOT NULL,
        partition int NOT NULL,
        "offset" bigint NOT NULL,
        filter_revision int NOT NULL,
        number bigserial NOT NULL,
        operation_ids text[] NOT NULL,
        requested_at timestamptz NOT NULL DEFAULT clock_timestamp(),
        leader_epoch int,
        PRIMARY KEY (subscription_uid, partition, topic)
      );

      -- See operation-parts.ts.
      CREATE TABLE operation_parts (
        subscription_uid uuid NOT NULL,
        operation_id text NOT NULL,
        ids bigint[] NOT NULL,
        versions timestamptz[] NOT NULL,
        counted_at timestamptz NOT NULL DEFAULT clock_timestamp(),
        number int NOT NULL DEFAULT 0,
        state text NOT NULL DEFAULT 'counted',
        PRIMARY KEY (subscription_uid, operation_id, number)
      );

      -- Running deletions of dead letters. They take turns by stepped_at.
      CREATE TABLE dead_letter_deletions (
        operation_id text PRIMARY KEY,
        subscription_uid uuid NOT NULL,
        letters json NOT NULL,
        stepped_at timestamptz NOT NULL DEFAULT now()
      );

      -- Dead letters that no domain event has announced yet.
      CREATE TABLE new_dead_letters (
        subscription_uid uuid NOT NULL,
        count int NOT NULL,
        at timestamptz NOT NULL
      );

      CREATE TABLE dead_letter_announcements (
        subscription_uid uuid PRIMARY KEY,
        at timestamptz NOT NULL
      );

      -- Queues that hand out nothing although messages wait. Their owners renew seen_at.
      CREATE TABLE stalls (
        subscription_uid uuid NOT NULL,
        -- The lowest partition of the owner that reports it.
        partition int NOT NULL,
        reason text NOT NULL,
        message text NOT NULL,
        since timestamptz NOT NULL,
        seen_at timestamptz NOT NULL DEFAULT clock_timestamp(),
        PRIMARY KEY (subscription_uid, partition)
      );

      -- See rate-buckets.ts. Unlogged, so that no attempt waits for a disk or a replica.
      CREATE UNLOGGED TABLE rate_buckets (
        subscription_uid uuid PRIMARY KEY,
        tokens float8 NOT NULL,
        granted int NOT NULL,
        filled_at timestamptz NOT NULL
      );

      -- See early-ends.ts.
      CREATE TABLE early_ends (
        subscription_uid uuid NOT NULL,
        topic_id text NOT NULL,
        partition int NOT NULL,
        block bigint NOT NULL,
        seek bigint NOT NULL,
        causes jsonb NOT NULL,
        -- A job that is cancelled while it waits has no attempt that could say when it ended.
        cancelled_ms jsonb NOT NULL DEFAULT '{}',
        PRIMARY KEY (subscription_uid, topic_id, partition, block, seek)
      ) WITH (fillfactor = 85);
      CREATE INDEX early_ends_by_partition ON early_ends (topic_id, partition, block);

      -- The waiting groups of each lane.
      CREATE TABLE limit_reports (
        subscription_uid uuid NOT NULL,
        partition int NOT NULL,
        limited int NOT NULL,
        groups json NOT NULL,
        offsets json NOT NULL,
        limited_at float8,
        only_limited_at float8,
        without_tenant_at float8,
        without_key_at float8,
        seen_at timestamptz NOT NULL DEFAULT clock_timestamp(),
        topic text NOT NULL,
        -- The message of the condition that the lane's events wait for.
        held_by text,
        PRIMARY KEY (subscription_uid, partition, topic)
      );

      -- The results that workers send with their acks.
      CREATE TABLE results (
        subscription_uid uuid NOT NULL,
        topic_id text NOT NULL,
        partition int NOT NULL,
        "offset" bigint NOT NULL,
        tenant text,
        value text,
        error text,
        stored_at timestamptz NOT NULL DEFAULT now(),
        expires_at timestamptz NOT NULL,
        -- The value is the last error of a dead letter that has moved to a topic.
        failed boolean NOT NULL DEFAULT false,
        attempts int,
        -- Unix milliseconds.
        started_ms bigint,
        finished_ms bigint,
        progress text,
        PRIMARY KEY (subscription_uid, topic_id, partition, "offset")
      );
      CREATE INDEX results_by_expiry ON results (expires_at);
      CREATE INDEX results_by_tenant ON results (tenant, stored_at);

      -- The owners of a webhook share its concurrency (ADR 252).
      -- See slot.store.ts. Unlogged, so that no attempt waits for a disk or a replica.
      CREATE UNLOGGED TABLE request_places (
        subscription_uid uuid PRIMARY KEY,
        granted int NOT NULL,
        holders jsonb NOT NULL
      );

      -- All processes count a subscription's attempts together, from a failure until most succeed.
      CREATE TABLE failure_rates (
        subscription_uid uuid PRIMARY KEY,
        rate json NOT NULL,
        -- The last failure, if the rate may make the subscription failing.
        alarming_at timestamptz
      ) WITH (fillfactor = 70);
      CREATE INDEX failure_rates_alarming ON failure_rates (alarming_at)
        WHERE alarming_at IS NOT NULL;

      -- The outcomes that queues have yet to publish. Their bytes count as failures
      -- (docs/design/engine.md#outcomes).
      CREATE TABLE outcomes (
        id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
        subscription_uid uuid NOT NULL,
        partition int NOT NULL,
        tenant bytea NOT NULL DEFAULT '',
        count int NOT NULL DEFAULT 1,
        -- A line of JSON for each outcome.
        lines text NOT NULL,
        stored_at timestamptz NOT NULL DEFAULT now(),
        -- When the topic has last refused them; -infinity: never.
        refused_at timestamptz NOT NULL DEFAULT '-infinity',
        error text
      );
      -- Most rows live for a moment, which is not worth their compression.
      ALTER TABLE outcomes ALTER lines SET STORAGE EXTERNAL;
      CREATE INDEX outcomes_in_turn ON outcomes (subscription_uid, refused_at, id);
      CREATE INDEX outcomes_failed ON outcomes (subscription_uid, stored_at) WHERE error IS NOT NULL;

      CREATE FUNCTION count_outcomes() RETURNS trigger
      LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
      BEGIN
        INSERT INTO failure_bytes VALUES (
          coalesce(NEW.subscription_uid, OLD.subscription_uid), coalesce(NEW.tenant, OLD.tenant),
          coalesce(200 + octet_length(NEW.lines), 0) - coalesce(200 + octet_length(OLD.lines), 0));
        RETURN NULL;
      END $$;
      CREATE TRIGGER count_bytes AFTER INSERT OR UPDATE OR DELETE ON outcomes
        FOR EACH ROW EXECUTE FUNCTION count_outcomes()`);
    await runner.query(TOTALS);
    await runner.query(FAILURE_GROUPS);
  }
}
