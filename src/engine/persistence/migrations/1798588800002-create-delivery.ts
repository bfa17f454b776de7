import type { MigrationInterface, QueryRunner } from 'typeorm';

/**
 * The engine's tables, in the schema of each module that runs it. Tables with frequent updates keep
 * room in their pages for new row versions. Pending records come and go, so autovacuum runs long
 * before a fifth of them is dead. Text from events and responses is `json`, because `jsonb` rejects
 * a NUL character.
 */
export class CreateDelivery1798588800002 implements MigrationInterface {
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
        -- JSON in text, because keys contain NUL. floods_from is the lowest offset in them.
        floods text,
        floods_from bigint,
        PRIMARY KEY (subscription_uid, partition, topic)
      ) WITH (fillfactor = 70);
      CREATE INDEX lanes_by_partition ON lanes (topic, partition);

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
        -- A delayed row that keeps the order of its key has a slot. It is blocked while it waits
        -- for an earlier message.
        key_slot int,
        blocked boolean NOT NULL DEFAULT false,
        tenant bytea,
        -- Since when a debounced key waits.
        burst json,
        -- The name of the worker, and the stack of the last attempt.
        debug json,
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
      CREATE INDEX pending_records_to_take ON pending_records (topic, partition)
      WHERE state = 'redrive' AND NOT taken;
      CREATE INDEX pending_records_dead ON pending_records (subscription_uid, dead_at, id)
      WHERE state = 'dead';
      -- A queue may have millions of delayed rows. One index finds those that are due, and the next
      -- lets all other queries pass them by.
      CREATE INDEX pending_records_delayed
        ON pending_records (subscription_uid, blocked, due, "offset") WHERE state = 'delayed';
      CREATE INDEX pending_records_not_delayed
        ON pending_records (subscription_uid) WHERE state <> 'delayed';
      -- A key may be too long for an index.
      CREATE INDEX pending_records_deferred_keys
        ON pending_records (subscription_uid, partition, sha256(order_key), blocked, "offset")
        INCLUDE (key_slot) WHERE key_slot IS NOT NULL;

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

      -- The dead letters that a dry run has counted: a row per dry run.
      CREATE TABLE redrive_counts (
        subscription_uid uuid NOT NULL,
        operation_id text NOT NULL,
        ids bigint[] NOT NULL,
        dead_ats timestamptz[] NOT NULL,
        counted_at timestamptz NOT NULL DEFAULT clock_timestamp(),
        PRIMARY KEY (subscription_uid, operation_id)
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
        PRIMARY KEY (subscription_uid, topic_id, partition, block, seek)
      ) WITH (fillfactor = 85);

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
        PRIMARY KEY (subscription_uid, topic_id, partition, "offset")
      );
      CREATE INDEX results_by_expiry ON results (expires_at);
      CREATE INDEX results_by_tenant ON results (tenant, stored_at)`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`
      DROP TABLE partition_floors, lanes, pending_records, requested_retries, endpoints,
        seeks, redrive_counts, new_dead_letters, dead_letter_announcements, stalls, early_ends,
        limit_reports, rate_buckets, results`);
  }
}
