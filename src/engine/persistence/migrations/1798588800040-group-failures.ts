import type { MigrationInterface, QueryRunner } from 'typeorm';

/** An email address, a word with a digit, an id such as `cus_NffrFeUf`, or a hash without digits. */
const VARIABLE = String.raw`[\w.+-]+@[\w.-]*\w|[\w-]*\d([\w.:,-]*\w)?|\m[a-z]+_[a-z]*[A-Z]\w*|\m[a-f]{8,}\M`;

/**
 * Each failed row gets the id of its failure group, and its times in that group
 * (docs/design/engine.md#failure-groups).
 */
export class GroupFailures1798588800040 implements MigrationInterface {
  readonly name = 'GroupFailures1798588800040';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(String.raw`
      ALTER TABLE pending_records ADD failure_group text COLLATE "C",
        ADD first_failed_at timestamptz, ADD last_failed_at timestamptz;

      -- The operators of json reject NUL and half a surrogate pair. One escape replaces another,
      -- so the text stays valid after an escaped backslash too.
      CREATE FUNCTION readable(value json) RETURNS json LANGUAGE sql IMMUTABLE
      RETURN CASE WHEN strpos(value::text, '\u') = 0 THEN value
        ELSE regexp_replace(value::text, '\\u[0-9a-fA-F]{4}', '\\t', 'g')::json END;

      -- The event type, the error's code, its HTTP status, and its message without ids and numbers.
      CREATE FUNCTION failure_cause(summary json, error json) RETURNS text[]
      LANGUAGE plpgsql IMMUTABLE AS $$
      DECLARE
        fault json := readable(error);
        message text COLLATE "C" := left(fault ->> 'message', 1000);
      BEGIN
        RETURN ARRAY[readable(summary) ->> 'type', fault ->> 'code',
          coalesce(fault ->> 'status', CASE WHEN lower(message) LIKE ANY ('{%status%,%http%}') THEN
            substring(lower(message) FROM '(?:status|code|http|error)\W+([1-5]\d\d)\M') END),
          left(regexp_replace(message, '${VARIABLE}', '*', 'g'), 200)];
      END $$;

      CREATE FUNCTION failure_group(summary json, error json) RETURNS text LANGUAGE sql STABLE
      RETURN left(encode(sha256(convert_to(failure_cause(summary, error)::text, 'UTF8')), 'hex'), 16);

      UPDATE pending_records SET failure_group = failure_group(summary, error),
        first_failed_at = least(dead_at, waits_since, updated_at),
        last_failed_at = coalesce(dead_at, least(waits_since, updated_at))
      WHERE error IS NOT NULL AND summary IS NOT NULL;

      CREATE FUNCTION group_failure() RETURNS trigger
      LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
      BEGIN
        IF NEW.error IS NULL OR NEW.summary IS NULL THEN
          NEW.failure_group := NULL;
        ELSIF OLD.failure_group IS NULL OR NEW.error::text <> OLD.error::text THEN
          NEW.failure_group := failure_group(NEW.summary, NEW.error);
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
        WHEN (NEW.error IS NOT NULL OR OLD.error IS NOT NULL) EXECUTE FUNCTION group_failure();

      CREATE INDEX pending_records_failed ON pending_records (subscription_uid, failure_group, dead_at)
        INCLUDE (state, first_failed_at, last_failed_at) WHERE failure_group IS NOT NULL;

      -- Running deletions of dead letters. They take turns by stepped_at.
      CREATE TABLE dead_letter_deletions (
        operation_id text PRIMARY KEY,
        subscription_uid uuid NOT NULL,
        letters json NOT NULL,
        stepped_at timestamptz NOT NULL DEFAULT now()
      )`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`
      DROP TABLE dead_letter_deletions;
      DROP FUNCTION group_failure, failure_group, failure_cause, readable CASCADE;
      ALTER TABLE pending_records DROP failure_group, DROP first_failed_at, DROP last_failed_at`);
  }
}
